// Puts it together: each part of the page and the function that describes it.

/** By the id of their element. */
const PARTS = {
    bar, glance, sites, members, traffic, configuration, events, foot, dialogue: () => question?.(),
};
/** What is there before the node has answered. */
const EARLY = ["bar", "glance", "dialogue"];
/** Ages grow while nothing happens. */
const AGES_MS = 5000;

let isPlanned = false;

/** Soon, and once for all that changes meanwhile; in a hidden tab too, whose title tells how it is. */
function render() {
    if (isPlanned) return;
    isPlanned = true;
    setTimeout(() => {
        isPlanned = false;
        for (const [id, view] of Object.entries(PARTS)) {
            const part = document.getElementById(id);
            part.hidden = !(known.status || EARLY.includes(id)) || (id === "configuration" && !isBalancer());
            if (!part.hidden) patch(part, view(known));
        }
        tellOutside();
    });
}

/** How it is, for who looks at another tab: before the title, and as an icon. */
const OUTSIDE = {
    well: { sign: "", colour: "%23283", shape: DISC },
    degraded: { sign: "! ", colour: "%23d33", shape: LOOKS.unhealthy.shape },
    lost: { sign: "? ", colour: "%23888", shape: RING },
};

function tellOutside() {
    const { status } = known;
    if (!status) return;
    const state = isOld() ? "lost" : status.degraded ? "degraded" : "well";
    const headline = capital(status.headline);
    const { sign, colour, shape } = OUTSIDE[state];
    document.title = `${sign}${headline} · ${status.node}`;
    const icon = `data:image/svg+xml,<svg xmlns='${SVG}' viewBox='0 0 12 12'>`
        + `<path fill='${colour}' fill-rule='evenodd' d='${shape}'/></svg>`;
    const tab = document.querySelector("link[rel=icon]");
    if (tab.getAttribute("href") !== icon) tab.setAttribute("href", icon);
    // For who listens to the page; it is read aloud when it changes.
    patch(document.getElementById("news"), state === "lost" ? "The connection to the node is lost."
        : [`${headline}.`, ...listedProblems().slice(0, PROBLEMS_SHOWN).map(({ cause }) => cause)].join(" "));
}

function foot() {
    const { status } = known;
    return [
        h("p", h("a", { href: "/troubleshooting" }, "Troubleshooting"), withCode(
            " · In a terminal, use `scrimplb status`, `scrimplb explain NAME` or `scrimplb events --follow`.")),
        h("p", status.published),
        sessionStorage.getItem(TOKEN)
            && h("button", { type: "button", onclick: forgetToken }, "Forget the token"),
    ];
}

function forgetToken() {
    sessionStorage.removeItem(TOKEN);
    location.reload();
}

document.getElementById("dialogue").addEventListener("close", (event) => {
    const isLocked = known.link === "locked" && !sessionStorage.getItem(TOKEN);
    if (isLocked) event.target.showModal();  // There is nothing to be seen without.
    else question = null;
    if (!isLocked) restoreFocus();
});
document.addEventListener("visibilitychange", () => document.hidden ? hangUpUnseen() : refreshWithin(0));
new ResizeObserver(render).observe(document.getElementById("page"));
setInterval(() => document.hidden || render(), AGES_MS);
render();
live();
