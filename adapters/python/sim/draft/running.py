"""Writes what starts, drives and stops a node."""
import ast
import re

from . import clients, leadership, names, programs, standins, stores
from .arguments import Arguments, Unknown
from .candidates import Candidate
from .flow import base_names, calls_of, class_of, constant, fields_of, meaning, outside_name, trail
from .project import place_of
from .reach import SPAWNS, Reach, constructors, has_loop, holder_of, is_abstract
from .scopes import Scope, Variable, is_required, last_name, scope_of
from .sheet import fill_in, function_text, indented


class Runner:
    """Runs the object or the module that the adapter calls `subject`."""

    def __init__(self, arguments: Arguments, runs: Candidate, subject: str) -> None:
        self.arguments, self.runs, self.subject = arguments, runs, subject
        self.sheet, self.cluster = arguments.sheet, arguments.cluster
        self.waits_ms: list[int] = []
        self.may_exit = False

    def call(self, function: Scope, subject: str = "") -> str:
        if function is self.runs.command:  # Django fills in the defaults of its options.
            self.sheet.libraries.add("django.core.management")
            self.arguments.called.append(function)
            return f"django.core.management.call_command({self.subject})"
        text = "await " * function.is_async + self.arguments.call(
            function, f"{subject or self.subject}.{leadership.attribute(function)}")
        self.sheet.is_async |= "await " in text
        return text

    def in_background(self, call: str) -> str:
        if call.startswith("await "):
            return f"asyncio.create_task({call.removeprefix('await ')})"
        return f"threading.Thread(target=lambda: {call}, daemon=True).start()"

    def prepare(self, reach: Reach) -> None:
        """Calls what connects the store's client, unless the election does that itself."""
        done = self.runs.runs(*reach.scopes, *constructors(self.runs.scope)).scopes
        receivers = [one.func.value for one in clients.claims(reach)
                     if isinstance(one.func, ast.Attribute)]
        made = [one for one in trail(*receivers) if isinstance(one, ast.Call)
                and re.match(f"{clients.REDIS}|{clients.ETCD}|{clients.POSTGRES}|"
                             "kubernetes|sqlite3", outside_name(one))
                and (holder := holder_of(one)) and not holder.scope.is_function]
        for function in map(scope_of, made[:1]):
            if function in done or not function.is_function or function.name == "__init__":
                continue
            owners = [path for kind, path, _ in leadership.holders(self.runs.scope)
                      if kind is function.owner]
            held = [one for one in function.top.variables.values()
                    if class_of(one) is function.owner]
            if owners or not re.search(r"\b(redis\S*|psycopg\S*|sim\.sql\.\w+)\(",
                                       "".join(self.sheet.start)):
                owner = (self.subject + owners[0] if owners else
                         self.sheet.name_of(held[0] if held else function.owner))
                self.sheet.run.append(self.call(function, owner))

    def others(self, starter: Scope) -> list[Scope]:
        """Returns the further loops that the project starts beside this one."""
        reached = self.runs.runs(starter, *constructors(self.runs.scope)).scopes
        found: list[Scope] = []
        for one in self.runs.starters if not self.runs.store else ():
            if one not in reached and not any(map(is_required, one.parameters)) and (
                    has_loop(one) or clients.listens(Reach([one], depth=1))) and not any(
                        one in Reach([other], depth=1).scopes for other in self.runs.own
                        if other is not one and other.is_function):
                found.append(one)
                reached += self.runs.runs(one).scopes
        return found

    def guess_on(self, starter: Scope) -> str:
        """A trial may elect a leader although the service runs the function in another way."""
        if loop := programs.loop_over(starter):
            text = "one call of {} is enough, although {} calls it in a loop".format(
                starter.name, place_of(scope_of(loop[0]), loop[0]))
        elif test := programs.condition_of(starter):
            text = "every node calls {}, although {} starts it only under a condition".format(
                starter.name, place_of(scope_of(test), test))
        else:
            text = f"{starter.name} ({place_of(starter)}) is enough"
        return self.sheet.guess("start", text, not (loop or test))

    def start(self, starter: Scope) -> None:
        sheet, reach = self.sheet, self.runs.runs(starter)
        self.prepare(reach)
        self.propose_operations()
        sheet.run.append(self.guess_on(starter))
        for one in self.others(starter):
            sheet.run.append(self.in_background(self.call(one)))
        sheet.is_async |= needs_loop(Reach([starter], self.runs.scope, is_direct=True))
        is_thread = starter.name == "run" and "Thread" in base_names(self.runs.scope)
        blocks = self.runs.blocks(starter) and not is_thread or starter is self.runs.command
        self.may_exit = not blocks or starter is self.runs.command
        if starter.name.endswith("enter__") or "contextmanager" in starter.decorators:
            text = self.call(starter).removeprefix("await ")
            sheet.run += [f"{'async ' * starter.is_async}with "
                          f"{text if starter.decorators else self.subject}:",
                          f"    {self.until_signal()}"]
            return
        text = (f"{self.subject}.start()" if is_thread else
                "" if starter in constructors(self.runs.scope) else self.call(starter))
        has_handler = self.runs.runs(starter, *constructors(self.runs.scope)).calls(
            "signal|add_signal_handler")
        self.finish(text, blocks, None if has_handler else self.stopper())

    def repeat(self, job: Scope, errors: str) -> None:
        """Takes the place of a scheduler, which survives a job that fails."""
        self.prepare(self.runs.runs(job))
        self.sheet.libraries.add("contextlib")
        text = self.call(job)
        self.waits_ms.append(1000)
        self.sheet.run += ["while True:", *indented([
            self.sheet.guess("start", f"your framework calls {job.name} at this rate"),
            f"with contextlib.suppress({errors}):", *indented([text]), self.sleep("1")])]

    def stopper(self) -> Scope | None:
        """A service may never call its `stop`, but a library's users will."""
        found = names.ranked({name: one for name, one in self.runs.functions.items()
                              if name[0] != "_"}, names.STOP)
        is_library = self.runs.store and not (
            self.runs.scope.is_class and calls_of(self.runs.scope))
        project = self.runs.module.project
        return next((one for one in found
                     if is_library or project.has(self.runs.scope.name, f".{one.name}(")
                     or project.has(self.runs.module.name, f".{one.name}(")), None)

    def propose_operations(self) -> None:
        """A function that the project calls itself is not for operators, or runs at SIGTERM."""
        calls: dict[str, str] = {}
        for operation, pattern in ("resign", names.STEP_DOWN), ("stop", names.STOP[0]):
            for name, one in self.runs.functions.items():
                if re.fullmatch(pattern, name) and one is not self.stopper() and (
                        not calls_of(one) and not any(map(is_required, one.parameters))):
                    self.sheet.node.append(
                        self.sheet.guess("start", f"an operator may call {name} at any time"))
                    calls[operation] = self.call(one).removeprefix("await ")
                    break
        if calls:
            self.sheet.node.append("operations={" + ", ".join(
                f'"{name}": lambda: {call}' for name, call in calls.items()) + "}")

    def until_signal(self, work: str = "") -> str:
        return f"await sim.auntil_signal({work})" if self.sheet.is_async else (
            f"sim.until_signal({work and 'lambda: ' + work})")

    def finish(self, text: str, blocks: bool, stopper: Scope | None) -> None:
        sheet = self.sheet
        comment = sheet.guess("start", "the service stops like this at SIGTERM")
        if any(one.startswith("stopping = ") for one in sheet.start) and blocks:
            sheet.run += [comment, "asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, "
                          "stopping.set)" if sheet.is_async else
                          "signal.signal(signal.SIGTERM, lambda *_: stopping.set())", text]
        elif stopper and (not blocks or text.startswith("await ") >= stopper.is_async):
            stop = self.call(stopper)
            sheet.run += ([self.until_signal(text.removeprefix("await "))] if blocks else
                          [*filter(None, [text]), self.until_signal()]) + [comment, stop]
        else:
            sheet.run += [text] * bool(text)
            if not blocks and (sheet.is_async or text and self.runs.store):
                sheet.run.append(("await asyncio" if sheet.is_async else "threading")
                                 + ".Event().wait()  # The service goes on.")

    def sleep(self, seconds: str) -> str:
        return f"{'await asyncio' if self.sheet.is_async else 'time'}.sleep({seconds})"

    def interval(self) -> str:
        for field in names.ranked(fields_of(self.runs.scope),
                                  [rf"(?=.*(renew|heartbeat|refresh)){names.INTERVAL}"]):
            first = [*field.values, field.default][0]
            if isinstance(value := constant(first), (int, float)) and (
                    not isinstance(first, ast.IfExp)):
                is_in_ms = names.fits(field.name, names.MILLISECONDS)
                self.waits_ms.append(round(value * (1 if is_in_ms else 1000)))
                return f"{self.subject}.{leadership.attribute(field)}" + " / 1000" * is_in_ms
        self.waits_ms.append(1000 * max(stores.lease_ms(self.runs.reach) // 3000, 1))
        return str(self.waits_ms[-1] // 1000)

    def attempt(self, function: Scope) -> list[str]:
        text = self.call(function)
        return [f"leading.put({text})"] if function.results() else [text, "leading.set()"]

    def loop_around(self, acquire: Scope, own_test: str) -> str:
        """Writes the loop that a library leaves to its users, and returns the test for `leads`."""
        sheet = self.sheet
        public = {name: one for name, one in self.runs.functions.items()
                  if name[0] != "_" and one is not acquire}
        renew, release = names.best(public, names.RENEW), names.best(public, names.RELEASE)
        leads = sheet.flag() + f" and {own_test}" * bool(own_test)
        self.prepare(self.runs.runs(acquire))
        self.arguments.is_polling = True
        body = self.attempt(acquire)
        # The library may renew by itself.
        if self.runs.runs(acquire, *[self.runs.module] * (not renew)).calls(SPAWNS):
            renew = None if own_test else names.best(public, [*names.ASKS, "owned"]) or renew
            body = body if renew else [f"if not ({leads}):", *indented(body)]
        if renew:
            body = [f"if {leads}:", *indented(self.attempt(renew)), "else:", *indented(body)]
        sheet.run.append(sheet.guess("start", "your service tries again as this loop does; its own "
                                     "loop is not checked"))
        if release:
            sheet.run += ["ending = sim.Flag()", "signal.signal(signal.SIGTERM, ending.set)"]
        sheet.run += ["while not ending:" if release else "while True:", *indented([
            "try:", *indented(body), f"except {stores.errors_of(sheet, self.runs)}:",
            "    leading.clear()", self.sleep(self.interval())])]
        if release:
            sheet.run += ["if leading:", *indented(["leading.clear()", self.call(release)])]
        self.may_exit = bool(release)
        return leads

    def poll(self, ask: Scope) -> str:
        """A view must not call the store, so the adapter asks as the service's own work would."""
        sheet, was_async = self.sheet, self.sheet.is_async
        sheet.flag()
        sheet.is_async = ask.is_async
        self.waits_ms.append(1000)
        sheet.start.append(function_text("ask()", ["while True:", *indented([
            sheet.guess("view", f"the service acts on each answer of {ask.name} for this long"),
            self.sleep("1"), "try:", *indented(self.attempt(ask)),
            f"except {stores.errors_of(sheet, self.runs)}:", "    leading.clear()"])],
            ask.is_async))
        sheet.is_async |= was_async
        sheet.add_before_start("asyncio.create_task(ask())" if ask.is_async else
                               "threading.Thread(target=ask, daemon=True).start()")
        return "leading"

    def serve_peers(self) -> None:
        self.sheet.main.append("short_connections=True")
        self.sheet.add_before_start(f"await sim.aserve_peers({self.subject})" if self.sheet.is_async
                                    else f"sim.serve_peers({self.subject})")

    def delivery(self, receiver: Scope, given: str = "sim.from_body(body)") -> str:
        wanted = [one.name for one in receiver.parameters if is_required(one)]
        message = names.best({one: one for one in wanted},
                             [r"m|\w*(msg|message|body|data|payload|request|event)"]) or wanted[-1]
        words = [given if one == message else
                 "time.monotonic()" if names.fits(one, names.NOW) else self.cluster.id_for("src")
                 for one in wanted]
        self.arguments.called.append(receiver)
        return (f"{'await ' * receiver.is_async}{self.subject}.{leadership.attribute(receiver)}"
                f"({', '.join(words)})")

    def encoded(self, sender: Scope, receiver: Scope) -> str:
        """The adapter replaces the sender, so it has to encode what the receiver will decode."""
        plain = "sim.from_body(body)"
        if not codings(receiver, names.DECODE) or not (found := codings(sender, names.ENCODE)):
            return plain
        self.arguments.texts = {one: plain for one in sender.parameters}
        try:
            return self.arguments.copy(found[0])
        except Unknown:
            return fill_in(f"{plain}, encoded as in {sender.name}")
        finally:
            self.arguments.texts = {}

    def receive(self) -> None:
        receiver, sheet, given = self.runs.receiver, self.sheet, "sim.from_body(body)"
        if not any("host.send(" in one for one in sheet.start):
            sender = names.best(self.runs.functions, ["send(_message|_msg|_to)?"])
            if sender and len(sender.parameters) in (1, 2):
                method = standins.method_of("send", calls_of(sender), sender)
                sheet.start[:0] = [
                    method.text(standins.send_lines(method, self.cluster, self.runs),
                                sender.is_method),
                    sheet.guess("network", f"this does all that {sender.name} does, whose code "
                                "is not checked", is_abstract(sender)),
                    sheet.replacement(sender, "send")]
                given = self.encoded(sender, receiver) if receiver else given
            else:
                sheet.start.append(fill_in("code that lets the node send by host.send(dest, body)"))
        if receiver is None:
            return sheet.node.append(
                "on_message=" + fill_in("a function (src, body) that takes a peer's message"))
        body = [self.delivery(receiver, given)]
        if any(class_of(one) or isinstance(one, ast.Dict) for one in trail(*receiver.results())):
            body = [f"if reply := {body[0]}:", "    host.send(src, sim.to_body(reply))"]
        sheet.start.append(function_text("receive(src, body)", body, receiver.is_async))
        sheet.node += [sheet.guess("network", "all messages arrive here", True),
                       "on_message=receive"]

    def outbox_lines(self) -> tuple[list[str], list[str]]:
        """Returns the lines that take a core's `messages`, and those that follow their sending."""
        known: dict[str, Scope | Variable] = {**fields_of(self.runs.scope), **self.runs.functions}
        outbox = names.best(known, names.OUTBOX)
        if isinstance(outbox, Variable):
            path = f"{self.subject}.{leadership.attribute(outbox)}"
            return [f"messages = list({path})", f"{path}.clear()"], []
        if outbox is None:
            return ["messages = " + fill_in("the messages that the core wants to send")], []
        kind = next(filter(None, map(class_of, outbox.results())), None)
        if not kind or not (field := names.best(fields_of(kind), names.OUTBOX)):
            return [f"messages = {self.call(outbox)}"], []
        advance = self.runs.functions.get("advance")
        after = [f"{self.subject}.advance({'ready' * bool(advance.parameters)})"] if advance else []
        return [f"ready = {self.call(outbox)}", "if ready is None:", "    return",
                *self.saving(kind), f"messages = ready.{field.name}"], after

    def saving(self, ready: Scope) -> list[str]:
        """A core leaves it to its caller to save the state, and to hand it back after a crash."""
        state = names.best(fields_of(ready), [names.SAVED])
        if state is None:
            return []
        if not any("host.load()" in one for one in self.sheet.start):
            self.sheet.start.append(fill_in("code that restores sim.from_body(host.load())"))
        return [self.sheet.guess("disk", "only this is saved, and before any message leaves"),
                f"if ready.{state.name}:", f"    host.store(sim.to_body(ready.{state.name}))"]

    def drive(self, tick: Scope, receiver: Scope) -> None:
        sheet = self.sheet
        steps = [[self.call(tick)], [self.delivery(receiver)]]
        if not any("host.send(" in one for one in sheet.start):
            returns = bool(tick.results() and receiver.results())
            before, after = ([], []) if returns else self.outbox_lines()
            has_pairs = any(isinstance(one, ast.Tuple) and len(one.elts) == 2 and (
                isinstance(one.elts[1], ast.Dict) or class_of(one.elts[1])
                or names.fits(last_name(one.elts[1]), "msg|message"))
                and not isinstance(meaning(one.elts[1]), Scope) for one in self.runs.reach.nodes())
            dest = "dest" if has_pairs else standins.destination(self.runs, "message")
            sheet.start.append(function_text(f"flush({'messages' * returns})", [
                *before, f"for {'dest, ' * has_pairs}message in messages or ():",
                f"    host.send({self.cluster.name_for(dest)}, sim.to_body(message))", *after]))
            steps = [[f"flush({one[0]})"] if returns else [*one, "flush()"] for one in steps]
        sheet.start.append(function_text("receive(src, body)", steps[1], receiver.is_async))
        sheet.run += ["while True:", *indented([
            sheet.guess("time", "the service lets this much time pass between two ticks"),
            self.sleep("0.1"), *steps[0]])]
        sheet.node.append("on_message=receive")


def codings(function: Scope, pattern: str) -> list[ast.Call]:
    """Returns the calls that encode or decode a parameter, the outermost first."""
    return [call for call in function.calls if names.fits(last_name(call), pattern)
            and any(meaning(one) in function.parameters for one in ast.walk(call))]


def needs_loop(reach: Reach) -> bool:
    return bool(reach.calls("create_task|ensure_future|get_running_loop|call_later")
                or reach.library_calls(r"grpc\.aio")) and not (
        reach.library_calls(r"asyncio\.run$|.*run_(until_complete|forever)"))
