"""Raft with a log as a node program, written as an ordinary implementation would be.

The setting `bug` plants one of the bugs below, and `compacts` adds snapshots. The program imports
little, because tests start it often.
"""
import json
import sys

BUGS = {
    # Votes
    "vote-twice": "a server votes for every candidate of its term",
    "count-denials": "a denial counts as a vote",
    "count-stale-votes": "a vote of an earlier term counts",
    "count-votes-twice": "a vote counts each time that it arrives",
    "half-quorum": "half of the servers elect a leader",
    "forget-vote-on-heartbeat": "following a leader of the same term erases the vote",
    "lead-on-when-asked": "a leader that is asked for its vote takes the new term and leads on",
    # The disk
    "forget-vote": "the vote is not stored",
    "forget-term": "the term is not stored",
    "forget-log": "entries are not stored",
    # Comparing logs
    "skip-log-check": "a voter does not look at the candidate's log",
    "compare-terms-only": "a voter compares only the terms of the last entries",
    "compare-lengths-only": "a voter compares only the lengths of the logs",
    # Replication
    "obey-stale-appends": "a follower accepts an append of an earlier term",
    "skip-prev-check": "a follower does not compare the term of the entry before the new one",
    "truncate-always": "a follower drops all entries after an append, even without a conflict",
    "commit-beyond-match": "a follower commits entries beyond those that the append has matched",
    "count-stale-answers": "a leader counts an answer to an append of an earlier term",
    "match-whole-log": "a leader takes an answer to an earlier append for one to its whole log",
    "figure-8": "a leader commits an entry of an earlier term by counting its replicas",
    # Only with `compacts`
    "compacts-uncommitted": "a snapshot also replaces entries that are not committed",
    "stale-snapshot": "a follower installs an older snapshot over newer committed entries",
}
SETTINGS = {
    "bug": {"default": "none", "choices": ["none", *BUGS], "sentence": "the bug that is planted"},
    "compacts": {"default": False, "sentence": "a snapshot can replace the committed entries"},
}
EMPTY_DISK = {"term": 0, "voted_for": None, "log": [], "log_start": 0, "snapshot_term": 0}


