"""Imitates the instances of EC2 Auto Scaling groups, which moto reports as in service at once.
deploy/aws/README.md lists the behaviors. moto still stores the groups themselves."""

import dataclasses
import threading
import time
import traceback
from typing import Any, Callable

from .wait import join

PENDING, IN_SERVICE, LEAVING, GONE = "Pending:Wait", "InService", "Terminating:Wait", "Terminated"
SPOT_NOTICE_SECONDS = 120


class Rejected(Exception):
    """AWS would respond with a ValidationError."""


@dataclasses.dataclass
class Group:
    name: str
    settings: dict[str, str]
    """The parameters of the requests that created and updated the group."""
    hooks: dict[str, dict[str, str]] = dataclasses.field(default_factory=dict)

    @property
    def role(self) -> str:
        return "balancer" if "-balancer." in self.name else "backend"

    @property
    def capacity(self) -> int:
        return max(int(self.settings.get(key, 0)) for key in ("MinSize", "DesiredCapacity"))

    def setting(self, suffix: str) -> str | None:
        return next((value for key, value in self.settings.items() if key.endswith(suffix)), None)


@dataclasses.dataclass
class Member:
    id: str
    group: Group
    state: str = PENDING
    since: float = 0
    is_healthy: bool = True
    interrupted_at: float | None = None
    machine: Any = None
    address: str = ""
    iam_role: str = ""

    def enter(self, state: str) -> None:
        self.state, self.since = state, time.monotonic()

    def complete(self, result: str) -> None:
        self.enter(GONE if self.state == LEAVING else
                   IN_SERVICE if result == "CONTINUE" else LEAVING)

    def is_doomed(self) -> bool:
        return self.state == IN_SERVICE and (not self.is_healthy or bool(self.interrupted_at))


class Scaling:
    """Use as a context manager. `launch` starts a member, and may set its `machine`."""

    def __init__(self, launch: Callable[[Member], None]) -> None:
        self.groups: dict[str, Group] = {}
        self.launched: list[Member] = []
        self.expired_hooks: list[str] = []
        self.is_launching = True
        self._launch = launch
        self._lock = threading.Lock()
        self._stopping = threading.Event()
        self._errors: list[str] = []
        self._thread = threading.Thread(target=self._run, daemon=True)

    def __enter__(self) -> "Scaling":
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopping.set()
        join(self._thread)
        assert not self._errors, self._errors[0]

    def members(self, role: str) -> list[Member]:
        return [each for each in self.launched if each.group.role == role and each.state != GONE]

    def member(self, identity: str) -> Member:
        return next(each for each in self.launched if each.id == identity)

    def handle(self, call: dict[str, str]) -> bool:
        """Returns true if moto must not receive the call."""
        action, name = call["Action"], call.get("AutoScalingGroupName", "")
        with self._lock:
            if action == "CreateAutoScalingGroup":
                self.groups[name] = Group(name, call)
            elif action in ("UpdateAutoScalingGroup", "SetDesiredCapacity"):
                settings = self.groups[name].settings | call
                if int(call.get("DesiredCapacity", 1000)) < int(settings["MinSize"]):
                    raise Rejected("The desired capacity is below the minimum size")
                self.groups[name].settings = settings
            elif action == "PutLifecycleHook":
                state = PENDING if call["LifecycleTransition"].endswith("LAUNCHING") else LEAVING
                self.groups[name].hooks[state] = call
            elif action == "DeleteAutoScalingGroup":
                del self.groups[name]
            elif action == "SetInstanceHealth":
                self.member(call["InstanceId"]).is_healthy = call["HealthStatus"] == "Healthy"
            elif action in ("CompleteLifecycleAction", "RecordLifecycleActionHeartbeat"):
                self._handle_hook(self.member(call["InstanceId"]), call)
        return "InstanceId" in call

    def _handle_hook(self, member: Member, call: dict[str, str]) -> None:
        hook = member.group.hooks.get(member.state, {})
        if any(hook.get(key) != call[key] for key in ("LifecycleHookName", "AutoScalingGroupName")):
            raise Rejected(f"No active Lifecycle Action found with instance ID {member.id}")
        member.since = time.monotonic()
        if result := call.get("LifecycleActionResult"):
            member.complete(result)

    def instances_xml(self, name: str) -> str:
        return "<Instances>" + "".join(
            f"<member><InstanceId>{each.id}</InstanceId><LifecycleState>{each.state}"
            f"</LifecycleState><HealthStatus>{'Healthy' if each.is_healthy else 'Unhealthy'}"
            "</HealthStatus></member>" for each in self.launched
            if each.group.name == name and each.state != GONE) + "</Instances>"

    def _run(self) -> None:
        while not self._stopping.wait(0.3):
            try:
                with self._lock:
                    for member in self.launched:
                        self._advance(member)
                    short = [group for group in self.groups.values() if self._balance(group)]
                if short and self.is_launching:
                    member = Member(f"i-{len(self.launched):017x}", short[0])
                    member.enter(PENDING)
                    self.launched.append(member)
                    self._launch(member)
            except Exception:
                self._errors.append(traceback.format_exc())
                traceback.print_exc()

    def _advance(self, member: Member) -> None:
        hook = member.group.hooks.get(member.state)
        is_interrupted = member.interrupted_at and time.time() >= member.interrupted_at
        if is_interrupted and member.state != PENDING:
            member.enter(GONE)
        elif member.state in (PENDING, LEAVING) and not hook:
            member.complete("CONTINUE")
        elif hook and time.monotonic() - member.since > int(hook["HeartbeatTimeout"]):
            self.expired_hooks.append(member.id)
            member.complete(hook["DefaultResult"])
        if (member.state == GONE or is_interrupted) and member.machine:
            member.machine.cut_power()
            member.machine = None

    def _balance(self, group: Group) -> bool:
        """Terminates the members that are not needed. Returns true if one is missing."""
        members = [each for each in self.launched if each.group is group]
        ready = [each for each in members if each.state == IN_SERVICE and not each.is_doomed()]
        surplus = ready[group.capacity:]
        if len(ready) >= group.capacity or group.setting("MinHealthyPercentage") != "100":
            surplus += [each for each in members if each.is_doomed()]
        for member in surplus:
            member.enter(LEAVING)
        # The balancer's network interface can belong to only one instance.
        if group.role == "balancer" and self.members("balancer"):
            return False
        return len(ready) + sum(each.state == PENDING for each in members) < group.capacity
