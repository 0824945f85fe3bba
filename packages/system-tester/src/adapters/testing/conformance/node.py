"""Runs the action that each line of input names. adapters.slow.test.ts says what each must do."""

import asyncio
import fcntl
import io
import mmap
import os
import random
import shutil
import socket
import sys
import tempfile
import threading
import time
import uuid
from pathlib import Path


def written(path: str, data: bytes = b"hello") -> str:
    Path(path).write_bytes(data)
    return path


def opened(path: str, data: bytes = b"", flags: int = 0) -> int:
    return os.open(written(path, data), os.O_RDWR | flags)


def append(path: str) -> None:
    with open(written(path, b"he"), "a", encoding="utf-8") as file:
        print("llo", end="", file=file)


def write_after_read(path: str) -> None:
    with open(written(path, b"he...!"), "r+b") as file:
        file.read(2)
        file.write(b"llo")
        file.truncate()


def write_temporary(path: str) -> None:
    with tempfile.NamedTemporaryFile(dir=".", delete=False) as file:
        file.write(b"hello")
    os.replace(file.name, path)


def mapped(path: str) -> mmap.mmap:
    with open(written(path, b"."), "r+b") as file:
        mapping = mmap.mmap(file.fileno(), 0)
    mapping.resize(5)
    mapping.write(b"hl")
    mapping.move(2, 1, 1)
    mapping[1::2] = b"el"
    memoryview(mapping)[4] = ord("o")
    return mapping


def sync_mapped_file(path: str) -> None:
    with mapped(path):
        os.fsync(os.open(path, os.O_RDONLY))


def change_names(_: str) -> None:
    os.makedirs("a/b")
    Path(written("a/b/first")).rename("a/renamed")
    os.link("a/renamed", "a/linked")
    os.remove(written("a/removed"))
    written("a/b/second")
    shutil.rmtree("a/b")


def poll(_: str) -> None:
    end = time.monotonic_ns() + 3_000_000
    while time.monotonic_ns() < end:
        pass


def sync_fully(path: str) -> None:
    # Only macOS has this constant. With its value, other systems can test the adapter too.
    vars(fcntl).setdefault("F_FULLFSYNC", 51)
    fcntl.fcntl(opened(path, b"hello"), fcntl.F_FULLFSYNC)


def spin(_: str) -> None:
    print("entering", file=sys.stderr)
    while True:
        pass


actions = {
    "write-whole": written,
    "write-over": lambda path: Path(written(path, b"longer text")).write_text("hello"),
    "write-append": append,
    "write-append-descriptor": lambda path: os.write(opened(path, b"he", os.O_APPEND), b"llo"),
    "write-raw": lambda path: io.FileIO(path, "w").write(b"hello"),
    "write-at-offset": lambda path: os.pwrite(opened(path, b"he..o"), b"ll", 2),
    "write-vector": lambda path: os.writev(opened(path), [b"he", b"llo"]),
    "write-after-read": write_after_read,
    "write-truncate": lambda path: os.truncate(written(path, b"hello!"), 5),
    "write-copy": lambda path: shutil.copy(written("original"), path),
    "write-temporary": write_temporary,
    "write-mapping": lambda path: mapped(path).close(),
    "sync-file": lambda path: os.fsync(opened(path, b"hello")),
    "sync-data": lambda path: os.fdatasync(opened(path, b"hello")),
    "sync-full": sync_fully,
    "sync-flag": lambda path: os.write(opened(path, flags=os.O_DSYNC), b"hello"),
    "sync-flag-file": lambda path: os.fdopen(opened(path, flags=os.O_SYNC), "wb", 0).write(b"hello"),
    "sync-mapping": lambda path: mapped(path).flush(),
    "sync-mapped-file": sync_mapped_file,
    "persist-names": lambda _: os.fsync(os.open(".", os.O_RDONLY)),
    "change-names": change_names,
    "change-directory": lambda _: (os.mkdir("inner"), os.chdir("inner")),
    "print-directory": lambda _: print(os.getcwd()),
    "print-file": lambda _: print(Path("given").read_text()),
    "print-between": lambda _: (print(written("before"), flush=True), written("after")),
    "leave-directory": lambda _: written("../outside"),
    "wait-sleep": lambda _: time.sleep(0.25),
    "wait-event": lambda _: threading.Event().wait(0.25),
    "wait-asyncio": lambda _: asyncio.run(asyncio.sleep(0.25)),
    "poll": poll,
    "print-time": lambda _: print(time.time_ns() // 1_000_000),
    "print-random": lambda _: print(random.random(), uuid.uuid4(), os.getpid()),
    "listen": lambda _: socket.socket().bind(("127.0.0.1", 0)),
    "exit": lambda _: sys.exit(3),
    "spin": spin,
    "list": lambda _: print(*actions),
}

while True:
    line = input()
    if line in actions:
        actions[line](line)
    print(line, flush=True)
