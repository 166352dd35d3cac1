"""A random operator changes one site's options on three backends, with commands, edited files,
restored copies and a container's labels. The site is renamed and removed, and machines stop, return
and are replaced. After each step, the exit status, who gets in and which header applies must agree
with harness/option_model.py, and with the promises that need no model.

SCRIMP_SEED and SCRIMP_STEPS choose the run. Several can run at once, each in its own network.
"""

import collections
import itertools
import json
import os
import pathlib
import random
import shutil
import subprocess
import sys
import unittest

from harness.client import Client
from harness.fleet import DEGRADED, FAILED, HTTPS_PORT, OFFICE, PATIENCE, VISITOR, WELL
from harness.node import SCRIMPLB
from harness.option_model import FILE, GUARDS, KEYS, NOTHING, SERVE, Option, Value
from harness.process import run
from harness.wait import wait_until
from planning_test import Planning
from shared_options_test import login, user

SEED = int(os.environ.get("SCRIMP_SEED", 1))
STEPS = int(os.environ.get("SCRIMP_STEPS", 50))
ADDRESSES = ("10.0.0.251", "10.0.0.252", OFFICE, VISITOR)
USERS = ("u1", "u2", "u3", "u4", "u5")
ENTRIES = {"basic-auth": USERS, "allow": ADDRESSES, "deny": ADDRESSES[:3],
           "response-headers": tuple("abcdef")}
CONTAINER = "b3"
WEIGHTS = {"set": 5, "serve": 5, "edit": 6, "restore": 3, "rename": 1, "remove": 0.5, "stop": 1,
           "start": 2, "replace": 1.5, "fail": 0.5, "restart_balancer": 0.3}


