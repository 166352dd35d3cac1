// At a glance: how many sites are up, what else is wrong, and which node says so.

const ROLES = { "load-balancer": "load balancer", backend: "backend" };
const LINKS = { asking: "connecting", live: "live", lost: "connection lost", locked: "locked" };
const SECTIONS = {
    sites: "Sites",
    members: "Machines",
    traffic: "Traffic",
    configuration: "Configuration",
    events: "Events",
};

function isBalancer() {
    return known.status?.role === "load-balancer";
}

function bar({ status, link, trouble }) {
    const sections = Object.entries(SECTIONS).filter(([id]) => id !== "configuration" || isBalancer());
    return [
        h("a.brand", { href: "#glance" }, emblem(), h("span", status ? status.node : "Scrimp LB")),
        h("nav", { "aria-label": "Sections" },
            status && sections.map(([id, title]) => h("a", { href: `#${id}` }, title))),
        h(`span.lamp.${link}`, { title: trouble }, h("i", { "aria-hidden": "true" }), LINKS[link]),
    ];
}

/** One way in, three ways on. */
function emblem() {
    return h("svg.emblem", { viewBox: "0 0 20 20", "aria-hidden": "true" },
        h("path", { d: "M2 10h5M7 10c4 0 3-6 8-6M7 10h8M7 10c4 0 3 6 8 6" }),
        [4, 10, 16].map((y) => h("circle", { cx: 16.4, cy: y, r: 1.9 })));
}

function glance({ status, applications }) {
    if (!status) return h("h1.waiting", { id: "state" }, waitingWords());
    const { node, role, headline, degraded, address, version, started } = status;
    const unready = applications.filter((row) => siteState(row) === "unready").length;
    const state = status.sites.down > 0 ? "down" : degraded ? "degraded" : unready > 0 ? "unready" : "up";
    return [
        isOld() && oldNotice(),
        h(`h1.${isOld() ? "lost" : lookOf(state).tone}`, { id: "state" }, mark(isOld() ? "left" : state),
            capital(headline) + (unready > 0 ? `; ${unready} not ready for browsers` : "")),
        problemList(status),
        h("p.lead", `Seen by ${node}, a ${ROLES[role]} at `, h("span.code", address || "no address yet"),
            `, scrimplb ${version}, up `, ago(started), "."),
    ];
}

function waitingWords() {
    if (known.link === "locked") return "This node asks for its token";
    return known.link === "lost" ? capital(known.trouble) : "Asking the node …";
}

/** Whether what is known of the node may be true no longer. */
function isOld() {
    return known.link === "lost" || known.link === "locked";
}

function oldNotice() {
    const age = duration((Date.now() - known.asOf) / 1000);
    return h("p.notice", mark("suspect"), known.link === "locked"
        ? `This node asks for its token. The data shown is ${age} old.`
        : `The connection is lost: ${known.trouble}. The data shown is ${age} old. Reconnecting automatically.`);
}

function fact(name, value, note, tone) {
    return h(`div.${tone ?? ""}`, { key: name }, h("dt", name), h("dd", value, h("small", note)));
}

function memberFact({ members: { alive, suspect } }) {
    return suspect > 0 ? fact("Machines", alive, `${suspect} suspected`, "warn") : fact("Machines", alive, "alive");
}

function balancerFacts(status) {
    const { traffic: { serving: served, upstreams }, rollout } = status;
    const [last] = known.generations;
    const first = (status.certificates ?? []).toSorted((a, b) => a.days_left - b.days_left)[0];
    return [
        fact("Upstreams", `${served} of ${upstreams}`, "in service"),
        memberFact(status),
        fact("Last change", last ? ago(last.at) : "none", rollout.phase === "idle" ? last && "ago" : rollout.phase),
        fact("Reloads", rollout.reloads.toLocaleString("en"), `in ${duration(secondsSince(status.started))}`),
        fact("Old workers", rollout.old_workers, rollout.old_workers > 0 ? "finish requests" : "all are done"),
        first && certificateFact(first),
    ];
}

function certificateFact({ days_left: days, domains, overdue }) {
    const tone = overdue ? certificateTone(days) : "";
    return days < 0 ? fact("Certificate", "expired", domains[0], tone)
        : fact("Certificate", counted(days, "day"), `until that of ${domains[0]} expires`, tone);
}

/** For a certificate whose renewal is overdue. */
function certificateTone(days) {
    return days < 3 ? "bad" : "warn";
}

function backendFacts(status) {
    const withheld = status.withheld.length;
    return [
        fact("Applications", status.applications, withheld > 0 ? `${withheld} withheld` : "announced"),
        memberFact(status),
    ];
}
