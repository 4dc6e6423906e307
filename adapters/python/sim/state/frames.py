"""Reads a suspended frame: where it is, its live variables, and its operand stack.

The operand stack has the iterators of loops, the objects of `with` and the parts of unfinished
expressions. Python does not show it, so this file works out its depth from the bytecode and reads
the interpreter's memory. A variable that the code will not read again is left out, since an old
timestamp in it would multiply the states.
"""
import bisect
import ctypes
import dis
import sys
import sysconfig
from types import CodeType, FrameType
from typing import Any

# These are byte offsets in CPython's PyFrameObject and _PyInterpreterFrame.
INTERPRETER_FRAME_AT = 24
SLOTS_AT = 72 if sys.version_info < (3, 14) else 80
# From 3.14 on, the low bits of a slot are a tag. With both set, the rest is a number.
TAG = 3
# These are all words from the address 8 on. `from_address` would call the audit hook each time.
MEMORY: Any = ctypes.cast(8, ctypes.POINTER(ctypes.c_ssize_t))

NO_SUCCESSOR = {"RETURN_VALUE", "RETURN_CONST", "RAISE_VARARGS", "RERAISE", "JUMP_FORWARD",
                "JUMP_BACKWARD", "JUMP_BACKWARD_NO_INTERRUPT"}
READS_ALL_VARIABLES = {"locals", "vars", "eval", "exec"}


def obstacle() -> str:
    """Says why this file cannot read the frames of this interpreter. Returns "" if it can."""
    if sys.implementation.name != "cpython" or sys.version_info < (3, 11):
        return "it is not CPython 3.11 or later"
    if sys.maxsize < 2**32:
        return "it is built for 32 bits"
    if sysconfig.get_config_var("Py_GIL_DISABLED"):
        return "it is a free-threaded build"
    if hasattr(sys, "getobjects"):
        return "it is built to trace references"
    if hasattr(sys, "_jit") and getattr(sys, "_jit").is_enabled():
        return "its JIT compiler is on, which PYTHON_JIT=0 changes"
    return "" if reads_a_known_frame() else "they have an unknown layout"


def reads_a_known_frame() -> bool:
    """Tests the offsets on a sample. It only compares addresses, since a wrong one would crash."""
    def sample(variable: object, operand: object) -> Any:
        return [operand, (yield), variable]

    values = [object(), object()]
    generator = sample(*values)
    next(generator)
    frame = generator.gi_frame
    # A generator contains its frame.
    if not 0 < first_slot(frame) - id(generator) < sys.getsizeof(generator):
        return False
    try:
        _, variables, stack = Flow(frame.f_code).layout(frame.f_lasti)
    except (AssertionError, AttributeError, LookupError, ValueError):
        return False
    words = slots_of(frame, stack.stop)
    slots = [*(slot for _, slot in variables), *stack]
    return [words[slot] & ~TAG for slot in slots] == [id(one) for one in values]


