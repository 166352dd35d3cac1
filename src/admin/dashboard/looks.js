// How states look, in tables, in the drawing and in the icon of the tab: each has a shape of its own, for
// whom colours say little, and a tone, which style.css makes a colour.

/** What changed later than this is told apart: something has just happened there. */
const RECENT_SECONDS = 300;
/** But not what changed while the node started: that is everything. */
const STARTING_MS = 60_000;

/** Paths in a square of 12. */
const DISC = "M6 1.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 1 0 0-9z";
const RING = DISC + "M6 3.2a2.8 2.8 0 1 1 0 5.6a2.8 2.8 0 1 1 0-5.6z";
const CROSS = "M2.9 1.5L6 4.6L9.1 1.5L10.5 2.9L7.4 6L10.5 9.1L9.1 10.5L6 7.4L2.9 10.5L1.5 9.1L4.6 6L1.5 2.9z";
const DIAMOND = "M6 .8L11.2 6L6 11.2L.8 6z";
const LOOKS = {
    up: { shape: DISC, tone: "good" },
    degraded: { shape: DIAMOND, tone: "warn" },
    unready: { shape: RING, tone: "warn" },
    down: { shape: CROSS, tone: "bad" },
    offline: { shape: CROSS, tone: "bad" },
    healthy: { shape: DISC, tone: "good" },
    alive: { shape: DISC, tone: "good" },
    initial: { shape: RING, tone: "busy" },
    draining: { shape: "M2 1.8h8L6 10.6z", tone: "busy" },
    maintenance: { shape: "M2.2 1.8h2.9v8.4H2.2zM6.9 1.8h2.9v8.4H6.9z", tone: "busy" },
    unhealthy: { shape: "M6 1.2L11.2 10.4H.8z", tone: "bad" },
    failing: { shape: "M6 1.2L11.2 10.4H.8z", tone: "bad" },
    unavailable: { shape: CROSS, tone: "bad" },
    suspect: { shape: DIAMOND, tone: "warn" },
    dead: { shape: CROSS, tone: "bad" },
    left: { shape: RING, tone: "idle" },
    replaced: { shape: RING, tone: "idle" },
    note: { shape: RING, tone: "warn" },
};
const UNKNOWN = { shape: RING, tone: "idle" };

function lookOf(state) {
    return LOOKS[state] ?? UNKNOWN;
}

function mark(state) {
    const { shape, tone } = lookOf(state);
    return h(`svg.mark.${tone}`, { viewBox: "0 0 12 12", "aria-hidden": "true" },
        h("path", { d: shape, "fill-rule": "evenodd" }));
}

function stateCell(state) {
    return h("td.state", h(`span.${lookOf(state).tone}`, mark(state), state));
}

function sinceCell(at) {
    const isOfStart = Date.parse(at) < Date.parse(known.status.started) + STARTING_MS;
    return h(secondsSince(at) < RECENT_SECONDS && !isOfStart ? "td.since.recent" : "td.since", ago(at));
}

/** The heading of a table; of "Round trip" the column's class is "round", as of the cells below. */
function tableHead(caption, columns) {
    return [
        h("caption.unseen", caption),
        h("thead", h("tr", columns.map((name) => h(`th.${name.split(" ")[0].toLowerCase()}`, { scope: "col" },
            name === "Action" ? h("span.unseen", name) : name)))),
    ];
}
