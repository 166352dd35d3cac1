// Lists the node's problems: each root cause once, with the sites that it affects, its fix and its code.

const PROBLEMS_SHOWN = 3;
const PROBLEMS_MORE = 20;
/** The state whose mark stands for each severity. */
const SEVERITY_STATES = { error: "down", warning: "degraded", note: "note" };

/** As in `scrimplb status`, a note about sites that are up is shown with those sites instead. */
function listedProblems() {
    return known.status.problems.filter(({ severity, site_count: sites }) => severity !== "note" || sites === 0);
}

function problemList({ problems, problem_count: count }) {
    const [first, more] = firstOf("problems", listedProblems(), PROBLEMS_SHOWN, PROBLEMS_MORE);
    const omitted = count - problems.length;
    return first.length > 0 && [
        h("ul.problems", { "aria-label": "Problems" }, first.map(problemItem)),
        more,
        !more && omitted > 0 && empty(`The node has ${counted(omitted, "more problem")}.`),
    ];
}

function problemItem({ code: name, severity, subject, cause, fix, since, impact }) {
    return h(`li.${severity}`, { key: `${name} ${subject} ${cause}` },
        mark(SEVERITY_STATES[severity]),
        h("div",
            h("p", h("span.unseen", `${severity}: `), h("b", withCode(cause)), ageNote(since), " ", codeLink(name)),
            impact && h("p", impact),
            fixLine(fix)));
}

function ageNote(since) {
    return since && h("span.age", " (", ago(since), ")");
}

function fixLine(fix) {
    return fix && h("p.remedy", withCommands(fix));
}

function codeLink(name) {
    const attributes = { href: `/troubleshooting#${name}`, "aria-label": `Troubleshooting: ${name}` };
    return h("a.problem-code", attributes, name);
}

/** Whether the list of problems explains the site's state. Planned maintenance, for example, is not listed. */
function isListedProblem({ code: name, reason }) {
    return listedProblems().some((each) => each.code === name && reason.endsWith(each.cause));
}