def first_slot(frame: FrameType) -> int:
    return int(MEMORY[(id(frame) + INTERPRETER_FRAME_AT) // 8 - 1]) + SLOTS_AT


def slots_of(frame: FrameType, count: int) -> Any:
    first = first_slot(frame) // 8 - 1
    return MEMORY[first:first + count]


def effect_of(one: dis.Instruction, jumps: bool) -> int:
    if one.opname == "RETURN_GENERATOR":  # The first resumption pushes a value.
        return 1
    return dis.stack_effect(one.opcode, one.arg, jump=jumps)


def reads_and_writes(one: dis.Instruction) -> tuple[set[str], set[str]]:
    if one.opcode not in dis.haslocal:
        return set(), set()
    names = one.argval if isinstance(one.argval, tuple) else (one.argval,)
    if one.opname == "STORE_FAST_LOAD_FAST":
        return {names[1]} - {names[0]}, {names[0]}
    return (set(), set(names)) if one.opname.startswith("STORE") else (set(names), set())


class Flow:
    """Computes the stack's depth and the live variables at each instruction of a code object."""

    def __init__(self, code: CodeType) -> None:
        self.code = code
        self.steps = list(dis.get_instructions(code))
        self.offsets = [one.offset for one in self.steps]
        self.names = [*dict.fromkeys(code.co_varnames + code.co_cellvars), *code.co_freevars]
        self.next: list[list[int]] = [[] for _ in self.steps]
        self.handler: dict[int, int] = {}
        self.depth = self.follow_jumps()
        self.live = self.find_live_variables()
        self.layouts: dict[int, tuple[str, list[tuple[str, int]], range]] = {}

    def index_of(self, offset: int) -> int:
        return max(bisect.bisect_right(self.offsets, offset) - 1, 0)

    def follow_jumps(self) -> dict[int, int]:
        handlers = getattr(dis.Bytecode(self.code), "exception_entries")
        depth, work = {}, [(0, 0)]
        while work:
            index, before = work.pop()
            if index in depth:
                continue
            assert 0 <= before <= self.code.co_stacksize, f"cannot follow {self.code}"
            depth[index], one = before, self.steps[index]
            ways = [] if one.opname in NO_SUCCESSOR else [(index + 1, False)]
            # The target of END_ASYNC_FOR only tells a debugger where the loop began.
            if one.opcode in dis.hasjrel and one.opname != "END_ASYNC_FOR":
                ways.append((self.index_of(one.argval), True))
            for target, jumps in ways:
                self.next[index].append(target)
                work.append((target, before + effect_of(one, jumps)))
            for entry in handlers:
                if entry.start <= one.offset < entry.end:
                    self.handler[index] = self.index_of(entry.target)
                    work.append((self.handler[index], entry.depth + entry.lasti + 1))
        return depth

    def find_live_variables(self) -> list[set[str]]:
        live: list[set[str]] = [set() for _ in self.steps]
        uses = [reads_and_writes(one) for one in self.steps]
        has_grown = True
        while has_grown:
            has_grown = False
            for index in reversed(range(len(self.steps))):
                reads, writes = uses[index]
                names = reads.union(*(live[later] - writes for later in self.next[index]))
                if index in self.handler:
                    names |= live[self.handler[index]]
                has_grown |= names != live[index]
                live[index] = names
        return live

    def settled_depth(self, index: int) -> int:
        """Counts the slots below the operands of an instruction, which may be freed already."""
        one, before = self.steps[index], self.depth[index]
        after = before + effect_of(one, jumps=False)
        if one.opname in ("FOR_ITER", "WITH_EXCEPT_START"):
            return before
        if one.opname.startswith(("STORE_", "DELETE_", "POP_", "LIST_EXTEND", "SET_UPDATE")):
            return after
        return max(min(before, after) - 1, 0)

    def layout(self, offset: int) -> tuple[str, list[tuple[str, int]], range]:
        """Returns a name for the place, the live variables' slots, and the stack's slots."""
        if offset not in self.layouts:
            index, code = self.index_of(offset), self.code
            if self.steps[index].opname == "PRECALL":  # In hot code, PRECALL makes the call itself.
                index += 1
            live = self.live[index] | {*code.co_cellvars, *code.co_freevars}
            if "super" in code.co_names:
                live.update(self.names[:1])
            if READS_ALL_VARIABLES.intersection(code.co_names):
                live.update(self.names)
            base = len(self.names)
            self.layouts[offset] = (
                f"{code.co_name}:{code.co_firstlineno}+{index}",
                [(name, slot) for slot, name in enumerate(self.names) if name in live],
                range(base, base + self.settled_depth(index)))
        return self.layouts[offset]


flows: dict[int, Flow] = {}


def read_frame(frame: FrameType) -> tuple[str, dict[str, Any], list[Any]]:
    """Returns the place, the live variables and the stack of a frame that is not running."""
    code = frame.f_code
    address = object.__hash__(code)  # Calling id() would run the audit hook.
    flow = flows.get(address) or flows.setdefault(address, Flow(code))
    place, variables, stack = flow.layout(frame.f_lasti)
    words = slots_of(frame, stack.stop)
    return (place, {name: value_of(words[slot]) for name, slot in variables if words[slot] >> 1},
            [value_of(words[slot]) for slot in stack if words[slot] >> 1])


ADDRESS = ctypes.c_ssize_t()
OBJECT: Any = ctypes.py_object.from_buffer(ADDRESS)


def value_of(word: int) -> Any:
    """Reads a slot that is not empty. An empty one is 0, or 1 from 3.14 on."""
    if word & TAG == TAG:
        return word >> 2
    ADDRESS.value = word & ~TAG
    return OBJECT.value