class Node:
    def __init__(self, name, nodes, settings, disk):
        self.name = name
        self.peers = [node for node in nodes if node != name]
        self.majority = len(nodes) // 2 + 1
        self.bug = settings["bug"]
        self.compacts = settings["compacts"]
        self.term = disk["term"]
        self.voted_for = disk["voted_for"]
        self.log = list(disk["log"])  # the entries after the snapshot
        self.log_start = disk["log_start"]  # the index of the snapshot's last entry
        self.snapshot_term = disk["snapshot_term"]
        self.commit = self.log_start
        self.become("follower")
        self.sent = []

    def send(self, dest, kind, **members):
        self.sent.append({"dest": dest, "body": {"type": kind, "term": self.term, **members}})

    def become(self, role):
        self.role = role
        self.votes = [self.name] if role == "candidate" else []
        followers = self.peers if role == "leader" else []
        self.next = {peer: self.last_index() + 1 for peer in followers}
        self.match = {peer: 0 for peer in followers}

    def last_index(self):
        return self.log_start + len(self.log)

    def term_at(self, index):
        if index == self.log_start:
            return self.snapshot_term
        return self.log[index - self.log_start - 1]["term"]

    def has(self, index, term):
        """What the snapshot has replaced is committed, so it agrees with every leader's log."""
        return index < self.log_start or index <= self.last_index() and self.term_at(index) == term

    def truncate(self, last_kept):
        del self.log[last_kept - self.log_start:]

    def on_message(self, src, body):
        if body["term"] > self.term:
            self.term = body["term"]
            self.voted_for = None
            if not (self.bug == "lead-on-when-asked" and self.role == "leader"
                    and body["type"] == "RequestVote"):
                self.become("follower")
        getattr(self, "on_" + body["type"])(src, body)

    # Elections

    def on_timeout(self):
        self.term += 1
        self.voted_for = self.name
        self.become("candidate")
        last = self.last_index()
        for peer in self.peers:
            self.send(peer, "RequestVote", last_index=last, last_term=self.term_at(last))
        self.lead_if_elected()

    def lead_if_elected(self):
        needed = len(self.peers) // 2 + 1 if self.bug == "half-quorum" else self.majority
        if len(self.votes) >= needed:
            self.become("leader")

    def is_up_to_date(self, last_term, last_index):
        own_term, own_index = self.term_at(self.last_index()), self.last_index()
        if self.bug == "compare-terms-only":
            return last_term >= own_term
        if self.bug == "compare-lengths-only":
            return last_index >= own_index
        return (last_term, last_index) >= (own_term, own_index) or self.bug == "skip-log-check"

    def on_RequestVote(self, src, body):
        is_free = self.voted_for in (None, src) or self.bug == "vote-twice"
        granted = (body["term"] == self.term and is_free
                   and self.is_up_to_date(body["last_term"], body["last_index"]))
        if granted:
            self.voted_for = src
        self.send(src, "Vote", granted=granted)

    def on_Vote(self, src, body):
        is_current = body["term"] == self.term or self.bug == "count-stale-votes"
        is_granted = body["granted"] or self.bug == "count-denials"
        is_new = src not in self.votes or self.bug == "count-votes-twice"
        if self.role == "candidate" and is_current and is_granted and is_new:
            self.votes.append(src)
            self.lead_if_elected()

    # The leader

    def on_write(self):
        self.log.append({"term": self.term, "value": self.last_index() + 1})
        self.advance_commit()

    def on_heartbeat(self):
        for peer in self.peers:
            prev = self.next[peer] - 1
            if prev < self.log_start:
                self.send(peer, "InstallSnapshot", last_index=self.log_start,
                          last_term=self.snapshot_term)
            else:
                # Real appends have a size limit. Without one, each would reach the end of the log,
                # and no follower could commit beyond its match.
                entries = self.log[prev - self.log_start:][:1]
                self.send(peer, "AppendEntries", prev_index=prev, prev_term=self.term_at(prev),
                          entries=entries, commit=self.commit)

    def on_Appended(self, src, body):
        is_current = body["term"] == self.term or self.bug == "count-stale-answers"
        if self.role == "leader" and is_current:
            index = self.last_index() if self.bug == "match-whole-log" else body["index"]
            self.match[src] = max(self.match[src], index)  # answers can overtake each other
            self.next[src] = self.match[src] + 1
            self.advance_commit()

    def on_Rejected(self, src, body):
        if self.role == "leader" and body["term"] == self.term:
            # The logs agree at least as far as the follower has committed.
            self.next[src] = max(self.match[src], body["commit"]) + 1

    def advance_commit(self):
        for index in range(self.commit + 1, self.last_index() + 1):
            replicas = 1 + sum(match >= index for match in self.match.values())
            is_own = self.term_at(index) == self.term or self.bug == "figure-8"
            if replicas >= self.majority and is_own:
                self.commit = index

    # The follower

    def follows(self, body):
        """Follows the sender, unless its term is over."""
        if body["term"] < self.term and self.bug != "obey-stale-appends":
            return False
        self.become("follower")
        if self.bug == "forget-vote-on-heartbeat":
            self.voted_for = None
        return True

    def on_AppendEntries(self, src, body):
        index = body["prev_index"]
        fits = self.has(index, body["prev_term"])
        if self.bug == "skip-prev-check":
            fits = index <= self.last_index()
        if not self.follows(body) or not fits:
            self.send(src, "Rejected", commit=self.commit)
            return
        for entry in body["entries"]:
            index += 1
            if not self.has(index, entry["term"]):
                self.truncate(index - 1)
                self.log.append(entry)
        if self.bug == "truncate-always":
            self.truncate(max(index, self.log_start))
        matched = self.last_index() if self.bug == "commit-beyond-match" else index
        self.commit = max(self.commit, min(body["commit"], matched))
        self.send(src, "Appended", index=index)

    # Snapshots

    def compactable(self):
        return self.last_index() if self.bug == "compacts-uncommitted" else self.commit

    def keep_snapshot(self, index, term, rest):
        self.log_start, self.snapshot_term, self.log = index, term, rest
        self.commit = index

    def on_compact(self):
        index = self.compactable()
        self.keep_snapshot(index, self.term_at(index), self.log[index - self.log_start:])

    def on_InstallSnapshot(self, src, body):
        if not self.follows(body):
            self.send(src, "Rejected", commit=self.commit)
            return
        index, term = body["last_index"], body["last_term"]
        if index > self.commit:
            # Entries after a matching snapshot stay, because the leader may have counted them.
            rest = self.log[index - self.log_start:] if self.has(index, term) else []
            self.keep_snapshot(index, term, rest)
        elif index < self.commit and self.bug == "stale-snapshot":
            self.keep_snapshot(index, term, [])
        self.send(src, "Appended", index=index)

    def answer(self):
        stored = {"term": self.term, "voted_for": self.voted_for, "log": self.log,
                  "log_start": self.log_start, "snapshot_term": self.snapshot_term}
        lost = {"forget-vote": "voted_for", "forget-term": "term", "forget-log": "log"}
        disk = dict(stored)
        if self.bug in lost:
            disk[lost[self.bug]] = EMPTY_DISK[lost[self.bug]]
        view = {"role": self.role, "term": self.term, "voted_for": self.voted_for,
                "log": self.log, "commit": self.commit}
        inputs = ["heartbeat", "write"] if self.role == "leader" else ["timeout"]
        if self.compacts:
            view["log_start"] = self.log_start
            if self.compactable() > self.log_start:
                inputs.append("compact")
        state = {**stored, "role": self.role, "commit": self.commit, "votes": sorted(self.votes),
                 "next": self.next, "match": self.match}
        return {"state": state, "view": view, "send": self.sent, "inputs": inputs, "disk": disk}


def main():
    for line in sys.stdin:
        request = json.loads(line)
        if request["type"] == "hello":
            nodes = request["nodes"]
            settings = {name: request["settings"].get(name, setting["default"])
                        for name, setting in SETTINGS.items()}
            print(json.dumps({"version": 1, "name": "python-log-raft", "settings": SETTINGS,
                              "sentence": "the servers agree on every committed entry"}),
                  flush=True)
            continue
        try:
            if request["type"] == "start":
                node = Node(request["node"], nodes, settings, request["disk"] or EMPTY_DISK)
            elif request["type"] == "input":
                getattr(node, "on_" + request["name"])()
            else:
                node.on_message(request["src"], request["body"])
            answer = "{}" if request.get("replay") else json.dumps(node.answer())
        except IndexError:
            # A message that no run brings to this state can point past the end of the log.
            answer = json.dumps({"panic": "an index is outside the log"})
        print(answer, flush=True)
        node.sent = []


if __name__ == "__main__":
    main()
