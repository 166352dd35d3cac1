// Lists the sites with their states, the most urgent first. The backends of a site open below it.

/** Healthy sites that are shown at once; with fewer there is nothing to search for. */
const SITES_SHOWN = 8;
const SITES_MORE = 40;
/** So few sites show their backends from the start. */
const SITES_OPEN = 1;
/** Of more backends those that are not well come first, and the others on demand. */
const BACKENDS_SHOWN = 8;
const BACKENDS_MORE = 100;
const FAILURES_SHOWN = 3;
const URGENCY = ["down", "degraded", "unready", "maintenance", "up"];

function siteState({ site }) {
    if (site.state === "up" && site.browsers_fail) return "unready";
    return site.planned && site.state !== "up" ? "maintenance" : site.state;
}

/** Paths with options of their own, and instances on a backend, share a name and a port. */
function siteKey(row) {
    return [row.application, row.listen_port, row.application_port, row.site.name].join(" ");
}

function sites({ applications: all }) {
    const isMany = all.length > SITES_SHOWN;
    const onlyTrouble = isMany && chosen.only.sites === "trouble";
    const found = all
        .filter((row) => isFound("sites", row.site.name, row.application, row.domains, siteState(row),
            upstreamsOf(row).flatMap(({ member, endpoint, state }) => [member, endpoint, state])))
        .toSorted((a, b) => URGENCY.indexOf(siteState(a)) - URGENCY.indexOf(siteState(b))
            || !a.site.code - !b.site.code);
    const isTroubled = (row) => siteState(row) !== "up";
    const [troubled, moreTroubled] = firstOf("troubled", found.filter(isTroubled), SITES_MORE);
    const [healthy, more] = firstOf("healthy", found.filter((row) => !isTroubled(row)), SITES_SHOWN, SITES_MORE);
    const shownFixes = new Set();
    const item = (row) => siteItem(row, shownFixes);
    return [
        h("header",
            h("h2", { id: "sites-title" }, isBalancer() ? "Sites" : "Sites on this machine"),
            finder("sites", "Find a site, machine or state", isMany),
            isMany && chooser("sites", "Which sites", [["all", "All"], ["trouble", "Not up"]]),
            all.length > 0 && periodChoice("Period of the uptime bars"),
            !isBalancer() && all.length > 1 && ownActions("", all)),
        all.length > 0 && found.length === 0 && empty("Nothing matches."),
        h("ul.sites", troubled.map(item), !onlyTrouble && healthy.map(item)),
        moreTroubled,
        !onlyTrouble && more,
        howToAddSite(all.length === 0),
    ];
}

/** The dashboard has no button for this: a compromised balancer must not be able to open a backend's ports. */
function howToAddSite(isFirst) {
    const machine = isBalancer() ? "the backend that runs the application" : "this machine";
    return howToAdd(isFirst && "No sites yet",
        `To add a site, run \`scrimplb serve DOMAIN PORT\` as root on ${machine}.`
        + (isFirst ? " For example: `scrimplb serve photos.example.com 2283`" : ""));
}

/** The list of problems has the fixes. Any other fix is shown once, and then added to `shownFixes`. */
function siteProblem(site, shownFixes) {
    if (!site.reason) return null;
    const isListed = isListedProblem(site);
    const hasFix = !isListed && !shownFixes.has(site.remedy);
    if (hasFix) shownFixes.add(site.remedy);
    return [
        h("p", withCode(site.reason), !isListed && [
            ageNote(site.since), site.code && !site.planned && [" ", codeLink(site.code)]]),
        hasFix && fixLine(site.remedy),
    ];
}

