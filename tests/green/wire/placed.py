"""A node that leads at its first timeout. Its note has the place that PLACE gives, as JSON."""
import json
import os
import sys

for line in sys.stdin:
    leads = json.loads(line)["type"] == "input"
    answer = {"version": 1, "name": "placed", "state": leads, "disk": 1,
              "view": {"role": "leader" if leads else "follower", "term": int(leads)},
              "inputs": [] if leads else ["timeout"]}
    if leads:
        answer["note"] = {"text": "leads at once", **json.loads(os.environ["PLACE"])}
    print(json.dumps(answer), flush=True)
