"""Puts `threading` on the scheduler. Its conditions, events and queues are built on its locks."""

from __future__ import annotations

import _thread
import itertools
import queue
import threading
from typing import Any, Callable

from . import scheduler

# The ids that the operating system gave to the threads of the scheduler.
native_ids: set[int] = set()

_hashes = itertools.count(1)


class Lock:
    def __init__(self) -> None:
        self._is_locked = False
        self._waiters: list[scheduler.ScheduledThread] = []

    def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
        scheduler.poll()
        if self._is_locked:
            if not blocking:
                return False
            seconds = None if timeout < 0 else timeout
            if not scheduler.wait_until(lambda: not self._is_locked, self._waiters, seconds):
                return False
        self._is_locked = True
        return True

    def release(self) -> None:
        if not self._is_locked:
            raise RuntimeError("release unlocked lock")
        self._is_locked = False
        if self._waiters:
            scheduler.wake(self._waiters[0])

    def locked(self) -> bool:
        return self._is_locked

    __enter__ = acquire

    def __exit__(self, *_: object) -> None:
        self.release()

    def _at_fork_reinit(self) -> None:
        self._is_locked = False


def ordinal_hash(self: Any) -> int:
    """Replaces a hash by address, so that a set of such objects has the same order in every run."""
    try:
        return self._ordinal_hash
    except AttributeError:
        self._ordinal_hash = next(_hashes)
        return self._ordinal_hash


def install() -> None:
    """Must run before any module creates a lock."""
    threading.Lock = threading._allocate_lock = _thread.allocate_lock = Lock
    threading._CRLock = None
    threading.Thread.start = _start
    threading.Thread.join = _join
    threading.Thread.is_alive = _is_alive
    threading.Thread.__hash__ = ordinal_hash
    _thread.start_new_thread = _start_new_thread
    threading.main_thread()._finished = threading.Event()

    is_set = threading.Event.is_set

    def polling_is_set(self: threading.Event) -> bool:
        scheduler.poll()
        return is_set(self)

    threading.Event.is_set = polling_is_set
    queue.SimpleQueue = queue._PySimpleQueue


def join_all() -> None:
    """Waits for the threads that are no daemons, as Python does before it exits."""
    threading._SHUTTING_DOWN = True
    for callback in reversed(threading._threading_atexits):
        callback()
    threading.main_thread()._finished.set()
    while running := [each for each in threading.enumerate() if not each.daemon and each.is_alive()]:
        running[0].join()


def _start(self: Any) -> None:
    if self._started.is_set():
        raise RuntimeError("threads can only be started once")
    self._finished = threading.Event()
    self._started.set()
    threading._limbo[self] = self

    def body() -> None:
        self._ident = threading.get_ident()
        self._native_id = threading.get_native_id()
        native_ids.add(self._native_id)
        threading._active[self._ident] = threading._limbo.pop(self)
        try:
            self.run()
        except BaseException:
            self._invoke_excepthook(self)
        finally:
            self._finished.set()
            del threading._active[self._ident]

    scheduler.spawn(body)


def _join(self: Any, timeout: float | None = None) -> None:
    if not self._started.is_set():
        raise RuntimeError("cannot join thread before it is started")
    if self is threading.current_thread():
        raise RuntimeError("cannot join current thread")
    self._finished.wait(timeout)


def _is_alive(self: Any) -> bool:
    return self._started.is_set() and not self._finished.is_set()


def _start_new_thread(function: Callable[..., object], args: tuple, kwargs: dict | None = None) -> int:
    thread = threading.Thread(target=function, args=args, kwargs=kwargs, daemon=True)
    thread.start()
    return hash(thread)