function siteItem(row, shownFixes) {
    const { application, site, certificate_days: days } = row;
    const state = siteState(row);
    const key = siteKey(row);
    // Most domains are the name, or begin with it.
    const isAlone = [/[.]| on port /, /[/]| on port /].some(end => application === site.name.split(end)[0]);
    const [isOpen, button] = isBalancer()
        ? opener(key, backendsInWords(row), `Backends of ${site.name}`, known.applications.length <= SITES_OPEN)
        : [false, h("div.action", ownActions(application, [row]))];
    return h(`li.site.${state}`, { key },
        h("div.name", mark(state), h("span.unseen", `${state}: `), siteLink(row),
            !isAlone && [" ", h("span.detail", application)],
            site.guards.length > 0 && [" ", h("span.detail", `guarded by ${site.guards.join(", ")}`)]),
        h("div.why",
            siteProblem(site, shownFixes),
            site.cache_note && h("p", withCode(site.cache_note)),
            row.certificate_overdue && h(`p.${certificateTone(days)}`,
                days < 0 ? "certificate expired" : `certificate expires in ${counted(days, "day")}`),
            h("div.figures", uptimeBar(site), requestsLine(site))),
        button,
        isOpen && [backendTable(row), days >= 0 && !row.certificate_overdue
            && h("p.soft.certificate", { key: "certificate" }, `Its certificate expires in ${counted(days, "day")}.`),
        failureList(row)]);
}

/** Returns the path of a site without a final slash. */
function pathOf({ site }) {
    return site.place.replace(/^[^/]*/, "");
}

/** Returns the site with the longest path that contains the request. The log names no application after a 503. */
function siteOfRequest({ application, host, uri }) {
    const path = `${uri.split("?")[0]}/`;
    return known.applications
        .filter((row) => (application ? row.application === application : row.domains.includes(host)))
        .toSorted((a, b) => pathOf(b).length - pathOf(a).length)
        .find((row, i, all) => path.startsWith(`${pathOf(row)}/`) || (application && i === all.length - 1));
}

function failureList(row) {
    const failures = known.failures
        .filter((each) => siteOfRequest(each)?.site.place === row.site.place)
        .slice(-FAILURES_SHOWN).reverse();
    return failures.length > 0 && h("div.failures", { key: "failures" }, h("b", "Last failed requests"),
        failures.map(({ at_ms: at, status, method, uri, cause }) =>
            h("p", ago(new Date(at).toISOString(), " ago"), ": ", code(`${status} ${method} ${uri}`), ` ${cause}`)));
}

function siteLink({ site: { url, name } }) {
    return url ? h("a", { href: url, target: "_blank", rel: "noreferrer" }, name) : h("b", name);
}

function backendsInWords({ serving: served, backends }) {
    return backends === 0 ? "no backend" : `${served} of ${counted(backends, "backend")}`;
}

/** On a balancer; empty for a site whose machines are all offline. */
function upstreamsOf(row) {
    const isNamesake = (each) => each.application === row.application && each.listen_port === row.listen_port;
    // Both views list them in the same order.
    const index = known.applications.filter(isNamesake).indexOf(row);
    return known.routes?.routes.filter(isNamesake)[index]?.upstreams ?? [];
}

function backendTable(row) {
    const upstreams = upstreamsOf(row);
    if (upstreams.length === 0) return empty("No backend currently serves this site.");
    const portions = shares(upstreams);
    const isHealthy = (each) => each.state === "healthy";
    const all = upstreams.map((each, i) => ({ ...each, share: portions[i] }));
    const ordered = all.length <= BACKENDS_SHOWN ? all : all.toSorted((a, b) => isHealthy(a) - isHealthy(b));
    const key = `${siteKey(row)} backends`;
    const [first, more] = firstOf(key, ordered, BACKENDS_SHOWN, BACKENDS_MORE);
    return h("div.backends", { key: "backends" },
        h("table",
            tableHead(`Backends of ${row.site.name}`, ["Backend", "State", "Since", "Traffic", "Why", "Action"]),
            h("tbody", first.map((upstream) => backendRow(row.application, upstream)))),
        more);
}

function backendRow(application, { member, endpoint, state, since, share, why, note, requests, in_rotation: carries }) {
    return h(carries ? "tr" : "tr.out", { key: `${member} ${endpoint}` },
        h("th", { scope: "row" }, `${member}\u2002`, h("span.detail.code", endpoint)),
        stateCell(state),
        sinceCell(since),
        h("td.traffic", portion(share)),
        h("td.why", [why, note, requestsInWords(requests)].filter(isThere).join("; ")),
        h("td.action", member && upkeepButton(application, member)));
}

function portion(share) {
    if (share === 0) return h("span.soft", "none");
    return h("span.share",
        h("svg", { viewBox: "0 0 100 4", preserveAspectRatio: "none", "aria-hidden": "true" },
            h("rect", { width: share, height: 4 })),
        percent(share));
}
