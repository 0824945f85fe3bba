"""Generates ids from a counter in a mapped file or in SQLite. The arguments choose how, and plant bugs."""

import json
import mmap
import os
import sqlite3
import struct
import sys
from typing import Callable

options = sys.argv[1].split()
Counter = tuple[int, Callable[[int], object]]


def open_mapped() -> Counter:
    file = os.open("count", os.O_RDWR | os.O_CREAT)
    if os.fstat(file).st_size == 0:
        os.write(file, b"\0")
    os.fsync(file)
    os.fsync(os.open(".", os.O_RDONLY))
    mapping = mmap.mmap(file, 0)
    mapping.resize(2 * mmap.PAGESIZE)

    def save(count: int) -> None:
        if "buffer" in options:
            struct.pack_into("I", mapping, mmap.PAGESIZE, count)
        else:
            mapping[mmap.PAGESIZE : mmap.PAGESIZE + 4] = struct.pack("I", count)
        if "no-sync" not in options:
            mapping.flush(0 if "wrong-page" in options else mmap.PAGESIZE, 4)

    return struct.unpack_from("I", mapping, mmap.PAGESIZE)[0], save


def open_database() -> Counter:
    database = sqlite3.connect("db", isolation_level=None)
    for pragma in filter(lambda option: "=" in option, options):
        database.execute(f"pragma {pragma}")
    database.execute("create table if not exists ids (id)")
    (count,) = database.execute("select coalesce(max(id), 0) from ids").fetchone()
    return count, lambda count: database.execute("insert into ids values (?)", [count])


count, save = open_mapped() if "mmap" in options else open_database()
for message in map(json.loads, sys.stdin):
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    if body["type"] == "generate_ok":
        count += 1
        body["id"] = count
    if "replies-first" not in options:
        save(count)
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
    if "replies-first" in options:
        save(count)
