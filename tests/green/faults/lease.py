"""A correct lease. With the variable BUG, it falls under one fault, or only under two."""
import os
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "examples/nodes/lease"))
import node  # noqa: E402

BUG = os.environ.get("BUG")
node.HELLO["events"] = True
node.HELLO["settings"]["store_errors"] = {"default": False}


class Client(node.Client):
    def handle(self, request):
        if request.get("name") == "(SIGTERM)":
            self.has_ended, self.call, self.trust = True, "Release", 0
            return [{"dest": "store", "body": {"type": "Release", "blind": BUG == "shutdown"}}]
        is_error = request.get("body", "") is None and node.settings["store_errors"]
        if is_error and BUG == "error":
            request["body"] = {"type": "Yes"}
        return super().handle(request)

    def report(self):
        is_idle = self.has_begun and not self.has_ended and self.call is None
        return {**super().report(), "inputs": ["begin"] * (not self.has_begun),
                "signals": ["SIGTERM"] * is_idle}


node.serve(client=Client)
