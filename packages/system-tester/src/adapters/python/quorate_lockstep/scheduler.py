"""Runs one thread at a time, until it waits. The seed picks the next one; if all wait, the step ends."""

from __future__ import annotations

import itertools
import math
from _thread import allocate_lock, start_new_thread
from heapq import heappop, heappush
from random import Random
from typing import Callable

from . import link

# These are the figures of polling-cost.ts, which explains them.
POLLS_PER_CHARGE = 1000
MIN_CHARGE_MICROS = 1000
MAX_CHARGE_MICROS = 10000
# Asking for input without waiting counts as this many readings of the clock.
POLLS_PER_INPUT_POLL = 50
# A sleep this short, in a loop that polls, only spares the processor.
MAX_POLLING_SLEEP_MICROS = 2000


class ScheduledThread:
    def __init__(self, body: Callable[[], None] | None) -> None:
        # The thread blocks on this real lock until it is its turn.
        self.turn = allocate_lock()
        self.turn.acquire()
        # Its code, until its first turn creates the real thread.
        self.body = body
        self.is_waiting = False
        self.timer_id: int | None = None
        self.polls = 0
        self.polling_micros = 0
        # What it has done since it last slept.
        self.has_polled_input = self.has_read_clock = False


current = ScheduledThread(None)
input_waiters: list[ScheduledThread] = []
order = Random(0)

_runnable: list[ScheduledThread] = []
_timers: list[tuple[int, int, ScheduledThread]] = []
_timer_ids = itertools.count()
_is_switching = False


def spawn(body: Callable[[], None]) -> None:
    _runnable.append(ScheduledThread(body))


def wake(thread: ScheduledThread) -> None:
    if thread.is_waiting:
        thread.is_waiting = False
        thread.timer_id = None
        _runnable.append(thread)


def wait_until(
    is_ready: Callable[[], object], waiters: list[ScheduledThread], timeout_seconds: float | None
) -> bool:
    """Waits among `waiters`, which whoever changes the condition must wake. Returns False after a timeout."""
    if timeout_seconds is None or timeout_seconds == math.inf:
        deadline = None
    else:
        deadline = link.monotonic_micros + math.ceil(timeout_seconds * 1e6)
    while not is_ready():
        if deadline is not None and deadline <= link.monotonic_micros:
            return False
        reset_polling()
        _block(waiters, deadline)
    return True


def poll(count: int = 1) -> None:
    """Charges virtual time for busy polling, which would never end while the clock stands still."""
    thread = current
    thread.polls += count
    # A finalizer can read the clock in the middle of a switch.
    if thread.polls < POLLS_PER_CHARGE or _is_switching:
        return
    thread.polls = 0
    micros = min(max(thread.polling_micros // 10, MIN_CHARGE_MICROS), MAX_CHARGE_MICROS)
    thread.polling_micros += micros
    _block(input_waiters, link.monotonic_micros + micros)


def sleep(micros: int) -> None:
    """A loop that polls its input and the clock sleeps longer while it is idle, until a line arrives.

    Otherwise each millisecond would be a step. A loop that does not read the clock may count its sleeps.
    """
    thread, start = current, link.monotonic_micros
    is_polling = thread.has_polled_input and thread.has_read_clock and micros <= MAX_POLLING_SLEEP_MICROS
    thread.has_polled_input = thread.has_read_clock = False
    idle_micros = thread.polling_micros
    reset_polling()
    if is_polling and not link.unread:
        _block(input_waiters, start + max(micros, min(idle_micros // 10, MAX_CHARGE_MICROS)))
        thread.polling_micros = idle_micros + link.monotonic_micros - start
    if link.monotonic_micros < start + micros:
        _block([], start + micros)


def poll_input() -> None:
    current.has_polled_input = True
    poll(POLLS_PER_INPUT_POLL)


def poll_clock() -> None:
    current.has_read_clock = True
    poll()


def reset_polling() -> None:
    current.polls = current.polling_micros = 0


def _block(waiters: list[ScheduledThread], deadline: int | None) -> None:
    thread = current
    thread.is_waiting = True
    waiters.append(thread)
    if deadline is not None:
        thread.timer_id = next(_timer_ids)
        heappush(_timers, (deadline, thread.timer_id, thread))
    following = _choose()
    if following is not thread:
        _resume(following)
        thread.turn.acquire()
    waiters.remove(thread)


def _choose() -> ScheduledThread:
    global _is_switching
    _is_switching = True
    while not _runnable:
        _next_step()
    _is_switching = False
    return _runnable.pop(int(order.random() * len(_runnable)))


def _next_step() -> None:
    while _timers and _timers[0][1] != _timers[0][2].timer_id:
        heappop(_timers)
    link.end_step(_timers[0][0] if _timers else None)
    link.begin_step()
    while _timers and _timers[0][0] <= link.monotonic_micros:
        _, timer_id, thread = heappop(_timers)
        if timer_id == thread.timer_id:
            wake(thread)
    if link.unread:
        for thread in input_waiters:
            wake(thread)


def _resume(thread: ScheduledThread) -> None:
    global current
    current = thread
    if thread.body is None:
        thread.turn.release()
    else:
        start_new_thread(_run_current, ())


def _run_current() -> None:
    body, current.body = current.body, None
    try:
        body()
    finally:
        # Finalizers must run now, and not beside the next thread.
        del body
        _resume(_choose())
