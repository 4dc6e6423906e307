"""A client and a store that answers before it writes, with all that a trace can show of them.

    stores_late.py plain | talkative | misspelled

A talkative program has notes, log lines, long messages, and a first message at its start.
"""
import json
import sys

IS_TALKATIVE = sys.argv[1] == "talkative"
HEADER = {"cluster": "production-eu-west", "protocol_version": 3, "tls": True,
          "certificate": "c0ffee" * 20}


def message(dest, kind, **members):
    body = {"type": kind}
    if IS_TALKATIVE:
        body.update(header=HEADER, sent_at=1700000000 + len(kind), **members)
    return {"dest": dest, "body": body}


def main():
    for line in sys.stdin:
        request, answer = json.loads(line), {}
        if request["type"] == "hello":
            hides = "sent_at" if sys.argv[1] == "misspelled" else ["sent_at"]
            print(json.dumps({"version": 1, "name": "stores-late", "hides": hides,
                              "sentence": "no acknowledged write is lost"}), flush=True)
            continue
        if request["type"] == "start":
            name, keys = request["node"], []
            view = {"stored": bool(request["disk"]), "acked": False}
            if IS_TALKATIVE and name == "n1":
                answer["send"] = [message("n2", "Put", args={"key": "colour"})]
        elif request["type"] == "input":
            answer["send"] = [message("n2", "Put")]
        elif request["body"]["type"] == "Put":
            answer["send"] = [message("n1", "Ack", reply={"revision": 7, "status": "accepted"})]
            answer["crash_points"] = [{"sent": 1, "disk": view["stored"]}]
            view["stored"] = True
        else:
            view["acked"], keys = True, ["colour"]
        if IS_TALKATIVE and request["type"] == "deliver":
            answer["note"] = f"on{request['body']['type']} at store.py:12"
            print("handled", request["body"]["type"], "and said so at length " * 6, file=sys.stderr,
                  flush=True)
        inputs = ["put"] if name == "n1" and not IS_TALKATIVE else []
        answer.update(state={**view, "cache": {"keys": keys}}, view=view, disk=view["stored"],
                      inputs=inputs)
        print(json.dumps(answer), flush=True)


main()
