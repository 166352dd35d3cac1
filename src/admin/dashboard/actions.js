// What can be done here, each thing with what is asked before.

function button(words, name, question) {
    const attributes = { key: words, type: "button", "aria-label": `${words}: ${name}` };
    return h("button", { ...attributes, onclick: () => askToAct(question()) }, words);
}

/** On a balancer: takes the backend out of the application, or puts it back if that was done here. */
function upkeepButton(application, node) {
    const isHere = (row) => row.node === node && (!row.application || row.application === application);
    const held = known.status.withheld.find(isHere);
    return held ? putBackButton(node, held.application) : takeOutButton(node, application);
}

function takeOutButton(node, application) {
    const serves = (route) => route.upstreams.some(({ member }) => member === node);
    const needsNode = (route) => route.upstreams.filter((each) => each.in_rotation || each.standby)
        .every(({ member }) => member === node);
    const isLast = () => known.routes.routes
        .some((route) => route.application === application && serves(route) && needsNode(route));
    return button("Take out", `${node} of ${application}`, () => ({
        title: `Take ${node} out of ${application}`,
        warning: isLast() && `This is the last backend of ${application}. Visitors will receive 503.`,
        text: "This load balancer sends it no new requests; running requests finish normally. It stays out until it "
            + "is put back, across restarts too. Other load balancers are not affected.",
        verb: "Take out", path: "/v1/maintenance", reason: true,
        others: known.routes.routes.filter(serves).length > 1 && `Out of everything that ${node} serves`,
        wish: (reason, all) => ({ on: true, node, ...(all ? {} : { application }), reason }),
    }));
}

/** `application`: as it was taken out, empty for all that the node serves. */
function putBackButton(node, application) {
    const where = application || "all that it serves";
    return button("Put back", `${node} into ${where}`, () => ({
        title: `Put ${node} back into ${where}`, text: "It gets requests again as soon as it is healthy.",
        verb: "Put back", path: "/v1/maintenance",
        wish: () => ({ on: false, node, ...(application ? { application } : {}) }),
    }));
}

/** For a backend's own `application`, or for all of `rows` if it is empty. */
function ownActions(application, rows) {
    const isAny = (state) => rows.some((each) => each.state === state);
    return [
        isAny("draining") ? readyButton(application) : drainButton(application),
        isAny("maintenance") ? endMaintenanceButton(application) : maintenanceButton(application),
    ];
}

/** What the actions of a backend have in common: whom they are about, in words and for the node. */
function about(application) {
    if (!application) return { name: "all applications", which: {}, all: " all" };
    return { name: application, which: { application }, all: "" };
}

function drainButton(application) {
    const { name, which, all } = about(application);
    return button(`Drain${all}`, name, () => ({
        title: `Drain ${name}`, text: "Balancers send no new requests. This dialog shows when it is safe to stop.",
        verb: "Drain", path: "/v1/drain", wish: () => ({ ...which, wait: true }),
    }));
}

function readyButton(application) {
    const { name, which, all } = about(application);
    return button(`Undrain${all}`, name, () => ({
        title: `Take ${name} back into service`, text: "The drain ends. Requests return after a fresh health check.",
        verb: "Undrain", path: "/v1/ready", wish: () => which,
    }));
}

function maintenanceButton(application) {
    const { name, which, all } = about(application);
    return button(`Maintain${all}`, name, () => ({
        title: `Maintenance of ${name}`,
        text: "It gets no new requests until the maintenance is ended, even after a restart.",
        verb: "Begin maintenance", path: "/v1/maintenance", reason: true,
        wish: (reason) => ({ on: true, ...which, reason }),
    }));
}

function endMaintenanceButton(application) {
    const { name, which, all } = about(application);
    return button(`End maintenance${all && " of all"}`, name, () => ({
        title: `End the maintenance of ${name}`, text: "It gets requests again as soon as its health checks pass.",
        verb: "End maintenance", path: "/v1/maintenance", wish: () => ({ on: false, ...which }),
    }));
}

function forgetButton(node) {
    return button("Forget", node, () => ({
        title: `Forget ${node}`, text: "The cluster stops trying to reach this machine. If it is still running, "
            + "it rejoins at once.",
        verb: "Forget", path: "/v1/force-leave", wish: () => ({ node }),
    }));
}

function goBackButton(generation) {
    return button("Go back to it", generation, () => ({
        title: `Go back to generation ${generation}`,
        text: "The proxy is given this configuration again and stays there: no change of the cluster reaches it "
            + "until it is unpinned.",
        verb: "Go back", path: "/v1/config/rollback", wish: () => ({ generation }),
    }));
}

function unpinButton() {
    return button("Unpin", "the configuration", () => ({
        title: "Follow the backends again",
        text: "The latest table is rolled out, with all that has changed meanwhile.",
        verb: "Unpin", path: "/v1/config/unpin", wish: () => ({}),
    }));
}
