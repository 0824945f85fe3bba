"""The node's end of its connection to the harness. wire-format.ts defines what they send."""

from __future__ import annotations

import json
import socket
from base64 import b64encode
from io import BufferedReader, FileIO
from os import _exit, getpid
from typing import Callable, NoReturn

MAX_HELD_BYTES = 65536
MIN_OPERATION_BYTES = 64
RECORD_SEPARATOR = "\x1e"

monotonic_micros = 0
wall_micros = 0
# Input that has arrived and that the program has not read.
unread = bytearray()
# Reports the file operations that must come before a line of output, or before the end of a step.
before_output: Callable[[], None] | None = None

_held_stdout: list[str] = []
_held_operations: list[dict[str, object]] = []
_held_bytes = 0
# The lines of standard output in this step.
_lines = 0
_encode = json.JSONEncoder(check_circular=False).encode


def connect(path: str, node_id: int) -> None:
    global _socket, _steps
    _socket = socket.socket(socket.AF_UNIX)
    _socket.connect(path)
    # Unlike the socket's own file object, this one is all native code.
    _steps = BufferedReader(FileIO(_socket.fileno(), closefd=False))
    _send_line(f"{node_id} {getpid()}")


def begin_step() -> None:
    global monotonic_micros, wall_micros, _lines
    _lines = 0
    text = _steps.readline()
    if not text:
        _exit(0)
    fields = text.split(b" ", 2)
    monotonic_micros, wall_micros = int(fields[0]), int(fields[1])
    if len(fields) > 2:
        unread.extend(fields[2])


def end_step(wake_micros: int | None) -> None:
    global _held_bytes
    if before_output:
        before_output()
    stdout = "".join(_held_stdout)
    if _held_operations or RECORD_SEPARATOR in stdout:
        _report({"endsStep": True} if wake_micros is None else {"endsStep": True, "wakeMicros": wake_micros})
        return
    _held_stdout.clear()
    _held_bytes = 0
    wake = "" if wake_micros is None else wake_micros
    _send_line(f"{wake} " + stdout.replace("\n", RECORD_SEPARATOR))


def write_stdout(text: str) -> None:
    global _lines
    if before_output and "\n" in text:
        before_output()
    _held_stdout.append(text)
    _lines += text.count("\n")
    _hold(len(text))


def note_file_operation(kind: str, **fields: object) -> None:
    _held_operations.append({"kind": kind, "linesBefore": _lines, **fields})
    _hold(MIN_OPERATION_BYTES + len(str(fields.get("data", ""))))


def note_write(inode: str, offset: int, data: bytes) -> None:
    note_file_operation("write", inode=inode, offset=offset, data=b64encode(data).decode())


def _hold(length: int) -> None:
    global _held_bytes
    _held_bytes += length
    if _held_bytes > MAX_HELD_BYTES:
        _report({})


def write_stderr(text: str) -> None:
    """The log is never held back, since the program may be about to spin."""
    _send_line(_encode({"stderr": text}))


def report_uncaught(error: BaseException) -> None:
    # Parsing data raises a SyntaxError too, but not for a Python file.
    is_of_source = isinstance(error, SyntaxError) and str(error.filename).endswith(".py")
    incident = {
        "kind": "uncaught",
        "text": " ".join(f"{type(error).__name__}: {error}".split()),
        "isLoadError": is_of_source or isinstance(error, ImportError),
        "missing": [],
    }
    _send_line(_encode({"incidents": [incident]}))


def exit_with(code: int) -> NoReturn:
    if before_output:
        before_output()
    _report({"failure": f"exited with code {code}", "cause": {"kind": "exit", "exitCode": code}})
    _exit(code)


def escape(action: str) -> NoReturn:
    """Tells the harness what the program was about to do, and ends the process."""
    _report({"escape": action})
    _exit(1)


def _report(report: dict[str, object]) -> None:
    global _held_bytes
    report["stdout"] = "".join(_held_stdout)
    _held_stdout.clear()
    if _held_operations:
        report["fileOperations"] = _held_operations.copy()
        _held_operations.clear()
    _held_bytes = 0
    _send_line(_encode(report))


def _send_line(line: str) -> None:
    try:
        _socket.sendall((line + "\n").encode())
    except OSError:
        _exit(0)
