"""Panics at the error `sought`, and at any that its arguments do not list."""
import sys

import sim.postgres

import cut_off


def start(host):
    notes = [""]

    def note(text):
        notes[0] = text = text.replace(" ", "_")
        assert text != host.settings["sought"], "meets the sought error"
        assert text in ("leads", "follows", *sys.argv[1:]), f"meets the unknown error {text}"

    return sim.Node(run=lambda: cut_off.lead("host=db", note), leads=lambda: notes[0] == "leads")


sim.main("cut-off", start, store=sim.postgres.Store(),
         settings={"sought": {"default": "nothing", "choices": ["nothing", *sys.argv[1:]]}})
