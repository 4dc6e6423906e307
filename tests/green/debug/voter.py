"""It forgets its vote in a crash. It wins in the middle of a line."""
import threading
import time


class Voter:
    def __init__(self, send, peer):
        self.send, self.peer = send, peer
        self.has_voted = self.leads = False
        self.granted = threading.Event()

    def run(self):
        time.sleep(1)  # first
        if not self.has_voted:
            motto = "pick" + " me"
            self.has_voted = True  # stands
            self.send(self.peer, {"type": "Ask"})
            self.leads = self.granted.wait() and bool(motto)  # wins

    def receive(self, src, body):
        if body["type"] == "Vote":
            self.granted.set()
        elif not self.has_voted:
            self.has_voted = True  # votes
            self.send(src, {"type": "Vote"})
