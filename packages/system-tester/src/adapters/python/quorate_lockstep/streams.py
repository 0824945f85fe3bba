"""Replaces the standard streams, also where `open` and `os` reach them by descriptor."""

from __future__ import annotations

import builtins
import codecs
import errno
import io
import os
import sys
from typing import Any, Callable, Iterator

from . import link, scheduler

_DESCRIPTORS = {0: 0, 1: 1, 2: 2, "/dev/stdin": 0, "/dev/stdout": 1, "/dev/stderr": 2}


class Input(io.IOBase):
    """Standard input. Python's own readers hold a real lock while they wait, which would stop all threads."""

    encoding = "utf-8"
    name = "<stdin>"

    def __init__(self, is_text: bool) -> None:
        self._is_text = is_text
        if is_text:
            self.buffer = Input(False)
        else:
            self.raw = self

    def readline(self, size: int = -1) -> Any:
        _wait_for_input()
        length = link.unread.find(b"\n") + 1
        return self._take(length if size < 0 else min(size, length))

    def read(self, size: int = -1) -> Any:
        # The input never ends, so a read of all of it never returns.
        _wait_for_input(lambda: 0 <= size <= len(link.unread))
        return self._take(size)

    def read1(self, size: int = -1) -> Any:
        _wait_for_input()
        return self._take(len(link.unread) if size < 0 else size)

    def __iter__(self) -> Iterator[Any]:
        return self

    __next__ = readline

    def readable(self) -> bool:
        return True

    def fileno(self) -> int:
        return 0

    def reconfigure(self, **_: object) -> None:
        """The harness always sends whole lines in UTF-8."""

    def _take(self, length: int) -> Any:
        # A character must not be split, since each piece is decoded by itself.
        while self._is_text and length < len(link.unread) and link.unread[length] & 0xC0 == 0x80:
            length += 1
        data = link.unread[:length]
        del link.unread[:length]
        scheduler.reset_polling()
        return data.decode() if self._is_text else bytes(data)


class Output(io.RawIOBase):
    """The bottom of an output stream. Python's own layers buffer above it, as they do on a real pipe."""

    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor
        self._write = link.write_stdout if descriptor == 1 else link.write_stderr
        # The start of a character whose rest has not been written yet.
        self._unfinished = b""
        self.name = "<stdout>" if descriptor == 1 else "<stderr>"

    def write(self, data: Any) -> int:
        pending = self._unfinished + data
        text, length = codecs.utf_8_decode(pending, "replace", False)
        self._unfinished = pending[length:]
        self._write(text)
        return len(data)

    def writable(self) -> bool:
        return True

    def fileno(self) -> int:
        return self._descriptor


def install() -> None:
    is_unbuffered = sys.stdout.write_through
    sys.stdin = sys.__stdin__ = Input(is_text=True)
    sys.stdout = sys.__stdout__ = _open_standard(1, "w", 0 if is_unbuffered else -1)
    sys.stderr = sys.__stderr__ = _open_standard(2, "w", 0 if is_unbuffered else 1)

    real_open, real_read, real_write = open, os.read, os.write
    stdin, outputs = sys.stdin.buffer, {1: Output(1), 2: Output(2)}

    def open_file(file: Any, mode: str = "r", buffering: int = -1, *args: Any, **options: Any) -> Any:
        if isinstance(file, (int, str)) and file in _DESCRIPTORS:
            return _open_standard(_DESCRIPTORS[file], mode, buffering)
        return real_open(file, mode, buffering, *args, **options)

    def read(descriptor: int, size: int) -> bytes:
        if descriptor != 0:
            return real_read(descriptor, size)
        if not link.unread and not os.get_blocking(0):
            scheduler.poll_input()
            raise BlockingIOError(errno.EAGAIN, os.strerror(errno.EAGAIN))
        return stdin.read1(size)

    def write(descriptor: int, data: bytes) -> int:
        return outputs[descriptor].write(data) if descriptor in outputs else real_write(descriptor, data)

    builtins.open = io.open = open_file
    os.read, os.write = read, write


def _open_standard(descriptor: int, mode: str, buffering: int) -> Any:
    if descriptor == 0:
        return Input(is_text="b" not in mode)
    binary = Output(descriptor) if buffering == 0 else io.BufferedWriter(Output(descriptor))
    if "b" in mode:
        return binary
    return io.TextIOWrapper(
        binary, "utf-8", "backslashreplace", line_buffering=buffering == 1, write_through=buffering == 0
    )


def _wait_for_input(is_enough: Callable[[], object] = link.unread.__len__) -> None:
    if not link.unread and not os.get_blocking(0):
        link.escape("read a non-blocking standard input through a file object")
    scheduler.wait_until(is_enough, scheduler.input_waiters, None)
