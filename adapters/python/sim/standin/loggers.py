"""Keeps logging, loguru and structlog out of the state, and away from files and threads.

A trace shows their output, as it does for `print`. A search discards it.
"""
import functools
import io
import logging
import logging.handlers
import sys
from typing import Any

from ..base import patching
from ..sched.scheduler import Scheduler
from ..state.registry import make_opaque
from .chance.sources import Draws
from .chance.tokens import Tokens


class Output(io.TextIOBase):
    """Follows sys.stdout, which the server switches from step to step."""

    def write(self, text: str) -> int:
        return sys.stdout.write(text)


def nothing(*_: object, **__: object) -> None:
    pass


def patch_logging() -> None:
    real_add, real_handle = logging.Logger.addHandler, logging.Handler.handle

    def add_handler(logger: logging.Logger, hdlr: logging.Handler) -> None:
        if Draws.is_importing and Tokens.node:
            return  # The first import has added the same handler.
        # Without this cleanup, each start would add one more handler.
        if not Draws.is_importing and hdlr not in logger.handlers:
            Scheduler.cleanups.append(functools.partial(logger.removeHandler, hdlr))
        real_add(logger, hdlr)

    def emit(handler: logging.Handler, record: logging.LogRecord) -> None:
        try:
            print(handler.format(record))
        except Exception:
            handler.handleError(record)

    def handle(handler: logging.Handler, record: logging.LogRecord) -> Any:
        """Only traces log, so a handler that wakes a thread would make them differ from runs."""
        if type(handler).emit is logging.StreamHandler.emit:
            return real_handle(handler, record)
        if passes := handler.filter(record):
            emit(handler, record)
        return passes

    handlers = logging.handlers
    patching.replace(logging.Handler, "handle", handle)
    patching.replace(logging.Logger, "addHandler", add_handler)
    patching.replace(logging.FileHandler, "_open", lambda _: Output())
    patching.replace(handlers.WatchedFileHandler, "_statstream", nothing)
    for kind in (handlers.BaseRotatingHandler, handlers.WatchedFileHandler, handlers.QueueHandler):
        patching.replace(kind, "emit", emit)
    for name in ("start", "stop"):
        patching.replace(handlers.QueueListener, name, nothing)


def patch_loguru(loguru: Any) -> None:
    """Replaces all sinks by one. Messages are still formatted, since that may raise an error."""
    logger, kind = loguru.logger, type(loguru.logger)
    real_level = patching.original(kind, "level")

    def level(self: Any, name: str, *args: Any, **options: Any) -> Any:
        try:
            return real_level(self, name)  # An earlier start may have added the level.
        except ValueError:
            return real_level(self, name, *args, **options)

    logger.remove()
    logger.add(Output(), format="{level} {message}", colorize=False, backtrace=False,
               diagnose=False)
    for name, stand_in in ("add", lambda *_, **__: 1), ("remove", nothing), ("level", level):
        patching.replace(kind, name, stand_in)
    make_opaque(kind)


def patch_structlog(structlog: Any) -> None:
    """Keeps loggers out of the state. It replaces nothing, so a missing class is not an error."""
    names = ("BoundLoggerBase", "PrintLogger", "WriteLogger", "BytesLogger")
    make_opaque(type(structlog.get_logger()),
                *(getattr(structlog, name) for name in names if hasattr(structlog, name)))


def install() -> None:
    patch_logging()
    patching.when_imported("loguru", patch_loguru)
    patching.when_imported("structlog", patch_structlog)
