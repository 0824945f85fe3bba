"""Replaces the clocks of `time` and `datetime`, and `time.sleep`."""

from __future__ import annotations

import datetime
import math
import queue
import threading
import time
from typing import Any, Callable

from . import link, scheduler

# `sleep(0)` counts as this many readings of the clock.
POLLS_PER_YIELD = 50


def install() -> None:
    """Must run before any module imports these functions by name."""
    _replace("time", _wall_micros)
    for name in ("monotonic", "perf_counter", "process_time", "thread_time"):
        _replace(name, _monotonic_micros)
    _replace("clock_gettime", _clock_micros)
    threading._time = queue.time = time.monotonic
    time.sleep = _sleep

    for name in ("gmtime", "localtime", "ctime"):
        setattr(time, name, _defaulting_to_now(getattr(time, name)))
    strftime, asctime = time.strftime, time.asctime
    time.strftime = lambda pattern, moment=None: strftime(pattern, moment or time.localtime())
    time.asctime = lambda moment=None: asctime(moment or time.localtime())
    _replace_datetime()


def _wall_micros() -> int:
    scheduler.poll_clock()
    return link.wall_micros


def _monotonic_micros() -> int:
    scheduler.poll_clock()
    return link.monotonic_micros


def _clock_micros(clock: int) -> int:
    return _wall_micros() if clock == time.CLOCK_REALTIME else _monotonic_micros()


def _replace(name: str, micros: Callable[..., int]) -> None:
    setattr(time, name, _unbound(lambda *clock: micros(*clock) / 1e6))
    setattr(time, f"{name}_ns", _unbound(lambda *clock: micros(*clock) * 1000))


def _defaulting_to_now(convert: Callable[[float], Any]) -> Callable[..., Any]:
    return _unbound(lambda seconds=None: convert(time.time() if seconds is None else seconds))


def _unbound(function: Callable[..., Any]) -> Callable[..., Any]:
    """Like a built-in function, the result does not become a method in a class, as in `logging.Formatter`."""
    return function.__call__


def _sleep(seconds: float) -> None:
    if seconds < 0:
        raise ValueError("sleep length must be non-negative")
    if seconds == 0:
        scheduler.poll(POLLS_PER_YIELD)
    else:
        scheduler.sleep(math.ceil(seconds * 1e6))


def _replace_datetime() -> None:
    real = datetime.datetime

    class AcceptsReal(type):
        def __instancecheck__(cls, value: object) -> bool:
            return isinstance(value, real) if cls is Datetime else super().__instancecheck__(value)

    class Datetime(real, metaclass=AcceptsReal):
        @classmethod
        def now(cls, tz: datetime.tzinfo | None = None) -> Datetime:
            return cls.fromtimestamp(time.time(), tz)

        @classmethod
        def utcnow(cls) -> Datetime:
            return cls.now(datetime.timezone.utc).replace(tzinfo=None)

    Datetime.__name__ = Datetime.__qualname__ = Datetime.__module__ = "datetime"
    datetime.datetime = Datetime
