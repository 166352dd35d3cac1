// The machines of the cluster as this node sees them, with what a survey found out. Those that are
// offline stay, first.

const MEMBERS_SHOWN = 8;
const MEMBERS_MORE = 50;
/** What is to be said of who is not simply alive. */
const MEMBER_WORDS = {
    suspect: "other machines get no answer from it",
    dead: "start it, or forget it if it is gone for good",
    left: "it has left the cluster",
    replaced: "it is offline, and other machines have replaced it",
};

function members() {
    const { members: all, survey } = known;
    const seen = new Map(survey.members.map((each) => [each.name, each]));
    const columns = ["Machine", "State", "Since", ...(seen.size > 0 ? ["Round trip", "Version"] : []), "Remark", "Action"];
    // Who is not alive stands first: there is something to see.
    const found = all
        .filter(({ name, address, state, role }) => isFound("members", name, address, state, ROLES[role]))
        .toSorted((a, b) => (a.state === "alive") - (b.state === "alive"));
    const [first, more] = firstOf("members", found, MEMBERS_SHOWN, MEMBERS_MORE);
    return [
        h("header",
            h("h2", { id: "members-title" }, "Machines"),
            finder("members", "Find a machine or state", all.length > MEMBERS_SHOWN)),
        all.length <= 1 && empty(
            "No other machine has joined yet. Nodes find each other by their seeds: give them the same ",
            code("provider"), ", or the address of one that runs."),
        all.length > 1 && found.length === 0 && empty("Nothing matches."),
        first.length > 0 && h("table",
            tableHead("Machines of the cluster", columns),
            h("tbody", first.map((each) => memberRow(each, seen)))),
        more,
        entrance(known.status.entrance ?? []),
        // Of who is no member and yet sends something.
        survey.hints.filter(({ about }) => !seen.has(about)).map(({ about, sentence }) =>
            h("p.empty", { key: about }, mark("suspect"), ` ${about}: ${sentence}`)),
    ];
}

/** The addresses by which visitors find the balancers. */
function entrance(names) {
    const rows = names.flatMap(({ name, addresses }) => addresses.map(({ address, balancer, answers }) =>
        h("tr", { key: `${name} ${address}` },
            h("th", { scope: "row" }, `${name}\u2002`, h("span.detail", h("span.code", address))),
            stateCell(answers === undefined ? "not tried" : answers ? "up" : "down"),
            h("td.remark", balancer ?? "no balancer of this cluster"))));
    return rows.length > 0 && h("table",
        tableHead("Addresses by which visitors find the balancers", ["Entrance", "State", "Balancer"]),
        h("tbody", rows));
}

function memberRow({ name, address, role, state, since, self, offline }, seen) {
    const { rtt_ms: time, version, note } = seen.get(name) ?? {};
    const hints = known.survey.hints.filter(({ about }) => about === name).map(({ sentence }) => sentence);
    const isReplaced = known.status.offline.some((each) => each.name === name && each.replaced);
    const remarks = [MEMBER_WORDS[isReplaced ? "replaced" : state], ...hints, hints.length === 0 && note];
    return h("tr", { key: name },
        h("th", { scope: "row" }, `${name}\u2002`, self && [h("span.tag", "this node"), "\u2002"],
            h("span.detail", ROLES[role] ?? "role unknown", " ", h("span.code", address))),
        stateCell(isReplaced ? "replaced" : offline ? "offline" : state),
        sinceCell(since),
        seen.size > 0 && [h("td.round", self ? "" : milliseconds(time)), h("td.version", version)],
        h("td.remark", remarks.filter(isThere).join("; ")),
        h("td.action", offline && forgetButton(name)));
}
