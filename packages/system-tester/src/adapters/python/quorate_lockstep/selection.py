"""Puts `select`, `selectors` and asyncio's event loop on the scheduler."""

from __future__ import annotations

import select
import selectors
from typing import Any, Iterable

from . import link, scheduler, threads


class Selector(selectors._BaseSelectorImpl):
    """Only standard input ever becomes readable, and only the other two streams are writable."""

    def __init__(self) -> None:
        super().__init__()
        # The socket by which other threads wake asyncio's loop. `interrupt` replaces it.
        self.wakeup_descriptor: int | None = None
        self._is_interrupted = False
        self._selecting: scheduler.ScheduledThread | None = None

    def register(self, fileobj: Any, events: int, data: Any = None) -> selectors.SelectorKey:
        if fileobj != self.wakeup_descriptor:
            _descriptor_of(fileobj)
        return super().register(fileobj, events, data)

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        if timeout is None or timeout > 0:
            self._selecting = scheduler.current
            scheduler.wait_until(
                lambda: self._is_interrupted or self._ready(), scheduler.input_waiters, timeout
            )
        elif self.wakeup_descriptor is None:
            scheduler.poll_input()
        else:
            # asyncio does this between any two callbacks, so it is weak evidence of polling.
            scheduler.poll()
        self._selecting, self._is_interrupted = None, False
        return self._ready()

    def interrupt(self) -> None:
        self._is_interrupted = True
        if self._selecting is not None:
            scheduler.wake(self._selecting)

    def _ready(self) -> list[tuple[selectors.SelectorKey, int]]:
        ready = []
        for key in self._fd_to_key.values():
            if key.fd == 0 and link.unread:
                ready.append((key, selectors.EVENT_READ))
            elif key.fd in (1, 2) and key.events & selectors.EVENT_WRITE:
                ready.append((key, selectors.EVENT_WRITE))
        return ready


class Poll:
    """What `select.poll` returns."""

    def __init__(self) -> None:
        self._masks: dict[int, int] = {}

    def register(self, file: Any, mask: int = select.POLLIN | select.POLLOUT) -> None:
        self._masks[_descriptor_of(file)] = mask

    modify = register

    def unregister(self, file: Any) -> None:
        del self._masks[_descriptor_of(file)]

    def poll(self, timeout_ms: float | None = None) -> list[tuple[int, int]]:
        readers = [each for each, mask in self._masks.items() if mask & select.POLLIN]
        writers = [each for each, mask in self._masks.items() if mask & select.POLLOUT]
        seconds = None if timeout_ms is None or timeout_ms < 0 else timeout_ms / 1000
        readable, writable, _ = _select(readers, writers, [], seconds)
        return [(each, select.POLLIN) for each in readable] + [(each, select.POLLOUT) for each in writable]


def install() -> None:
    select.select, select.poll = _select, Poll
    for name in ("Default", "Select", "Poll", "Epoll", "Kqueue"):
        if hasattr(selectors, f"{name}Selector"):
            setattr(selectors, f"{name}Selector", Selector)

    import asyncio
    import concurrent.futures

    loop_class = asyncio.selector_events.BaseSelectorEventLoop
    add_reader = loop_class._add_reader

    def add_reader_noting_wakeup(self: Any, descriptor: int, *args: Any) -> Any:
        if descriptor == self._ssock.fileno():
            self._selector.wakeup_descriptor = descriptor
        return add_reader(self, descriptor, *args)

    loop_class._add_reader = add_reader_noting_wakeup
    loop_class._write_to_self = lambda self: self._selector and self._selector.interrupt()

    # `wait` and `as_completed` keep tasks and futures in sets.
    class Task(asyncio.Task):
        __hash__ = threads.ordinal_hash

    asyncio.tasks.Task = Task
    concurrent.futures.Future.__hash__ = threads.ordinal_hash


def _select(
    readers: Iterable[Any], writers: Iterable[Any], _: Iterable[Any], timeout: float | None = None
) -> tuple[list[Any], list[Any], list[Any]]:
    inputs = [each for each in readers if _descriptor_of(each) == 0]
    outputs = [each for each in writers if _descriptor_of(each) != 0]
    if outputs or timeout == 0:
        scheduler.poll_input()
    else:
        scheduler.wait_until(lambda: inputs and link.unread, scheduler.input_waiters, timeout)
    return inputs if link.unread else [], outputs, []


def _descriptor_of(file: Any) -> int:
    descriptor = file if isinstance(file, int) else file.fileno()
    if descriptor > 2:
        link.escape("waited for a socket or a pipe")
    return descriptor
