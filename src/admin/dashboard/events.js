// What happened lately, the latest first: why did it reload at 03:12?

const EVENTS_SHOWN = 100;
/** The marks of severities; "info" has none. */
const SEVERITIES = { error: "unhealthy", warning: "suspect" };

/** The node keeps its events only in memory, so the earlier ones come from the history of the sites. */
function earlierEvents() {
    const begin = Date.parse(known.events.at(-1)?.at ?? known.status.started);
    return (known.history.all?.events ?? []).filter(({ at }) => Date.parse(at) < begin).toReversed()
        .map(({ kind, at, text }, i) => ({ key: `earlier:${i}`, kind, at, severity: "info", text, news: text }));
}

function events() {
    const all = [...known.events, ...earlierEvents()];
    const wanted = chosen.only.events ?? "news";
    const isWanted = ({ severity, news, kind }) => wanted === "all"
        || (wanted === "news" ? Boolean(news || chosen.find.events) : severity !== "info" || kind === "outage");
    const found = onceEach(all.filter((event) => isWanted(event)
        && isFound("events", event.text, event.news ?? "", event.severity, event.at, clockTime(event.at))));
    const [first, more] = firstOf("events", found, EVENTS_SHOWN);
    return [
        h("header",
            h("h2", { id: "events-title" }, "Events"),
            chooser("events", "Which events", [["news", "News"], ["warnings", "Warnings"], ["all", "All"]]),
            finder("events", "Find a word or a time, 03:12")),
        strip(all.filter(isWanted)),
        all.length > 0 && found.length === 0 && empty("No stored event matches."),
        h("div.scroll", { tabindex: "0", role: "region", "aria-label": "Events, the latest first" },
            byDay(first).map(([date, ofDay]) => [
                h("h3", { key: date }, date),
                h("ol", { key: `${date}:` }, ofDay.map(eventItem)),
            ]),
            more),
        h("p.soft.zone", zone === "UTC" ? "Times in UTC" : `Times of ${zone}; point at one for UTC`),
    ];
}

/** What repeats itself is told once, by its latest, with how often. */
function onceEach(some) {
    const told = [];
    for (const event of some) {
        const last = told.at(-1);
        if (last?.text === event.text) last.times += 1;
        else told.push({ ...event, times: 1 });
    }
    return told;
}

function byDay(some) {
    const dateOf = (at) => day.format(new Date(at));
    const today = dateOf(Date.now());
    return [...Map.groupBy(some, (event) => dateOf(event.at))]
        .map(([date, ofDay]) => [date === today ? "Today" : date, ofDay]);
}

function eventItem(event) {
    const { key, at, severity, times } = event;
    const state = SEVERITIES[severity];
    return h(`li.${severity}`, { key },
        h("time", { datetime: at, title: at }, clockTime(at)),
        h("p", state && [mark(state), h("span.unseen", `${severity}: `)], eventText(event),
            times > 1 && h("small", `${times} times`)));
}

/** A change of the proxy's configuration shows its reason, and then the generation that it made. */
function eventText({ text, news, kind, outcome, figures, why }) {
    if (news || kind !== "rollout") return withGenerations(news ?? text);
    return [h("b", `Proxy configuration ${outcome}`), why && `: ${why}`,
        h("small", withGenerations(figures.replace(/^revision \d+(, )?/, "")))];
}

/** The text; names of generations that are kept lead to what they changed. */
function withGenerations(text) {
    const isKept = (name) => known.generations.some((each) => each.generation === name);
    return text.split(/\b([0-9a-f]{16})\b/).map((part) => isKept(part)
        ? h("a", { href: "#configuration", onclick: () => wantChangesOf(part) }, part) : part);
}
