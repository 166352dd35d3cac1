// Shows the commands that the reader runs in a terminal, each with a button that copies it.

const COPIED_MS = 2000;
const COPY_ICON = "M4.5 4.5h6v6h-6zM2.5 7.5h-1v-6h6v1";
const COPIED_ICON = "M1.5 6.5l3 3l6-7";

/** The command that was just copied, and the timer that resets its button. */
let copied = {};

/** Splits `text` at its backticks, and passes each enclosed span to `describe`. */
function withCode(text, describe = code) {
    return text.split(/`([^`]+)`/).map((part, i) => (i % 2 === 0 ? part : describe(part)));
}

/** A span of a single word names a setting or a file, so it gets no button. */
function withCommands(text) {
    return withCode(text, (span) => (span.includes(" ") ? command(span) : code(span)));
}

function command(text) {
    const isCopied = copied.text === text;
    const label = `${isCopied ? "Copied" : "Copy"}: ${text}`;
    const onclick = (event) => copy(event.currentTarget.previousSibling);
    return h("span.command", code(text),
        h("button", { type: "button", "aria-label": label, title: label, onclick },
            h("svg", { viewBox: "0 0 12 12", "aria-hidden": "true" },
                h("path", { d: isCopied ? COPIED_ICON : COPY_ICON }))));
}

/** navigator.clipboard is not available over plain HTTP, so this copies a selection instead. */
function copy(element) {
    getSelection().selectAllChildren(element);
    if (!document.execCommand("copy")) return;  // The text stays selected for a manual copy.
    getSelection().removeAllRanges();
    clearTimeout(copied.timer);
    const reset = () => {
        copied = {};
        render();
    };
    copied = { text: element.textContent, timer: setTimeout(reset, COPIED_MS) };
    render();
}

/** Explains how to add something. With a `title` it is a panel, for a list that is still empty. */
function howToAdd(title, text) {
    return h(title ? "div.how.first" : "div.how", { key: "how" }, title && h("h3", title), h("p", withCommands(text)));
}
