"""A module that draws its ids when it is imported, for imported.py."""
import hashlib
import random
import socket
import uuid

GLOBAL = hashlib.sha1(uuid.uuid4().bytes).hexdigest()
HOST = socket.gethostname()
SOURCE = random.Random(7)


class Elector:
    shared = str(uuid.uuid4())

    def __init__(self, own=random.getrandbits(64)):
        self.ids = [GLOBAL, self.shared, own, HOST]
        if own < 0:
            self.ids.clear()  # never runs
        self.seeded = SOURCE.getrandbits(64)  # after the branch


def twice(number):
    return 2 * number  # runs at the import


FOUR = twice(2)
