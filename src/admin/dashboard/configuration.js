// What the proxy was given, generation by generation: what a rollout changed, and the whole text.

/** More than a person reads. */
const LINES_SHOWN = 3000;
const NEXT = "next";  // Instead of a generation: what would be rendered now.
const LINE_KINDS = { "+": "added", "-": "removed", "@": "place" };

/** What the reader wants to see; until then what the latest rollout changed. */
const wanted = { from: null, to: null, view: "changes" };
/** What was asked for last, and the text that came. */
const shown = { path: "", text: null };

function want(what) {
    Object.assign(wanted, what);
    render();
    readConfiguration();
}

/** Shows what `generation` changed. */
function wantChangesOf(generation) {
    chosen.open.configuration = true;
    want({ to: generation, from: null, view: "changes" });
}

/** The two generations that are compared; one that is kept no longer is none. */
function compared() {
    const names = known.generations.map((each) => each.generation);
    const to = wanted.to === NEXT || names.includes(wanted.to) ? wanted.to : names[0];
    const served = known.generations.find((each) => each.served)?.generation ?? names[0];
    const before = to === NEXT ? served : names[names.indexOf(to) + 1] ?? to;
    return { from: names.includes(wanted.from) ? wanted.from : before, to };
}

/** Fetches what is wanted, unless it is there: what is kept does not change. */
async function readConfiguration() {
    if (known.generations.length === 0 || !chosen.open.configuration) return;
    const { from, to } = compared();
    // What would be rendered now is another text with each revision, so that stands in its path.
    const later = to === NEXT ? `of=${known.status.traffic.revision}` : `to=${to}`;
    const path = wanted.view === "changes" ? `/v1/config/diff?redacted=true&from=${from}&${later}`
        : `/v1/config/render?redacted=true&${later.replace("to=", "generation=")}`;
    if (shown.path === path) return;
    shown.path = path;
    const [text, isWhole] = await askText(path).then((said) => [said, true], (refusal) => [refusal.message, false]);
    if (shown.path !== path) return;  // Something else was wanted meanwhile.
    Object.assign(shown, { text, path: isWhole ? path : "" });
    render();
}

function configuration({ generations }) {
    const title = h("h2", { id: "configuration-title" }, "Configuration");
    if (generations.length === 0) {
        return [h("header", title),
            empty("The proxy was given no configuration yet, or none is kept: that needs ", code("state-dir"), ".")];
    }
    const { from, to } = compared();
    const pinned = generations.find((each) => each.pinned);
    const words = `${counted(generations.length, "generation")}, the latest ${duration(secondsSince(generations[0].at))} ago`;
    const [isOpen, button] = opener("configuration", words, "Configuration", false);
    if (!isOpen) return [h("header", title, pinned && [pinnedTag(pinned), unpinButton()], button)];
    const views = [["changes", "Changes"], ["text", "Whole text"]];
    return [
        h("header", title,
            pinned && [pinnedTag(pinned), unpinButton()],
            button,
            choice("What to show", wanted.view, views, (view) => want({ view }))),
        h("ol.generations", generations.map((each) => generationItem(each, to))),
        h("div.between",
            wanted.view === "changes" ? ["From ", generationSelect("from", from), " to "] : "The text of ",
            generationSelect("to", to),
            generations.some((each) => each.generation === to && !each.served) && goBackButton(to)),
        shown.text !== null && configurationText(shown.text, wanted.view === "changes"),
    ];
}

function pinnedTag({ generation }) {
    return h("span.tag.warn", `pinned to ${generation}`);
}

function generationItem({ generation, at, why, served }, to) {
    const attributes = {
        type: "button", "aria-pressed": String(generation === to), onclick: () => wantChangesOf(generation),
    };
    return h("li", { key: generation },
        h("button", attributes, ago(at, " ago"), h("span", why || "the first"), served && h("span.tag", "served")));
}

function generationSelect(end, value) {
    const attributes = {
        key: end, value, "aria-label": end === "from" ? "The earlier generation" : "The later generation",
        onchange: (event) => want({ [end]: event.target.value }),
    };
    return h("select", attributes,
        end === "to" && h("option", { key: NEXT, value: NEXT }, "what would be rendered now"),
        known.generations.map(({ generation, at }) =>
            h("option", { key: generation, value: generation }, `${generation}, ${clockTime(at)}`)));
}

function configurationText(text, isDiff) {
    if (text === "") return empty("Nothing differs between the two.");
    const lines = text.trimEnd().split("\n");
    const rest = lines.length - LINES_SHOWN;
    // The first two lines of a diff name its sides.
    const kindOf = (line, i) => isDiff && i > 1 ? LINE_KINDS[line[0]] ?? "" : "";
    return h("pre", { tabindex: "0", role: "region", "aria-label": isDiff ? "Changes" : "Configuration text" },
        lines.slice(0, LINES_SHOWN).map((line, i) => h(`span.${kindOf(line, i)}`, `${line}\n`)),
        rest > 0 && `… and ${counted(rest, "more line")}: scrimplb config render prints everything`);
}
