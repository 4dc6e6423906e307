"""Writes what starts and stops a node."""
import ast
import re

from . import clients, leadership, names, programs, standins, stores
from .arguments import Arguments
from .candidates import Candidate
from .flow import base_names, calls_of, class_of, outside_name, trail
from .project import place_of
from .reach import SPAWNS, Reach, constructors, holder_of, is_abstract
from .scopes import Scope, is_required, scope_of
from .sheet import fill_in, function_text, indented


class Runner:
    """Runs the object or the module that the adapter calls `subject`."""

    def __init__(self, arguments: Arguments, runs: Candidate, subject: str) -> None:
        self.arguments, self.runs, self.subject = arguments, runs, subject
        self.sheet, self.cluster = arguments.sheet, arguments.cluster
        self.waits_ms: list[int] = []
        self.may_exit = False

    def call(self, function: Scope, subject: str = "") -> str:
        text = "await " * function.is_async + self.arguments.call(
            function, f"{subject or self.subject}.{leadership.attribute(function)}")
        self.sheet.is_async |= "await " in text
        return text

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
        sheet.is_async |= needs_loop(Reach([starter], self.runs.scope, is_direct=True))
        is_thread = starter.name == "run" and "Thread" in base_names(self.runs.scope)
        blocks = self.runs.blocks(starter) and not is_thread
        self.may_exit = not blocks
        if starter.name.endswith("enter__") or "contextmanager" in starter.decorators:
            text = self.call(starter).removeprefix("await ")
            sheet.run += [f"{'async ' * starter.is_async}with "
                          f"{text if starter.decorators else self.subject}:",
                          f"    {self.until_signal()}"]
            return
        text = (f"{self.subject}.start()" if is_thread else
                "" if starter in constructors(self.runs.scope) else self.call(starter))
        has_handler = self.runs.runs(starter, *constructors(self.runs.scope)).handles_signals()
        self.finish(text, blocks, None if has_handler else self.stopper())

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
        seconds = max(stores.lease_ms(self.runs.reach) // 3000, 1)
        self.waits_ms.append(1000 * seconds)
        sheet.run += ["while not ending:" if release else "while True:", *indented([
            "try:", *indented(body), f"except {stores.errors_of(sheet, self.runs)}:",
            "    leading.clear()",
            f"{'await asyncio' if sheet.is_async else 'time'}.sleep({seconds})"])]
        if release:
            sheet.run += ["if leading:", *indented(["leading.clear()", self.call(release)])]
        self.may_exit = bool(release)
        return leads

    def delivery(self, receiver: Scope) -> str:
        wanted = [one.name for one in receiver.parameters if is_required(one)]
        message = names.best({one: one for one in wanted},
                             [r"m|\w*(msg|message|body|data|payload|request|event)"]) or wanted[-1]
        words = ["sim.from_body(body)" if one == message else
                 "time.monotonic()" if names.fits(one, names.NOW) else self.cluster.id_for("src")
                 for one in wanted]
        self.arguments.called.append(receiver)
        return (f"{'await ' * receiver.is_async}{self.subject}.{leadership.attribute(receiver)}"
                f"({', '.join(words)})")

    def receive(self) -> None:
        receiver, sheet = self.runs.receiver, self.sheet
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
            else:
                sheet.start.append(fill_in("code that lets the node send by host.send(dest, body)"))
        if receiver is None:
            return sheet.node.append(
                "on_message=" + fill_in("a function (src, body) that takes a peer's message"))
        sheet.start.append(
            function_text("receive(src, body)", [self.delivery(receiver)], receiver.is_async))
        sheet.node += [sheet.guess("network", "all messages arrive here", True),
                       "on_message=receive"]


def needs_loop(reach: Reach) -> bool:
    return bool(reach.calls("create_task|ensure_future|get_running_loop|call_later")
                or reach.library_calls(r"grpc\.aio")) and not (
        reach.library_calls(r"asyncio\.run$|.*run_(until_complete|forever)"))
