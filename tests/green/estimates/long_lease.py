"""A lease with jitter, whose holder keeps a flag until a timer ends its deadline.

The deadline begins with the reply. So there are two leaders once a call, a pause or the drift
reaches `lease` less `deadline`.
"""
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "examples/nodes/lease"))
import node  # noqa: E402

node.HELLO.update(events=True, settings={
    "lease": {"default": 20}, "deadline": {"default": 10}, "jitter": {"default": 3},
    "hoards": {"default": False, "sentence": "jobs pile up within a tick, and fill any memory"},
    "hoards_at_exit": {"default": False, "sentence": "the same, but only after a signal"},
    "counts": {"default": False, "sentence": "it counts its ticks, and never reads the count"},
    "releases_early": node.bug("after a signal it works on while it gives the lease back")})


class Client:
    def __init__(self):
        self.phase, self.leads, self.sleep, self.trust = "new", False, 0, 0
        self.jobs, self.backlog, self.ticks = 0, "", 0

    def handle(self, request):
        name = request.get("name", "")
        self.jobs = self.jobs + 1 if name.startswith("job") else 0
        self.backlog = "x" * 400_000 if self.jobs > 8 else ""
        if self.jobs:
            return []
        if request["type"] == "tick":
            self.ticks += node.settings["counts"]
            if node.settings["counts"] and self.phase == "calls":
                self.phase = "worries"  # a new role, which the first runs cannot know
            self.sleep, self.trust = max(self.sleep - 1, 0), max(self.trust - 1, 0)
        elif request["type"] == "deliver":
            self.hear(request["body"])
        elif name == "expire":
            self.leads = False
        elif name.startswith("sleep"):
            self.phase, self.sleep = "sleeps", int(name[len("sleep"):])
        elif name == "(SIGTERM)":
            self.phase, self.leads, self.sleep = "leaves", node.settings["releases_early"], 0
            return [{"dest": "store", "body": {"type": "Release", "blind": False}}]
        else:
            self.phase = "calls"
            verb = "Renew" if self.leads else "Take"
            return [{"dest": "store", "body": {"type": verb, "blind": False}}]
        return []

    def hear(self, reply):
        if self.phase == "leaves":
            self.leads, self.trust = False, 0
            return
        self.phase = "draws"
        if reply == {"type": "Yes"}:
            self.leads, self.trust = True, node.settings["deadline"]

    def report(self):
        due = ["expire"] if self.leads and not self.trust else []
        if self.phase == "draws":
            due += [f"sleep{2 + more}" for more in range(node.settings["jitter"] + 1)]
        if self.phase == "sleeps" and not self.sleep:
            due.append("wake")
        is_idle = self.leads and self.phase == "sleeps"
        takes_jobs = is_idle and node.settings["hoards"] and self.trust == node.settings["deadline"]
        takes_jobs |= self.phase == "leaves" and node.settings["hoards_at_exit"]
        job = f"job{self.jobs % 2}"  # one name would be repeated in search of a counter
        role = "worried" if self.phase == "worries" else "follower"
        return {"view": {"role": "leader" if self.leads else role}, "due": due,
                "inputs": ["begin"] if self.phase == "new" else [job] * takes_jobs,
                "signals": ["SIGTERM"] if is_idle else []}


node.serve(client=Client)
