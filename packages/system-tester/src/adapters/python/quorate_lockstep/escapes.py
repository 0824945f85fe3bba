"""Stops the program before it does something that virtual time cannot follow."""

from __future__ import annotations

import _posixsubprocess
import os
import select
import signal
import sys
from os import getpid
from typing import Any, NoReturn

from . import link, threads

_AUDITED = {
    **dict.fromkeys(("socket.bind", "socket.connect", "socket.sendto"), "opened a socket"),
    **dict.fromkeys(
        ("os.exec", "os.fork", "os.forkpty", "os.posix_spawn", "os.system", "subprocess.Popen"),
        "started a child process",
    ),
    **dict.fromkeys(("os.kill", "os.killpg"), "sent a signal"),
}
# These wait for input in native code.
_EVENT_LOOPS = ("eventlet", "gevent", "trio", "uvloop")
_THREADS_FOLDER = "/proc/self/task"
_STEPS_PER_THREAD_CHECK = 64


def install() -> None:
    _forbid("started a child process", _posixsubprocess, "fork_exec")
    _forbid("set a timer that sends a signal", signal, "alarm", "setitimer")
    _forbid("waited for a signal", signal, "pause", "sigwait")
    _forbid("used epoll or kqueue", select, "epoll", "kqueue")
    sys.addaudithook(_audit)
    if os.path.isdir(_THREADS_FOLDER):
        _watch_native_threads()


def _forbid(action: str, module: Any, *names: str) -> None:
    def report(*_: object, **__: object) -> NoReturn:
        link.escape(action)

    for name in names:
        if hasattr(module, name):
            setattr(module, name, report)


def _audit(event: str, args: tuple) -> None:
    if event in _AUDITED:
        link.escape(_AUDITED[event])
    elif event == "import" and args[0] in _EVENT_LOOPS:
        # A program often tries such an import, and goes on without the module.
        from importlib.util import find_spec

        if find_spec(args[0]) is not None:
            link.escape(f"imported {args[0]}, which has an event loop of its own")


def _watch_native_threads() -> None:
    """An extension module starts its threads unseen, so this asks the operating system now and then."""
    threads.native_ids.add(getpid())
    end_step = link.end_step
    steps = 0

    def check_and_end_step(wake_micros: int | None) -> None:
        nonlocal steps
        if steps % _STEPS_PER_THREAD_CHECK == 0:
            if not threads.native_ids.issuperset(map(int, os.listdir(_THREADS_FOLDER))):
                link.escape("started a native thread")
        steps += 1
        end_step(wake_micros)

    link.end_step = check_and_end_step
