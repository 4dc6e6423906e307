"""draft.py PATH [NAME] [store=STORE]: prints drafts of an adapter for a file or a folder.

STORE is the store whose protocol the code has spoken in a trial.
"""
import gc
import importlib
import json
import sys
from pathlib import Path

if sys.version_info < (3, 11):
    sys.exit(f"{sys.executable} is Python {sys.version.split()[0]}; accepted: 3.11 to 3.15")


def main(typed: str, *words: str) -> None:
    options = dict(one.split("=", 1) if "=" in one else ["name", one] for one in words)
    gc.disable()  # The syntax trees live until the end, so collections would only cost time.
    sys.setrecursionlimit(5000)
    # An import as sim.draft would start the runtime, which needs greenlet.
    sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
    answer = importlib.import_module("draft.answer").answer
    print(json.dumps(answer(typed, options.get("name", ""), options.get("store", ""))))
    gc.freeze()  # Python collects once more at its exit.


if __name__ == "__main__":
    main(*sys.argv[1:])
