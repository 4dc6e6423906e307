"""A lease and its store, written to the wire itself (docs/wire.md).

The store has one key that expires. A client takes the key, renews it, and may give it up. Every
time is a countdown, so the states are finite, and a verdict is about runs of any length.
"""
import json
import sys
from typing import Any, Callable, Optional, Union

Json = dict[str, Any]


def ticks(default: int, sentence: str) -> Json:
    return {"default": default, "min": 1, "max": 30, "sentence": sentence}


def bug(sentence: str) -> Json:
    return {"default": False, "sentence": "a bug: " + sentence}


HELLO: Json = {
    "version": 1, "name": "lease", "service": "store", "tick": "1s",
    "settings": {
        "lease": ticks(4, "seconds after which the store drops the key"),
        "deadline": ticks(3, "seconds for which a client trusts a success"),
        "retry": ticks(1, "seconds between two calls"),
        "count_from_reply": bug("the deadline begins with the reply, not with the call"),
        "blind_renew": bug("a renewal does not ask whose key it is"),
        "blind_release": bug("a release does not ask whose key it is"),
        "stands_again": bug("a client goes on after a failed release, which may still land")}}
settings: Json = {}


class Store:
    def __init__(self) -> None:
        self.holder: Optional[str] = None
        self.ttl = 0

    def handle(self, request: Json) -> list[Json]:
        if request["type"] == "tick":
            self.keep(self.holder, self.ttl - 1)
            return []
        client, call = request["src"], request["body"]
        if call["type"] == "Take":
            is_granted = self.holder is None
        else:
            is_granted = self.holder == client or (call["blind"] and self.holder is not None)
        if is_granted:
            self.keep(self.holder or client, 0 if call["type"] == "Release" else settings["lease"])
        return [{"dest": client, "body": {"type": "Yes" if is_granted else "No"}}]

    def keep(self, holder: Optional[str], ttl: int) -> None:
        self.holder, self.ttl = (holder, ttl) if ttl > 0 else (None, 0)

    def report(self) -> Json:
        return {"view": {"holder": self.holder, "ttl": self.ttl}}


class Client:
    def __init__(self) -> None:
        # Clients that all began at 0 s would poll in step, and hide bugs.
        self.has_begun = False
        self.has_ended = False
        self.call: Optional[str] = None
        self.sleep = 0  # seconds until the next call
        self.trust = 0  # seconds for which it still leads
        self.offer = 0  # what `trust` becomes if the open call succeeds

    def handle(self, request: Json) -> list[Json]:
        if request["type"] == "input":
            return [{"dest": "store", "body": self.ask(request["name"])}]
        if request["type"] == "deliver":
            self.hear(request["body"])
        else:
            self.sleep, self.trust, self.offer = (
                max(left - 1, 0) for left in (self.sleep, self.trust, self.offer))
        return []

    def ask(self, name: str) -> Json:
        self.has_begun, self.sleep = True, 0
        if name == "resign":
            self.call, self.trust = "Release", 0
            return {"type": "Release", "blind": settings["blind_release"]}
        self.call, self.offer = "Renew" if self.trust else "Take", settings["deadline"]
        if self.call == "Take":
            return {"type": "Take"}
        return {"type": "Renew", "blind": settings["blind_renew"]}

    def hear(self, reply: Optional[Json]) -> None:
        if reply is None:  # the call has failed, before or after it took effect
            self.has_ended = self.call == "Release" and not settings["stands_again"]
        elif reply["type"] == "No":
            self.trust = 0
        elif self.call != "Release":
            self.trust = settings["deadline"] if settings["count_from_reply"] else self.offer
        self.call, self.offer, self.sleep = None, 0, settings["retry"]

    def report(self) -> Json:
        is_idle = self.has_begun and not self.has_ended and self.call is None
        inputs = ["resign"] if is_idle and self.trust else []
        role = "exited" if self.has_ended else "leader" if self.trust else "follower"
        return {"view": {"role": role},
                "inputs": inputs if self.has_begun else ["begin"],
                "due": ["wake"] if is_idle and self.sleep == 0 else []}


def serve(store: Callable[[], Store] = Store, client: Callable[[], Client] = Client) -> None:
    party: Union[Store, Client]
    for line in sys.stdin:
        request, sent = json.loads(line), []
        if request["type"] == "hello":
            settings.update({key: one["default"] for key, one in HELLO["settings"].items()})
            settings.update(request["settings"])
            print(json.dumps(HELLO), flush=True)
            continue
        if request["type"] == "start":
            party = store() if request["node"] == "store" else client()
        else:
            sent = party.handle(request)
        print(json.dumps({"state": vars(party), "send": sent, **party.report()}), flush=True)


if __name__ == "__main__":
    serve()
