"""A reference model of "Who decides a site's options" in docs/applications.md.

It has plain values and one copy of them, and knows nothing about digests, replication or timing. A
value is a set of users, of addresses, or of one header. The empty set means that it is not set.
The comments refer to the manual's rules by their numbers.
"""

import collections
import functools

Value = frozenset[str]
NOTHING = Value()
FILE, SERVE, SET = range(3)
GUARDS = ("basic-auth", "allow", "deny")
KEYS = (*GUARDS, "response-headers")


class Option:
    def __init__(self, key: str) -> None:
        self.key = key
        self.is_guard = key in GUARDS
        self.files: dict[str, Value] = {}
        self.latest: Value | None = None
        self.replaced: dict[Value, int] = {}
        self.revoked: dict[str, int] = {}
        self.applied: dict[str, Value] = {}
        self.remembered: set[Value] = set()
        self.withdrawn: set[Value] = set()
        self.holders: set[str] = set()
        self.served = NOTHING

    def lets_in(self, value: Value, client: str) -> bool:
        return client not in value if self.key == "deny" else not value or client in value

    def is_looser(self, value: Value, other: Value) -> bool:
        return any(self.lets_in(value, each) and not self.lets_in(other, each)
                   for each in value | other | {"a stranger"})

    def are_disjoint(self, value: Value, other: Value) -> bool:
        return self.key != "deny" and bool(value and other) and not value & other

    def locked_out(self, before: Value, after: Value) -> Value:
        if not self.is_guard or not after:
            return NOTHING
        return after - before if self.key == "deny" else before - after

    def applied_to(self, own: Value) -> Value:
        """Returns what applies to a backend whose file has this value."""
        latest = self.latest
        if latest is None:
            return own
        if self.replaced.get(own, FILE) > FILE:  # Rule 4.
            return latest
        if not self.is_guard:
            return latest if own in self.replaced or not own else own
        if not self.is_looser(own, latest):  # Rules 3 and 7.
            return own
        if not self.is_looser(latest, own):
            return latest
        if self.are_disjoint(own, latest):
            return latest if own in self.replaced or own & self.revoked.keys() else own
        return own | latest if self.key == "deny" else own & latest

    def accepted(self, value: Value, before: Value | None, source: int) -> Value | None:
        """Returns the value without what the source may not undo, or None if it is stale."""
        assert self.latest is not None
        if before is None and (not value or value in self.replaced):  # Rule 4.
            return None
        if self.is_guard and self.key != "deny" and not self.latest:  # Rules 6 and 7.
            return value - {each for each, by in self.revoked.items() if by > source} or value
        if not (self.is_looser(value, self.latest) if self.is_guard else value):
            return value
        if self.replaced.get(value) == SET:  # Rule 5.
            return None
        is_ban = self.key == "deny"
        locked = {entry for entry, revoker in self.revoked.items()  # Rule 6.
                  if before is None or revoker > source or (entry in before) != is_ban}
        result = value | (self.latest & locked) if is_ban else value - locked
        return result if result or not value else None

    def replace(self, earlier: set[Value], value: Value, source: int) -> None:
        for each in earlier:
            self.replaced[each] = max(source, self.replaced.get(each, FILE))
            for entry in self.locked_out(each, value):
                self.revoked[entry] = max(source, self.revoked.get(entry, FILE))
        self.replaced = {each: max(replacer, min(source, SERVE))
                         for each, replacer in self.replaced.items() if each != value}
        self.revoked = {entry: revoker for entry, revoker in self.revoked.items()
                        if (entry in value) == (self.key == "deny")}
        self.latest = value

    def set(self, machine: str, value: Value, writes_file: bool = True, source: int = SET) -> None:
        earlier = {self.files[each] for each in self.applied} | {*self.applied.values()}
        # A machine that is offline may still have the guard that was withdrawn last.
        earlier |= self.remembered or (self.withdrawn if self.holders else set())
        earlier |= set() if self.latest is None else {self.latest}
        self.replace(earlier, value, source)
        if writes_file:
            self.files[machine] = value

    def kept(self, machine: str, typed: Value) -> Value:
        """Returns the value with the guard or the bans of the file that a script has omitted."""
        own = self.files.get(machine, NOTHING)
        if not self.is_guard or not own:
            return typed
        in_force = self.applied_to(own)
        return typed | (own & in_force) if self.key == "deny" else typed or in_force

    def permitted(self, machine: str, typed: Value) -> Value:
        """Returns what `serve` writes into the file."""
        if self.latest is None or not self.is_guard:
            return typed
        value = self.accepted(typed, self.latest, SERVE)
        if value is not None:
            return value
        return self.applied_to(self.files[machine]) if machine in self.files else self.latest

    def write(self, machine: str, written: Value, source: int) -> None:
        """A file or a label has a new value."""
        before = self.files.get(machine)
        self.files[machine] = written
        if before == written or (before is None and (source == FILE or self.latest is None)):
            return  # Rule 8.
        earlier = set() if before is None else {before}
        if self.latest is None:
            assert before is not None
            if not self.is_guard or self.locked_out(before, written) or (
                    source == SERVE and before and written):
                self.replace(earlier, written, source if written else FILE)
            return
        value = self.accepted(written, before, source)
        if value is None or (value == self.latest and earlier <= {value, *self.replaced}):
            return
        self.replace(earlier | {self.latest}, value, source if value else FILE)  # Rule 3.

    def observe(self, running: list[str]) -> None:
        """Call after each action. A guard outlasts its backend, unless a backend drops it."""
        applied = {each: self.applied_to(self.files[each]) for each in running}
        changed = {value for each, value in applied.items()
                   if value and value != self.applied.get(each)}
        if any(self.applied.get(each) and not value for each, value in applied.items()):
            self.withdrawn, self.remembered = self.remembered or self.withdrawn, set()
        if self.is_guard and (changed or (all(applied.values()) and not self.remembered)):
            self.remembered = changed or {*applied.values()}
        if not any(applied.values()):
            self.remembered = {self.applied_to(each) for each in self.remembered} - {NOTHING}
        self.holders = (self.holders - {*running}) | {each for each in running if applied[each]}
        self.applied = applied

    def expected(self) -> list[Value]:
        """Returns the values that visitors may get. There are several only in a tie (rule 8)."""
        values = [each for each in self.applied.values() if each or not self.is_guard]
        if not values:
            return [*self.remembered] or [NOTHING]
        if self.key == "deny":
            return [functools.reduce(Value.union, values)]
        common = functools.reduce(Value.intersection, values)
        if self.key == "allow" or (self.is_guard and common):
            return [common or Value({"nobody"})]
        counts = collections.Counter(values)
        tied = [each for each in counts if counts[each] == max(counts.values())]
        return [self.served] if self.served in tied else tied
