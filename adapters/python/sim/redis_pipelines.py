"""The stand-ins for redis-py's pipelines. A transaction is one call, and so is each WATCH.

The real classes talk to their connection, in ways that differ between versions.
"""
import asyncio
import contextlib
from collections.abc import Generator, Sequence
from typing import Any

import redis
import redis.asyncio
from redis.commands.core import AsyncCoreCommands, CoreCommands

from wire import Json

from . import store, tokens
from .gaps import stands_in_for
from .places import refuse
from .redis import answer_locally, body_of, failure_of, result_of, timeout_of
from .scheduler import Scheduler
from .store import Calls

ADVICE = "the fake has watch, unwatch, multi, execute and reset"
# It yields the body of each call, and gets the reply's value. So threads and tasks share the logic.
Dialogue = Generator[Json, Any, Any]


def owner_name() -> str:
    task = asyncio._get_running_loop() and asyncio.current_task()
    return f"t{Scheduler.current.number}" + (f".{hash(task)}" if task else "")


class Transaction:
    def __init__(self, client: Any, is_atomic: bool) -> None:
        self._client, self._is_atomic = client, is_atomic
        self._watch = ""  # its name; see redis_watches.py
        self.command_stack: list[tuple[Sequence[Any], Json]] = []
        self.explicit_transaction = False

    def __len__(self) -> int:
        return len(self.command_stack)

    def __bool__(self) -> bool:
        return True

    @property
    def watching(self) -> bool:
        return bool(self._watch)

    @property
    def connection_pool(self) -> Any:
        return self._client.connection_pool

    def get_encoder(self) -> Any:
        return self._client.get_encoder()

    def multi(self) -> None:
        if self.explicit_transaction:
            raise redis.RedisError("Cannot issue nested calls to MULTI")
        if self.command_stack:
            raise redis.RedisError("Commands without an initial WATCH have already been issued")
        self.explicit_transaction = True

    def execute_command(self, *arguments: Any, **options: Any) -> Any:
        if self._watch and not self.explicit_transaction:
            return self._run(self._command(arguments, options))
        self.command_stack.append((arguments, options))
        return self

    def watch(self, *names: Any) -> Any:
        if self.explicit_transaction:
            raise redis.RedisError("Cannot issue a WATCH after a MULTI")
        return self._run(self._watch_keys(names))

    def unwatch(self) -> Any:
        return self._run(self._unwatch())

    def execute(self, raise_on_error: bool = True) -> Any:
        return self._run(self._execute(raise_on_error))

    def reset(self) -> Any:
        return self._run(self._reset())

    def _run(self, dialogue: Dialogue) -> Any:
        raise NotImplementedError

    def _ask(self, body: Json) -> Dialogue:
        try:
            return (yield body)
        except OSError as error:
            was_watching = self.watching
            self._clear()
            # So a WatchError does not prove that the transaction had no effect.
            raise (redis.WatchError("A ConnectionError occurred while watching one or more keys")
                   if was_watching else failure_of(error)) from None

    def _command(self, arguments: Sequence[Any], options: Json) -> Dialogue:
        if "EMPTY_RESPONSE" in options:
            return options["EMPTY_RESPONSE"]
        body = body_of(self._client, arguments)
        value = answer_locally(body) if body["type"] == "SCRIPT" else (yield from self._ask(body))
        return result_of(self._client, arguments[0], value, options)

    def _watch_keys(self, names: Sequence[Any]) -> Dialogue:
        if not names:
            raise redis.ResponseError("wrong number of arguments for 'watch' command")
        name = self._watch or f"{owner_name()} {tokens.new_bytes(4).hex()}"
        keys = body_of(self._client, ("EXISTS", *names))["args"]
        yield from self._ask({"type": "WATCH", "args": keys, "watch": name,
                              **({"extends": True} if self._watch else {})})
        if not self._watch:
            self._watch = name
            Calls.kept[self._owner()] = name
        return True

    def _owner(self) -> str:
        return "watch of " + self._watch.partition(" ")[0]

    def _unwatch(self) -> Dialogue:
        if self._watch and self.explicit_transaction:
            refuse("UNWATCH follows MULTI, where it does nothing", "use reset")
        if self._watch:
            yield from self._ask({"type": "UNWATCH", "args": [], "watch": self._watch})
            self._end_watch()
        return True

    def _reset(self) -> Dialogue:
        self.command_stack, self.explicit_transaction = [], False
        if self._watch and not Scheduler.is_dropping:
            try:
                yield {"type": "UNWATCH", "args": [], "watch": self._watch}
            except TimeoutError as error:
                raise failure_of(error) from None
            except OSError:
                pass  # as in redis-py: the watch has ended with its connection
            finally:
                self._end_watch()

    def _end_watch(self) -> None:
        if Calls.kept.get(self._owner()) == self._watch:
            del Calls.kept[self._owner()]
        self._watch = ""

    def _clear(self) -> None:
        self.command_stack, self.explicit_transaction = [], False
        self._end_watch()

    def _body_of_exec(self) -> Json:
        if not (self._is_atomic or self.explicit_transaction):
            refuse("a pipeline runs without a transaction", "call multi, or send single commands")
        if self._watch and Calls.kept.get(self._owner()) != self._watch:
            refuse("one thread or task has two pipelines that watch", "watch all keys with one")
        commands = [body_of(self._client, arguments) for arguments, _ in self.command_stack]
        return {"type": "EXEC", "commands": commands,
                **({"watch": self._watch} if self._watch else {})}

    def _execute(self, raises: bool) -> Dialogue:
        stack = self.command_stack
        if not stack and not self._watch:
            return []
        values = yield from self._ask(self._body_of_exec())
        self._clear()
        if values is None:
            raise redis.WatchError("Watched variable changed.")
        results = []
        for number, ((arguments, options), value) in enumerate(zip(stack, values), 1):
            try:
                results.append(result_of(self._client, arguments[0], value, options))
            except redis.ResponseError as error:
                if raises:
                    raise type(error)(f"Command # {number} ({' '.join(map(str, arguments))}) of "
                                      f"pipeline caused error: {error}") from None
                results.append(error)
        return results


