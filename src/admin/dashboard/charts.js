// Draws the requests, errors and latency of the chosen period, with outages and deployments marked.

const CHART_BARS_MAX = 168;
/** With fewer bars, they do not get any wider. */
const CHART_BARS_TO_FILL = 12;
const CHART_BAR_HOURS = [1, 6];
const SITE_EVENTS_SHOWN = 5;
const HOUR_MS = 3_600_000;
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

function chartedSiteChoice() {
    const names = new Map(known.applications.map(({ site }) => [site.place, site.name]));
    const attributes = {
        key: "charted", "aria-label": "Site in the charts", value: chartedPlace(),
        onchange: (event) => chooseHistory("charted", event.target.value),
    };
    return isBalancer() && names.size > 1 && h("select", attributes,
        [["", "All sites"], ...names].map(([value, name]) => h("option", { key: value, value }, name)));
}

function sumOfHours(hours) {
    const sum = (valueOf) => hours.reduce((total, each) => total + (valueOf(each) || 0), 0);
    const timed = sum((each) => "mean_ms" in each && each.requests);
    return {
        requests: sum((each) => each.requests),
        "4xx": sum((each) => each.status_4xx),
        "5xx": sum((each) => each.status_5xx),
        cached: sum((each) => each.cached),
        blocked: sum((each) => each.blocked),
        bytes: sum((each) => each.bytes),
        ms: timed && Math.round(sum((each) => each.mean_ms * each.requests) / timed),
        isKnown: hours.some((each) => "requests" in each),
        isEstimated: hours.some((each) => each.estimated),
    };
}

function byteSize(bytes) {
    const power = Math.min(4, Math.floor(Math.log10(bytes || 1) / 3));
    return `${roughly(bytes / 1000 ** power)} ${["B", "kB", "MB", "GB", "TB"][power]}`;
}

function charts() {
    const { charted: history, error } = known.history;
    const failure = error && empty(`The history cannot be read: ${error}.`);
    if (!history) return failure;
    return h("div.history", { key: "history" }, failure,
        history.counts_requests ? requestCharts(history)
            : empty(withCode("Requests are not counted. To count them, run `scrimplb set traffic-metrics true`.")),
        siteEventList(history));
}

function requestCharts({ from, hours, current, events: all }) {
    // The charts start with the history, so a new balancer does not show a month of nothing.
    const first = hours.findIndex((each) => "requests" in each);
    const length = first < 0 ? 1 : hours.length - first;
    const size = CHART_BAR_HOURS.find((each) => length / each <= CHART_BARS_MAX);
    const count = Math.ceil(length / size);
    const skipped = hours.length - count * size;
    const bars = Array.from({ length: count }, (_, i) => sumOfHours(hours.slice(skipped + i * size, skipped + (i + 1) * size)));
    const frame = { bars, start: Date.parse(from) + skipped * HOUR_MS, step: size * HOUR_MS, marked: all };
    const total = sumOfHours(hours);
    const about = total.isEstimated ? "about " : "";
    const sites = current.length > 0 ? current : known.applications.map(({ site }) => site);
    const hasShare = total.cached > 0 || (total.requests > 0 && sites.some((site) => site.cache));
    const cached = hasShare ? `, ${Math.floor(100 * total.cached / total.requests)}% from the cache` : "";
    const blocked = total.blocked > 0 ? `, ${about}${compact.format(total.blocked)} turned away` : "";
    const key = (kind, words) => h("span", h(`i.${kind}`), words);
    return h("figure",
        chart(frame, "Requests", `${about}${compact.format(total.requests)} (${byteSize(total.bytes)} sent)${cached}${blocked}`,
            { requests: "plain" }),
        chart(frame, "Errors", `${compact.format(total["5xx"])} 5xx, ${about}${compact.format(total["4xx"])} 4xx`,
            { "5xx": "bad", "4xx": "idle" }),
        chart(frame, "Latency", `mean ${about}${total.ms} ms`, { ms: "plain" }),
        h("p.axis", h("span", dayAndTime.format(frame.start)),
            h("span", count > 1 && dayAndTime.format(frame.start + count / 2 * frame.step)), h("span", "now")),
        h("figcaption", h("span", `${counted(size, "hour")} per bar`), key("bad", "5xx"), key("idle", "4xx"),
            key("outage", "outage"), key("deployment", "deployment"), key("unknown", "unknown"),
            total.isEstimated && key("plain.estimated", "estimated from a sample")));
}

/** `series` maps the members of a bar to their colours. They are stacked from the bottom. */
function chart({ bars, start, step, marked }, title, summary, series) {
    const names = Object.keys(series);
    const peak = Math.max(...bars.map((each) => names.reduce((sum, name) => sum + each[name], 0)));
    const width = 0.8 * Math.min(1, bars.length / CHART_BARS_TO_FILL);
    const drawBar = (figures, x) => {
        const words = names.map((name) => `${figures[name].toLocaleString("en")} ${name}`).join(", ");
        let y = 1;
        return h(figures.isEstimated ? "g.estimated" : "g",
            h("title", `${dayAndTime.format(start + x * step)}: ${figures.isKnown ? words : "unknown"}`),
            !figures.isKnown && h("rect.unknown", { x, width: 1, height: 1 }),
            names.filter((name) => figures[name] > 0).map((name) => {
                const height = Math.max(0.02, figures[name] / peak);
                y -= height;
                return h(`rect.${series[name]}`, { x: x + (1 - width) / 2, y, width, height });
            }));
    };
    const position = (at) => Math.max(0, (Date.parse(at) - start) / step);
    const drawEvent = ({ kind, at, until, text }) => kind !== "access" && h(`path.${kind}`,
        { d: `M${position(at)} 0v1${until ? `H${position(until)}V0z` : ""}` }, h("title", text));
    return h("div.chart",
        h("p", h("b", title), h("span", summary), h("small", `peak ${compact.format(peak)}`)),
        h("svg", { viewBox: `0 0 ${bars.length} 1`, preserveAspectRatio: "none", role: "img", "aria-label": `${title}: ${summary}` },
            bars.map(drawBar), marked.map(drawEvent)));
}

function siteEventList({ events: all, omitted_events: omitted }) {
    const [first, more] = firstOf("site events", all.toReversed(), SITE_EVENTS_SHOWN, EVENTS_SHOWN);
    return [
        all.length > 0 && h("ol", { "aria-label": "Outages, deployments and access changes" }, first.map(({ kind, at, text }) =>
            h("li", h("time", { datetime: at, title: at }, dayAndTime.format(new Date(at))),
                h("p", kind === "outage" && [mark("down"), " "], text)))),
        more,
        !more && omitted > 0 && empty(`The history has omitted ${counted(omitted, "event")}.`),
    ];
}
