"""Follows a node's role, term and vote within a step. We call these three its ballot.

A node may forget a term that it got after its last message, so an answer says which ballot it had
at that message.

A thread may also wait between `term = 2` and `role = "follower"`, for a lock or a worker. If the
scheduler holds the thread that it waits for, the step ends with a false leader of term 2. So while
any thread is held, the properties keep the earlier ballot in place of such a torn one. They do see
it once it was complete under a lock, or a message may depend on it. During a preemption the same
goes for a new term, which another thread's acknowledgement would otherwise seem to announce.
"""
import re
from collections.abc import Callable

from wire import Json, WireStep

from . import workers
from .scheduler import Scheduler

TERM_IN_BODY = re.compile(r"""(?:term|epoch)\\*['"]: ?(\d+)""", re.IGNORECASE)


def has_leader(view: Json) -> bool:
    return str(view.get("role")).lower().endswith("leader")


def is_torn(now: Json, old: Json) -> bool:
    """Says whether the role or the vote seems to belong to another term than the ballot's."""
    vote, old_vote = now.get("voted_for"), old.get("voted_for")
    if now["term"] == old["term"]:
        return old_vote is not None and vote != old_vote
    return has_leader(now) and has_leader(old) or vote is not None and vote == old_vote


def is_unaware(body: Json, term: object) -> bool:
    """Says whether a message names only other terms, or names none and comes from a handler."""
    terms = TERM_IN_BODY.findall(repr(body))
    return str(term) not in terms if terms else Scheduler.current.is_handler


class BallotsGlobals:
    view: Callable[[], Json] = dict
    shown: Json = {}  # Unless this is empty, the properties see it in place of the view's ballot.
    whole: Json = {}  # This is the last ballot that was not in the middle of a change.
    at_send: Json = {}
    has_log = False
    outbox: list[Json] = []  # Each step has a list of its own.
    acted: Json = {}  # A leader has sent a message with this ballot, which no answer has shown.

    def restart(self, view: Callable[[], Json]) -> None:
        self.view, self.shown, self.whole, self.at_send, self.acted = view, {}, {}, {}, {}

    def read(self, known_view: Json | None = None) -> Json:
        """Returns {} for a view without a term."""
        try:
            view = known_view or self.view()
        except Exception:  # The view may fail in the middle of a change.
            return {}
        self.has_log = "log" in view
        names = ("role", "term", "voted_for") if isinstance(view.get("term"), int) else ()
        return {name: view[name] for name in names if name in view}

    def has_entered_term(self, now: Json) -> bool:
        """A log may already have entries of the new term, so its node must show that term."""
        return now["term"] != self.whole["term"] and not (
            has_leader(now) or has_leader(self.whole) or self.has_log)

    def begin_step(self, last_view: Json | None) -> None:
        if self.outbox is WireStep.sent:  # A simulation may run the threads twice in one step.
            return
        self.outbox, self.shown = WireStep.sent, {} if self.acted else self.shown
        self.whole = self.shown or self.read(last_view)
        self.at_send, self.acted = {}, {}

    def finish_change(self) -> None:
        self.whole, self.shown = self.whole and self.read(), {}

    def note_send(self, body: Json) -> None:
        if not self.whole:
            return
        now = self.read()
        if now and self.shown:
            is_half_done = is_torn(now, self.shown)
            may_grant = "True" in repr(body)  # A vote need not name its term.
            if is_unaware(body, now["term"]) and (
                    is_half_done or self.has_entered_term(now) and not may_grant):
                self.at_send = self.shown
                return
            if is_half_done and has_leader(now):
                self.acted = now
        self.whole, self.at_send, self.shown = now, now, {}

    def end_step(self) -> None:
        self.shown = {}
        if self.acted:
            now = self.read()
            self.shown = {} if has_leader(now) and now["term"] == self.acted["term"] else self.acted
        elif self.whole and Scheduler.has_held and workers.held() and not Scheduler.replies:
            now, is_race = self.read(), any(one.preempted for one in workers.held())
            if now and (is_torn(now, self.whole) or is_race and self.has_entered_term(now)):
                self.shown = self.whole

    def report(self, view: Json) -> Json:
        """Returns the member `view_at_send` of an answer with this view, if it needs one."""
        earlier = {name: one for name, one in self.at_send.items() if name != "role"}
        is_same = all(view.get(name) == one for name, one in earlier.items())
        return {} if is_same or not WireStep.sent else {"view_at_send": earlier}


Ballots = BallotsGlobals()