def next_call(dialogue: Dialogue, reply: Any) -> Json:
    return dialogue.throw(reply) if isinstance(reply, OSError) else dialogue.send(reply)


@stands_in_for(redis.client.Pipeline, ADVICE)
class Pipeline(Transaction, CoreCommands):  # type: ignore[misc]  # redis has no annotations
    def _run(self, dialogue: Dialogue) -> Any:
        reply = None
        with contextlib.closing(dialogue):
            while True:
                try:
                    body = next_call(dialogue, reply)
                except StopIteration as end:
                    return end.value
                try:
                    reply = store.call(body, timeout_of(self._client))["value"]
                except OSError as error:
                    reply = error

    def __enter__(self) -> "Pipeline":
        return self

    def __exit__(self, *_: object) -> None:
        self.reset()

    close = Transaction.reset


@stands_in_for(redis.asyncio.client.Pipeline, ADVICE)
class AsyncPipeline(Transaction, AsyncCoreCommands):  # type: ignore[misc]
    async def _run(self, dialogue: Dialogue) -> Any:
        reply = None
        with contextlib.closing(dialogue):
            while True:
                try:
                    body = next_call(dialogue, reply)
                except StopIteration as end:
                    return end.value
                try:
                    reply = (await store.acall(body, timeout_of(self._client)))["value"]
                except OSError as error:
                    reply = error

    async def __aenter__(self) -> "AsyncPipeline":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.reset()

    def __await__(self) -> Any:
        return self.__aenter__().__await__()

    aclose = Transaction.reset


def pipeline(client: Any, transaction: bool = True, shard_hint: object = None) -> Transaction:
    kind = AsyncPipeline if isinstance(client, redis.asyncio.Redis) else Pipeline
    return kind(client, transaction)
