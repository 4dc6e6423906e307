"""Refuses a slip of the adapter that an `except Exception` in the user's code would hide.

The code would take it for a failed call, and might then never run the part that has its bug.
"""
import ast
import sys
import traceback

from ..base.failures import is_raised_on_purpose, refuse
from ..base.places import is_in_adapter, lines_in, owner_of

CAUGHT = "__sim_caught__"  # The body of such a handler gives its mark to this name.
# An adapter's stand-in may well intend other errors, such as a KeyError.
SLIPS = (AttributeError, NameError, TypeError)


def catches_all(handler: ast.ExceptHandler) -> bool:
    return not handler.type or any(getattr(one, "id", "") in ("Exception", "BaseException")
                                   for one in ast.walk(handler.type))


def refuse_slip(error: BaseException | None) -> None:
    if not isinstance(error, SLIPS):
        return
    stack = [one for one in traceback.walk_tb(error.__traceback__)
             if owner_of(one[0].f_code.co_filename) != "runtime"]
    if not stack or is_in_adapter(stack[0][0]) or is_raised_on_purpose(error):
        return
    # The adapter's own class may also lack a method that the code calls.
    if is_in_adapter(stack[-1][0]) or type(getattr(error, "obj", None)).__module__ == "__main__":
        refuse(f"the adapter fails at {lines_in(stack[-1:])[0]}: {type(error).__name__}: {error}, "
               "which your code catches", "mend the adapter")


class Watcher:
    def __init__(self, ran: dict[int, None]) -> None:
        self.ran = ran

    def __setitem__(self, mark: int, _: None) -> None:
        self.ran[mark] = None
        refuse_slip(sys.exc_info()[1])
