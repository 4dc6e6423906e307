"""Keeps logging, loguru and structlog out of the state, and away from files and threads.

Their lines go where `print` goes: into a trace, and in a search nowhere.
"""
import functools
import importlib.machinery
import io
import logging
import logging.handlers
import sys
from collections.abc import Callable
from typing import Any

from .chance import Chance
from .scheduler import Scheduler
from .state import make_opaque
from .tokens import Tokens


class Output(io.TextIOBase):
    """Follows sys.stdout, which the server switches from step to step."""

    def write(self, text: str) -> int:
        return sys.stdout.write(text)


def nothing(*_: object, **__: object) -> None:
    pass


def tame_logging() -> None:
    real_add = logging.Logger.addHandler

    def add_handler(logger: logging.Logger, hdlr: logging.Handler) -> None:
        if Chance.is_importing and Tokens.node:
            return  # the first import has added its like
        if not Chance.is_importing and hdlr not in logger.handlers:  # each start would add one
            Scheduler.cleanups.append(functools.partial(logger.removeHandler, hdlr))
        real_add(logger, hdlr)

    def emit(handler: logging.Handler, record: logging.LogRecord) -> None:
        try:
            print(handler.format(record))
        except Exception:
            handler.handleError(record)

    handlers = logging.handlers
    setattr(logging.Logger, "addHandler", add_handler)
    setattr(logging.FileHandler, "_open", lambda _: Output())
    setattr(handlers.WatchedFileHandler, "_statstream", nothing)
    for kind in (handlers.BaseRotatingHandler, handlers.WatchedFileHandler, handlers.QueueHandler):
        setattr(kind, "emit", emit)
    for name in ("start", "stop"):
        setattr(handlers.QueueListener, name, nothing)


def tame_loguru(loguru: Any) -> None:
    """One sink takes the place of all. So a message is still formatted, which may raise."""
    logger, kind = loguru.logger, type(loguru.logger)
    real_level = kind.level

    def level(self: Any, name: str, *args: Any, **options: Any) -> Any:
        try:
            return real_level(self, name)  # an earlier start may have added it
        except ValueError:
            return real_level(self, name, *args, **options)

    logger.remove()
    logger.add(Output(), format="{level} {message}", colorize=False, backtrace=False,
               diagnose=False)
    kind.add, kind.remove, kind.level = lambda *_, **__: 1, nothing, level
    make_opaque(kind)


def tame_structlog(structlog: Any) -> None:
    names = ("BoundLoggerBase", "PrintLogger", "WriteLogger", "BytesLogger")
    make_opaque(type(structlog.get_logger()),
                *(getattr(structlog, name) for name in names if hasattr(structlog, name)))


# These take long to import, so each waits until the code asks for it.
LIBRARIES: dict[str, Callable[[Any], None]] = {}


def when_imported(name: str, change: Callable[[Any], None]) -> None:
    LIBRARIES[name] = change
    if name in sys.modules:
        change(sys.modules[name])


def install() -> None:
    loader: Any = importlib.machinery.SourceFileLoader
    real = loader.exec_module

    def exec_module(self: Any, module: Any) -> None:
        real(self, module)
        LIBRARIES.get(module.__name__, nothing)(module)

    loader.exec_module = exec_module
    tame_logging()
    when_imported("loguru", tame_loguru)
    when_imported("structlog", tame_structlog)
