"""A leader election as a node program. Replace the class Election by your own code.

    scrutineer check --node 'python3 node.py' --set max_crashes=1
"""
from wire import Host, Json, Program, dump, serve


class Election:
    """One node: it votes once in each term, and leads when a majority has voted for it."""

    def __init__(self, host: Host) -> None:
        disk = host.load() or {"term": 0, "voted_for": None}
        self.host = host
        self.term: int = disk["term"]
        self.voted_for: str | None = disk["voted_for"]
        self.role = "follower"
        self.votes: set[str] = set()

    def save(self) -> None:
        """Writes what survives a crash. Store None for the vote, and two nodes can lead."""
        self.host.store({"term": self.term, "voted_for": self.voted_for})

    def on_input(self, name: str) -> None:
        """The only input is the election's timeout."""
        self.term += 1
        self.role, self.voted_for, self.votes = "candidate", self.host.name, set()
        self.save()
        for peer in self.host.peers:
            self.host.send(peer, {"type": "RequestVote", "term": self.term})
        self.count_vote(self.host.name)

    def on_message(self, src: str, body: Json) -> None:
        if body["term"] > self.term:
            self.term = body["term"]
            self.role, self.voted_for, self.votes = "follower", None, set()
            self.save()
        if body["term"] < self.term:
            return
        if body["type"] == "RequestVote" and self.voted_for in (None, src):
            self.voted_for = src
            self.save()
            self.host.send(src, {"type": "Vote", "term": self.term})
        elif body["type"] == "Vote" and self.role == "candidate":
            self.count_vote(src)

    def count_vote(self, voter: str) -> None:
        self.votes.add(voter)
        if len(self.votes) > len(self.host.nodes) // 2:
            self.role, self.votes = "leader", set()

    def report(self) -> Json:
        return {
            # Everything that decides what the node does next.
            "state": dump(self),
            # What properties and traces see.
            "view": {"role": self.role, "term": self.term, "voted_for": self.voted_for},
            # What can happen now without a message.
            "inputs": [] if self.role == "leader" else ["timeout"],
        }


if __name__ == "__main__":
    serve(Program(name="my-election", start=Election))
