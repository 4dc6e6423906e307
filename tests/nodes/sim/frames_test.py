"""Compares the reader of frames with the compiler and the collector of this version of Python."""
import asyncio
import contextlib
import gc
import threading
import types
import unittest

from driver import import_alone

frames = import_alone("state.frames")


class Mark(contextlib.nullcontext):
    def __await__(self):
        yield

    async def two(self):
        for _ in "ab":
            yield await self


async def sample():
    for _ in [0, 0]:
        await Mark()
    for _ in (0, 0):
        [Mark(), {1: Mark(), 2: await Mark()}]
    for _ in range(2):
        with Mark():
            slice(Mark(), await Mark())
    for _ in "aa":
        async with Mark():
            await Mark()
    try:
        raise KeyError
    except KeyError:
        await Mark()
    async for _ in Mark().two():
        break
    try:
        return Mark()
    finally:
        await Mark()


def codes_in(code):
    yield code
    for one in code.co_consts:
        if isinstance(one, types.CodeType):
            yield from codes_in(one)


def marks_in(values):
    return {id(one) for one in values if isinstance(one, (Mark, types.GeneratorType))}


def outline_of(value):
    return value if type(value) is int else getattr(value, "__length_hint__", int)()


class Frames(unittest.TestCase):
    def test_each_wait_has_its_own_stack_in_cold_and_in_hot_code(self):
        runs = []
        for _ in range(100):
            coroutine, waits = sample(), []
            for _ in coroutine.__await__():
                place, _, stack = frames.read_frame(coroutine.cr_frame)
                self.assertEqual(marks_in(stack), marks_in(gc.get_referents(coroutine)))
                waits.append((place, *map(outline_of, stack)))
            runs.append(tuple(waits))
        self.assertEqual((len(set(runs)), len(set(runs[0]))), (1, 11))

    def test_all_ways_to_an_instruction_give_one_depth(self):
        for module in (asyncio.tasks, asyncio.taskgroups, contextlib, threading):
            for code in codes_in(module.__loader__.get_code(module.__name__)):
                flow = frames.Flow(code)
                for index, depth in flow.depth.items():
                    effects = {frames.effect_of(flow.steps[index], way) for way in (False, True)}
                    for later in flow.next[index]:
                        self.assertIn(flow.depth[later] - depth, effects, code)


if __name__ == "__main__":
    unittest.main()
