// Asks the node, and nobody else. Over the Unix socket (`ssh -L`) nobody is asked for a token; over
// TCP it goes into a header and stays in this tab: never in an address, which logs keep.

const TOKEN = "scrimplb-token";
/** The node says something every 15 s, be it nothing; who is silent for so long is gone. */
const SILENCE_LONGEST_MS = 40_000;
/** A browser has six connections to an address, and pages that stand open may hold them all. */
const ANSWER_LONGEST_MS = 15_000;

/** What went wrong, in a sentence; `status` is 0 if there was no answer at all. */
class Refusal extends Error {
    constructor(status, sentence) {
        super(sentence);
        this.status = status;
    }
}

/** The latest answer of each page, with its tag: what has not changed is not sent again. */
const answers = new Map();
/** By how much the node's clock is ahead of ours, in ms. */
let clockAhead = 0;

async function send(path, options = {}) {
    const token = sessionStorage.getItem(TOKEN);
    const headers = { ...options.headers, ...(token ? { Authorization: `Bearer ${token}` } : {}) };
    let answer;
    try {
        answer = await fetch(path, { ...options, headers, cache: "no-store" });
    } catch {
        throw new Refusal(0, "the node does not answer");
    }
    if (answer.ok || answer.status === 304) return answer;
    const problem = await answer.json().catch(() => ({}));
    throw new Refusal(answer.status, problem.detail ?? `the node answers with status ${answer.status}`);
}

/** A view of the node; the very same object as before where nothing has changed. */
async function ask(path) {
    const before = answers.get(path);
    const answer = await send(path, {
        headers: before?.tag ? { "If-None-Match": before.tag } : {},
        signal: AbortSignal.timeout(ANSWER_LONGEST_MS),
    });
    const at = Date.parse(answer.headers.get("Date"));
    if (at) clockAhead = at - Date.now();
    if (answer.status === 304) return before.value;
    const value = await answer.json();
    answers.set(path, { tag: answer.headers.get("ETag"), value });
    return value;
}

async function askText(path) {
    return (await send(path, { signal: AbortSignal.timeout(ANSWER_LONGEST_MS) })).text();
}

/** Calls `tell` with each sentence about how it goes; the last line says whether it went well. */
async function act(path, wish, tell) {
    const answer = await send(path, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify(wish),
    });
    for await (const line of linesOf(answer)) {
        const said = JSON.parse(line);
        if ("done" in said) return said;
        tell(said.progress);
    }
    return { done: false, detail: "the node hung up before it was done; see the events for the outcome" };
}

/** Ends follow(). */
let hangUp = () => {};

/** Connected; then the events behind number `since`, and all that come until the connection ends. */
async function* follow(since) {
    const connection = new AbortController();
    hangUp = () => connection.abort();
    let timer;
    const wait = () => {
        clearTimeout(timer);
        timer = setTimeout(hangUp, SILENCE_LONGEST_MS);
    };
    try {
        wait();
        const answer = await send(`/v1/events/follow?since=${since}`, {
            headers: { Accept: "text/event-stream" },
            signal: connection.signal,
        });
        yield null;
        for await (const line of linesOf(answer)) {
            wait();
            if (line.startsWith("data: ")) yield JSON.parse(line.slice(6));
        }
    } finally {
        clearTimeout(timer);
        connection.abort();
    }
}

/** What is not empty of an answer, line by line as it comes. */
async function* linesOf(answer) {
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (;;) {
        const { value, done } = await reader.read().catch(() => ({ done: true }));
        if (done) return;
        const lines = (rest + value).split("\n");
        rest = lines.pop();
        yield* lines.filter((line) => line !== "");
    }
}