class OptionDays(Planning):
    def setUp(self):
        super().setUp()
        for address in ADDRESSES[:2]:
            run("ip", "addr", "add", f"{address}/24", "dev", "machines")
        self.random = random.Random(SEED)
        self.diary = []
        self.hash = user("old").partition(":")[2]
        self.lb = self.start_balancer(reload_interval="10ms", damping="0s")
        self.clients = {each: Client(self.lb.proxy.chain, self.lb.address, each)
                        for each in ADDRESSES}
        self.machines = {name: self.backend(name, config=self.own_folder(name))
                         for name in ("b1", "b2", CONTAINER)}
        self.wait_together()
        self.domains = (f"site{number}.scrimp.test" for number in itertools.count())
        self.domain = next(self.domains)
        self.options = {key: Option(key) for key in KEYS}
        self.serving = []
        self.copies = []
        self.locked_out = set()

    def test_visitors_get_what_the_model_predicts(self):
        kinds = collections.Counter()
        try:
            self.begin_site()
            while kinds.total() < STEPS:
                kind, = self.random.choices(list(WEIGHTS), list(WEIGHTS.values()))
                self.diary.append(f"step {kinds.total()}: {kind}")
                if getattr(self, f"step_{kind}")() is not False:
                    kinds[kind] += 1
        except BaseException:
            print(f"\nSCRIMP_SEED={SEED}", *self.diary[-60:],
                  *(vars(each) for each in self.options.values()), sep="\n", file=sys.stderr)
            raise
        print(f"seed {SEED}: {dict(kinds)}")

    # What the operator types and writes.

    def new_value(self, key):
        entries = ENTRIES[key]
        if self.random.random() < (0.5 if key == "deny" else 0.2):
            return NOTHING
        count = self.random.randint(1, len(entries) - 1) if key in GUARDS else 1
        return Value(self.random.sample(entries, count))

    def as_json(self, key, value):
        if key == "response-headers":
            return {"x-note": min(value)}
        return [f"{each}:{self.hash}" if key == "basic-auth" else each for each in sorted(value)]

    def file_of(self, name):
        return {key: option.files.get(name, NOTHING) for key, option in self.options.items()}

    def pick(self, has_file=False):
        names = [each for each in self.serving if not has_file or each != CONTAINER]
        return self.random.choice(names) if names else None

    def type(self, name, *words):
        done = subprocess.run(
            [SCRIMPLB, *words, "--config-file", self.machines[name].node.config_path],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=2 * PATIENCE, check=False)
        self.diary.append(f"{name}: {' '.join(words)}\n{done.stdout}status {done.returncode}"
                          .replace(f":{self.hash}", ""))
        return done.returncode

    def path_of(self, name):
        folder = pathlib.Path(self.directory, f"apps-{name}")
        return next(folder.glob("*.json"), folder / "site.json")

    def install(self, name, values):
        """Writes the file, or the container's labels as scrimplb-containers does."""
        self.diary.append(f"{name} installs {values}")
        contents = {"domains": [self.domain], "application-port": 8080} | {
            key: self.as_json(key, value) for key, value in values.items() if value}
        if name == CONTAINER:
            contents = {"containers": [{"id": "1", "name": "web", "applications": [contents]}]}
        self.write(str(self.path_of(name)), contents)
        self.machines[name].must("reload")

    def edit(self, name, values):
        self.install(name, values)
        for key, value in values.items():
            self.options[key].write(name, value, FILE)
        self.join(name)

    def serve(self, name, typed, *flags):
        words = [word for key, value in typed.items() if value
                 for word in (f"--{key}", json.dumps(self.as_json(key, value)))]
        status = self.type(name, "serve", self.domain, "8080", *words, *flags)
        typed = {key: option.kept(name, typed[key]) for key, option in self.options.items()}
        new_users = typed["basic-auth"].difference(*self.options["basic-auth"].replaced,
                                                   *self.options["basic-auth"].files.values())
        for key, option in self.options.items():
            value = option.permitted(name, typed[key])
            if "--all-backends" in flags and value == typed[key]:
                option.set(name, value, source=SERVE)
            else:
                option.write(name, value, SERVE)
        self.join(name)
        # Rule 10.
        served = {key: self.options[key].served for key in GUARDS}
        if any(self.options[key].is_looser(served[key], typed[key]) for key in GUARDS) or (
                served["basic-auth"] and new_users - served["basic-auth"]
                ) or served["allow"] == {"nobody"}:
            self.assertEqual(status, DEGRADED)
        elif typed["basic-auth"] <= served["basic-auth"]:
            self.assertEqual(status, WELL)
        else:
            self.assertIn(status, (WELL, DEGRADED))

    # What visitors get.

    def visit(self):
        """Returns the addresses that get in, the users that do, and the header."""
        def get(address, name=None):
            return self.clients[address].get(self.domain, HTTPS_PORT,
                                             headers=login("old", name) if name else {})

        statuses = {each: get(each).status for each in ADDRESSES}
        if not {*statuses.values()} <= {200, 401, 403}:
            return statuses
        addresses = {each for each in ADDRESSES if statuses[each] != 403}
        if not addresses:
            return addresses, None, None
        responses = [(each, get(min(addresses), each)) for each in (None, *USERS)]
        passed = {each: response for each, response in responses if response.status == 200}
        return addresses, {*passed}, {each.headers.get("x-note") for each in passed.values()}

    def predict(self, values):
        def lets_in(key, client):
            return self.options[key].lets_in(values[key], client)

        addresses = {each for each in ADDRESSES if lets_in("allow", each) and lets_in("deny", each)}
        if not addresses:
            return addresses, None, None
        return (addresses, {each for each in (None, *USERS) if lets_in("basic-auth", each)},
                {min(values["response-headers"], default=None)})

    def compare(self):
        for option in self.options.values():
            option.observe(self.serving)
        choices = [dict(zip(KEYS, values)) for values in
                   itertools.product(*(self.options[key].expected() for key in KEYS))]
        seen, matching = None, []

        def agrees():
            nonlocal seen, matching
            seen = self.visit()
            matching = [each for each in choices if self.predict(each) == seen]
            return matching

        try:
            wait_until(agrees, PATIENCE / 4, "visitors get what the model predicts")
        except AssertionError:
            self.fail(f"visitors get {seen}, but the model has {choices}")
        for key, option in self.options.items():
            is_certain = len({each[key] for each in matching}) == 1
            option.served = matching[0][key] if is_certain or option.is_guard else None
        if self.options["basic-auth"].latest == NOTHING:  # Removing a guard ends its revocations.
            self.locked_out = set()
        self.assertFalse(self.locked_out & (seen[1] or set()), "`set` has locked out these users")
        # Listing a site fetches its changes, so the next edit does not race with this one.
        for name in self.serving:
            self.scrimplb(self.machines[name], "set", self.domain)
        self.copies.append(self.file_of(self.pick()))

    def join(self, name):
        if name not in self.serving:
            self.serving.append(name)
        wait_until(lambda: self.lb.upstreams().keys() == {*self.serving}, PATIENCE, "the routes")
        self.compare()

    # The steps. They return False if they are not possible now.

    def begin_site(self):
        values = {key: self.new_value(key) for key in KEYS}
        self.copies = [values]
        for name in self.machines:
            self.add_backend(name, values)
            if self.random.random() < 0.2:
                values = self.varied(values)

    def add_backend(self, name, values):
        if name == CONTAINER or self.random.random() < 0.3:
            self.edit(name, values)
        else:
            self.serve(name, values, *self.all_backends())

    def all_backends(self):
        return ["--all-backends"] if self.random.random() < 0.2 else []

    def varied(self, values):
        key = self.random.choice(KEYS)
        return values | {key: self.new_value(key)}

    def step_set(self):
        name, key = self.pick(), self.random.choice(KEYS)
        value, option = self.new_value(key), self.options[key]
        words = ["set", self.domain, key, json.dumps(self.as_json(key, value))] if value else [
            "unset", self.domain, key]
        if key == "deny" and value and option.is_looser(value, option.served):
            self.assertEqual(self.type(name, *words), FAILED)
            self.compare()
            words.append("--drop-guards")
        self.assertEqual(self.type(name, *words), WELL)
        if key == "basic-auth":
            self.locked_out = (self.locked_out | option.served) - value if value else set()
        option.set(name, value, writes_file=name != CONTAINER)
        self.compare()
        self.assertEqual(option.expected(), [value])

    def step_serve(self):
        name = self.pick(has_file=True)
        if name is None:
            return False
        return self.serve(name, self.varied(self.file_of(name)), "--force", *self.all_backends())

    def step_edit(self):
        name = self.pick()
        self.edit(name, self.varied(self.file_of(name)))

    def step_restore(self):
        name, values = self.pick(), self.random.choice(self.copies)
        if name == CONTAINER or self.random.random() < 0.5:
            self.edit(name, values)
        else:
            self.serve(name, values, "--force")

    def step_fail(self):
        """Nothing listens on the new port, so the command fails and leaves no trace."""
        name = self.pick(has_file=True)
        if name is None:
            return False
        self.assertEqual(self.type(name, "serve", self.domain, "8099", "--force=false",
                                   "--timeout=1s"), FAILED)
        return self.compare()

    def step_rename(self):
        self.start_all()
        self.domain = next(self.domains)
        for name in self.random.sample(self.serving, len(self.serving)):
            self.install(name, self.file_of(name))
        for option in self.options.values():
            option.applied, option.remembered, option.withdrawn = {}, set(), set()
            option.holders = set()
            option.served = None
        self.join(self.serving[0])

    def step_remove(self):
        """A later site on the same domain inherits nothing."""
        self.start_all()
        self.path_of(CONTAINER).unlink()
        self.machines[CONTAINER].must("reload")
        for name in ("b1", "b2"):
            self.assertEqual(self.type(name, "unserve", self.domain, "--drop-guards"), WELL)
        labels = self.file_of(CONTAINER)
        self.options = {key: Option(key) for key in KEYS}
        for key, option in self.options.items():
            option.files[CONTAINER] = labels[key]
        self.serving, self.locked_out = [], set()
        self.begin_site()

    def step_stop(self):
        if len(self.serving) == 1:
            return False
        self.stop(self.pick())
        return self.join(self.serving[0])

    def stop(self, name):
        self.machines[name].stop()
        self.serving.remove(name)

    def step_start(self):
        stopped = [name for name in self.machines if name not in self.serving]
        if not stopped:
            return False
        name = self.random.choice(stopped)
        self.machines[name].start()
        self.wait_together()
        return self.join(name)

    def start_all(self):
        while self.step_start() is not False:
            pass

    def step_replace(self):
        """The new machine has an empty disk, and is provisioned with earlier or new values."""
        if len(self.serving) == 1:
            return False
        name = self.pick()
        self.stop(name)
        self.join(self.serving[0])
        for kind in ("apps", "state"):
            folder = pathlib.Path(self.directory, f"{kind}-{name}")
            shutil.rmtree(folder)
            folder.mkdir()
        for option in self.options.values():
            del option.files[name]
        self.machines[name].start()
        self.wait_together()
        values = self.random.choice(self.copies)
        return self.add_backend(name, self.varied(values) if self.random.random() < 0.3 else values)

    def step_restart_balancer(self):
        self.lb.stop()
        self.lb.start()
        self.wait_together()
        for option in self.options.values():
            option.served = None
        self.join(self.serving[0])


if __name__ == "__main__":
    unittest.main()
