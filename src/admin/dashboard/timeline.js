// The events as a strip of time: when was it quiet, and when did something happen? A column is as
// high as there were events, with a sign above if one of them is a warning, and a notch below if one is
// a rollout.

const COLUMNS = 60;
const COLUMN = 6;  // Its width, with the gap behind it, in the units of the drawing.
const BAR = { least: 3, most: 18 };
const SIGN = 7;
const NOTCH = 4;
const GROUND = SIGN + 2 + BAR.most;
/** Less than this is seen at a glance in the list below. */
const SPAN_SHORTEST_MS = 900_000;

function strip(all) {
    const end = Date.now() + clockAhead;
    const start = Date.parse(all.at(-1)?.at);
    if (!(end - start >= SPAN_SHORTEST_MS)) return null;
    const columnOf = ({ at }) => Math.floor(((Date.parse(at) - start) / (end - start)) * COLUMNS);
    const columns = Map.groupBy(all, (event) => Math.min(COLUMNS - 1, columnOf(event)));
    const most = Math.max(...[...columns.values()].map((each) => each.length));
    const span = duration((end - start) / 1000);
    const attributes = {
        viewBox: `0 0 ${COLUMNS * COLUMN} ${GROUND + 2 + NOTCH}`, role: "img",
        "aria-label": `${counted(all.length, "event")} in ${span}`,
    };
    return h("figure.strip", { key: "strip" },
        h("svg", attributes, [...columns].map(([i, events]) => column(i * COLUMN, events, most))),
        h("figcaption", h("span", `${span} ago`), h("span", "now")));
}

function column(x, events, most) {
    // By its root: one event is still seen beside fifty.
    const height = Math.max(BAR.least, BAR.most * Math.sqrt(events.length / most));
    const severity = Object.keys(SEVERITIES).find((each) => events.some((event) => event.severity === each));
    const rollouts = events.filter((event) => event.kind === "rollout").length;
    const told = [counted(events.length, "event"), rollouts > 0 && counted(rollouts, "configuration change")].filter(isThere);
    const width = COLUMN - 1.5;
    return h(`g.${severity ?? "info"}`, { key: x },
        h("title", `from ${clockTime(events.at(-1).at)}: ${told.join(", ")}`),
        h("rect", { x, y: GROUND - height, width, height }),
        severity && h("path", {
            d: lookOf(SEVERITIES[severity]).shape,
            transform: `translate(${x - 1.2} ${GROUND - height - SIGN - 1}) scale(${SIGN / 12})`,
        }),
        rollouts > 0 && h("rect.rollout", { x, y: GROUND + 2, width, height: NOTCH }));
}
