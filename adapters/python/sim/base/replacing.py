"""Implements `sim.replace`, and writes the call of it that gets an adapter past a refusal."""
import dis
import inspect
import os
import sys
from collections.abc import Callable
from types import CodeType, FrameType, ModuleType
from typing import Any, NoReturn

from .failures import refuse
from .places import outward, owner_of, user_modules

# These instructions lie between a waiting call and the use of its result.
IN_CALL = {"CALL", "YIELD_VALUE", "RESUME", "JUMP_BACKWARD_NO_INTERRUPT", "END_SEND",
           "CLEANUP_THROW"}


def as_coroutine(function: Callable[..., Any]) -> Callable[..., Any]:
    async def call(*args: Any, **options: Any) -> Any:
        result = function(*args, **options)
        return await result if inspect.iscoroutine(result) else result
    return call


def replace(owner: Any, name: str, function: Callable[..., Any]) -> None:
    """Lets `function` run instead of a function of a module, or a method of a class.

    Unlike an assignment, this also reaches the copies that `from module import name` has made, lets
    a lambda replace an `async def`, and refuses a name that does not exist.
    """
    if not hasattr(owner, name):
        refuse(f"sim.replace finds no `{name}` in {getattr(owner, '__name__', 'its object')}",
               "name a function or a method that exists")
    real = getattr(owner, name)
    new: Any = as_coroutine(function) if inspect.iscoroutinefunction(real) else function
    kind = type(inspect.getattr_static(owner, name, None))
    is_wrapped = isinstance(owner, type) and kind in (staticmethod, classmethod, property)
    setattr(owner, name, kind(new) if is_wrapped else new)
    for module in user_modules() if isinstance(owner, ModuleType) and callable(real) else ():
        if module.__name__ != "__main__":  # The adapter may keep the original, and call it.
            vars(module).update({key: new for key, one in vars(module).items() if one is real})


def line_of_result(code: CodeType) -> int | None:
    """Returns the last line at which a function returns a value, or the first of a generator."""
    if code.co_flags & (inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR):
        return code.co_firstlineno
    lines, is_none = [], False
    for one in dis.get_instructions(code):
        if (one.opname == "RETURN_VALUE" and (one.is_jump_target or not is_none)
                or one.opname == "RETURN_CONST" and one.argval is not None):
            lines.append(one.positions and one.positions.lineno or code.co_firstlineno)
        is_none = one.opname.startswith("LOAD_CO") and one.argrepr == "None"
    return max(lines, default=None)


def drops_result(caller: FrameType) -> bool:
    rest = (one.opname for one in dis.get_instructions(caller.f_code)
            if one.offset > caller.f_lasti and one.opname not in IN_CALL)
    return next(rest, "") == "POP_TOP"


def offer_for(code: CodeType, names: dict[str, Any], caller: FrameType | None = None) -> str:
    """Offers the line that replaces a function with these globals, or nothing if it has no name.

    A replacement that lacks a result or an attribute would look like a bug in the user's code.
    """
    module = names.get("__name__")
    if "<" in code.co_qualname or "__main__" in (module, code.co_name):
        return ""
    *classes, name = code.co_qualname.split(".")
    if classes and name.startswith("__") and not name.endswith("__"):
        name = f"_{classes[-1].lstrip('_')}{name}"
    parameters = "*args, **kwargs"
    if code.co_argcount == len(inspect.getargs(code).args) and not code.co_flags & (
            inspect.CO_VARARGS | inspect.CO_VARKEYWORDS):
        function: Any = sys.modules.get(str(module))
        for part in (*classes, name):
            function = inspect.getattr_static(function, part, None)
        if getattr(function, "__code__", None) is code and not function.__defaults__:
            parameters = ", ".join(code.co_varnames[:code.co_argcount])
    result, condition = "None", "does not need it"
    if (line := line_of_result(code)) and not (caller and drops_result(caller)):
        result = f'sim.fill_in("a result like that of {os.path.basename(code.co_filename)}:{line}")'
        condition = "can do with a made-up result"
    if stored := [one.argval for one in dis.get_instructions(code)
                  if one.opname in ("STORE_ATTR", "STORE_GLOBAL")]:
        condition += f", and never reads the `{stored[0]}` that it sets"
    owner = ".".join([str(module), *classes])
    return (f'; if the election {condition}, add: import {module}; sim.replace({owner}, "{name}", '
            f'{f"lambda {parameters}".strip()}: {result})')


def refuse_call(what: str, advice: str, search_only: bool = False,
                is_of_client: bool = False) -> NoReturn:
    """Refuses, and offers to replace the user's innermost function.

    At the top level of a module that is too late, so it offers the library's function instead.
    """
    offer = ""
    callee: FrameType | None = None
    for frame in outward(sys._getframe(1)):
        owner = owner_of(frame.f_code.co_filename)
        if owner == "user":
            if frame.f_code.co_name == "<module>":
                offer = offer_for(callee.f_code, callee.f_globals, frame) if callee else ""
                break
            if offer := offer_for(frame.f_code, frame.f_globals, frame.f_back):
                break
        callee = frame if owner == "library" else None
    refuse(what, advice + offer, search_only=search_only, is_of_client=is_of_client)
