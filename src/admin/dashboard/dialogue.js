// Where something is asked before it is done: a reason, or the token. What the node answers is shown
// in its own words.

/** The node cuts what is longer. */
const REASON_CHARS_MAX = 100;

/** What is asked now: a function that describes it; null: nothing. */
let question = null;
/** What is being done since it was answered: sentences, and whether it went well once it is over. */
let deed = null;

/** The place of the button that has opened the dialog. The action often replaces that button. */
let openedFrom = null;

function restoreFocus() {
    const place = openedFrom?.isConnected ? openedFrom : document.getElementById("glance");
    if (document.activeElement === document.body || document.activeElement.closest("dialog"))
        (place.querySelector("button") ?? document.getElementById("glance")).focus();
}

function openDialogue(content) {
    const dialogue = document.getElementById("dialogue");
    if (!dialogue.open) openedFrom = document.activeElement.closest(".action, header, li");
    question = content;
    deed = null;
    dialogue.replaceChildren();  // What was typed and ticked for another question is no answer to this one.
    patch(dialogue, question());  // At once: what is there when it opens may have the focus.
    if (!dialogue.open) dialogue.showModal();
}

function closeDialogue() {
    document.getElementById("dialogue").close();
}

/** A form that does `submit(fields)` and nothing else. */
function form(key, submit, ...content) {
    const onsubmit = (event) => {
        event.preventDefault();
        submit(event.target.elements);
    };
    return h("form", { key, onsubmit }, content);
}

/**
 * Asks, does it, and shows the answer. `wish` makes the body of the request to `path` of the `reason`,
 * if one is asked for, and of whether `others`, a sentence, was ticked.
 */
function askToAct({ title, warning, text, verb, path, wish, reason = false, others = "" }) {
    const submit = (fields) => perform(path, wish(fields.reason?.value.trim(), fields.others?.checked));
    const reasonField = {
        name: "reason", required: true, autofocus: true, maxlength: REASON_CHARS_MAX, autocomplete: "off",
        placeholder: "new disk",
    };
    openDialogue(() => [
        h("h2", { id: "dialogue-title" }, title),
        deed ? deedTold() : form("ask", submit,
            warning && h("p.bad", mark("unhealthy"), warning),
            h("p", text),
            reason && h("label", "Reason, shown in the status", h("input", reasonField)),
            others && h("label.check", h("input", { name: "others", type: "checkbox" }), others),
            h("div.buttons",
                h("button", { type: "button", onclick: closeDialogue }, "Cancel"),
                h("button.primary", { autofocus: !reason }, verb))),
    ]);
}

async function perform(path, wish) {
    const mine = { said: [], isWell: null };
    deed = mine;
    patch(document.getElementById("dialogue"), question());
    document.querySelector("#dialogue button").focus();  // The one that was pressed is gone.
    const tell = (sentence) => {
        mine.said.push(sentence);
        render();
    };
    const { done, detail } = await act(path, wish, tell)
        .catch((refusal) => ({ done: false, detail: refusal.message }));
    mine.isWell = done;
    tell(detail);
    refreshWithin(0);
}

function deedTold() {
    const isOver = deed.isWell !== null;
    const sentences = deed.said.map((sentence) => h("li", withCode(sentence)));
    if (isOver) sentences.at(-1).children.unshift(mark(deed.isWell ? "healthy" : "unhealthy"));
    return h("div", { key: "deed" },
        h("ul.said", { role: "status" }, sentences),
        h("div.buttons", h(isOver ? "button.primary" : "button", { type: "button", onclick: closeDialogue },
            isOver ? "Close" : "Close (the action continues)")));
}

/** Removes the quotes around a pasted token. Any other character that a header cannot contain makes it wrong. */
function typedToken(text) {
    return text.replace(/^[\s"'\u2018-\u201f]+|[\s"'\u2018-\u201f]+$/g, "").replace(/[^ -~]/g, "?") || "?";
}

/** Over TCP; resolves when there is one to try. `refusal`: what the node said to the last one. */
function askForToken(refusal) {
    const wrong = sessionStorage.getItem(TOKEN);
    sessionStorage.removeItem(TOKEN);
    const tokenField = {
        name: "token", type: "password", required: true, autofocus: true, autocomplete: "off", spellcheck: "false",
    };
    return new Promise((given) => {
        const submit = (fields) => {
            sessionStorage.setItem(TOKEN, typedToken(fields.token.value));
            closeDialogue();
            given();
        };
        openDialogue(() => [
            h("h2", { id: "dialogue-title" }, "This node asks for its token"),
            form(`not ${wrong}`, submit,  // Another form for another try: an empty one.
                wrong && h("p.bad", { role: "alert" }, mark("unhealthy"), refusal),
                h("p", "It is in the file that ", code("admin-token-file"), " names, on the machine of the node. ",
                    "This tab keeps it until you close it."),
                h("label", "Token", h("input", tokenField)),
                h("div.buttons", h("button.primary", "Open"))),
        ]);
    });
}
