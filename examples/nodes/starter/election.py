"""A leader election as a node program. Replace the class Election by your own code.

    scrutineer check --node 'python3 node.py' --set max_crashes=1
"""
from wire import Json, Send, dump, serve


class Election:
    """One node: it votes once in each term, and leads when a majority has voted for it."""

    def __init__(self, name: str, nodes: list[str], settings: Json, disk: Json | None,
                 send: Send) -> None:
        self.name = name
        self.nodes = nodes
        self.send = send
        self.term: int = disk["term"] if disk else 0
        self.voted_for: str | None = disk["voted_for"] if disk else None
        self.role = "follower"
        self.votes: set[str] = set()

    def on_input(self, name: str) -> None:
        """The only input is the election's timeout."""
        self.term += 1
        self.role, self.voted_for, self.votes = "candidate", self.name, set()
        for other in self.nodes:
            if other != self.name:
                self.send(other, {"type": "RequestVote", "term": self.term})
        self.count_vote(self.name)

    def on_message(self, src: str, body: Json) -> None:
        if body["term"] > self.term:
            self.term = body["term"]
            self.role, self.voted_for, self.votes = "follower", None, set()
        if body["term"] < self.term:
            return
        if body["type"] == "RequestVote" and self.voted_for in (None, src):
            self.voted_for = src
            self.send(src, {"type": "Vote", "term": self.term})
        elif body["type"] == "Vote" and self.role == "candidate":
            self.count_vote(src)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) > len(self.nodes) // 2:
            self.role, self.votes = "leader", set()

    def report(self) -> Json:
        return {
            # Everything that decides what the node does next.
            "state": dump(self),
            # What properties and traces see.
            "view": {"role": self.role, "term": self.term, "voted_for": self.voted_for},
            # What can happen now without a message.
            "inputs": [] if self.role == "leader" else ["timeout"],
            # What survives a crash. Store None for the vote, and the check finds two leaders.
            "disk": {"term": self.term, "voted_for": self.voted_for},
        }


if __name__ == "__main__":
    serve({"name": "my-election"}, Election)
