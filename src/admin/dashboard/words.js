// Times, numbers and states as a person reads them, in the words of `scrimplb` itself.

const UNITS = [["d", 86400], ["h", 3600], ["min", 60], ["s", 1]];

const clock = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
const day = new Intl.DateTimeFormat("en-GB", { weekday: "long", day: "numeric", month: "long" });
const dayAndTime = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", hour: "2-digit", minute: "2-digit" });
const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** By the node's clock; below zero of what is yet to come. */
function secondsFrom(at) {
    return (Date.now() + clockAhead - Date.parse(at)) / 1000;
}

function secondsSince(at) {
    return Math.max(0, secondsFrom(at));
}

/** "20 s", "3 min", "47 h", "12 d": in the largest unit that leaves a number above one. */
function duration(seconds) {
    const [unit, size] = UNITS.find(([, each]) => seconds >= 2 * each) ?? UNITS.at(-1);
    return `${Math.floor(seconds / size)} ${unit}`;
}

/** How long ago, with the moment itself for whoever points at it. */
function ago(at, behind = "") {
    if (!at) return "–";
    return h("time", { datetime: at, title: moment(at) }, duration(secondsSince(at)) + behind);
}

function clockTime(at) {
    return clock.format(new Date(at));
}

function moment(at) {
    return `${day.format(new Date(at))}, ${clockTime(at)} (${at})`;
}

/** "1 backend", "1,200 backends". */
function counted(number, noun) {
    return `${number.toLocaleString("en")} ${noun}${number === 1 ? "" : "s"}`;
}

function capital(words) {
    return words[0].toUpperCase() + words.slice(1);
}

/** "a, b and 3 more". */
function listed(words, most = 5) {
    const rest = words.length - most;
    return words.slice(0, most).join(", ") + (rest > 0 ? ` and ${rest} more` : "");
}

function milliseconds(time) {
    if (time === undefined || time === null) return "";
    return `${time < 10 ? time.toFixed(1) : Math.round(time)} ms`;
}

function percent(share) {
    if (share === undefined) return "";
    return share > 0 && share < 1 ? "<1 %" : `${Math.round(share)} %`;
}

/** The share of requests that each upstream of a route gets, in percent; 0 for who gets none. */
function shares(upstreams) {
    const total = upstreams.reduce((sum, each) => sum + (each.in_rotation ? each.weight : 0), 0);
    return upstreams.map((each) => each.in_rotation && total > 0 ? (100 * each.weight) / total : 0);
}
