"""Makes unique values as edition 1 did. The store and the first import still draw in this way.

A plain token depends on the node, the thread, the number of earlier tokens in the step, and a short
cycle. Unlike a current token, it may equal one that the node still holds.
"""
import hashlib
import uuid


class PlainTokenGlobals:
    drawn_in_step = 0
    cycle_length = 1  # This is the setting `tokens`.
    position = 0  # The position in the cycle is a part of the state.


PlainTokens = PlainTokenGlobals()


def next_parts(node: int, thread: int) -> tuple[int, int, int, int]:
    PlainTokens.drawn_in_step += 1
    PlainTokens.position = (PlainTokens.position + 1) % PlainTokens.cycle_length
    return node, thread, PlainTokens.drawn_in_step, PlainTokens.position


def next_bytes(node: int, thread: int, count: int) -> bytes:
    return hashlib.shake_128(repr(next_parts(node, thread)).encode()).digest(count)


def next_uuid(node: int, thread: int, version: int) -> uuid.UUID:
    head = "".join(f"{number % 256:02x}" for number in next_parts(node, thread))
    return uuid.UUID(head + "0" * 24, version=version)
