"""spoil_state.py HOW ADAPTER: runs an adapter, and spoils the answers that a search gets."""
import json
import pathlib
import subprocess
import sys
import time
import uuid

how, adapter = sys.argv[1:]
node = subprocess.Popen([sys.executable, adapter], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                        text=True)
for line in sys.stdin:
    print(line, end="", file=node.stdin, flush=True)
    request, answer = json.loads(line), json.loads(node.stdout.readline())
    if request["type"] == "hello":
        answer.update(digests=False, stays=False, relies_on=["the moon stays up"])
    elif "state" in answer and how == "random":
        answer["state"] = uuid.uuid4().hex
    elif how == "slow":  # Only the searches that follow simulated faults are slow.
        if "preempt" in request or "may_crash" in request:
            pathlib.Path("simulated").touch()
        elif "seed" not in request and "body" in request and pathlib.Path("simulated").exists():
            time.sleep(1)
    elif "state" in answer and how == "quoting":
        answer = {"unsupported": 'no dump. It has {"a":1}. Hide that', "search_only": True}
    elif "state" in answer and how in ("unmarked", request["type"]):
        answer = {"unsupported": "no dump\nalso: no socket", "search_only": how != "unmarked"}
    print(json.dumps(answer), flush=True)
