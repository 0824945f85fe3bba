"""Finds the writes to mapped files that no call shows, as with `memoryview` or `struct.pack_into`.

It keeps a copy of each such file as the harness knows it, and compares the two before the node's output.
"""

from __future__ import annotations

import itertools
import os
from typing import Any
from weakref import WeakSet

from . import link

# A disk writes whole sectors, so it would be no more exact to find single bytes.
SECTOR_BYTES = 512


class _MappedFile:
    def __init__(self, fd: int) -> None:
        # The program may close its descriptor, and reading a mapping fails once the file is truncated.
        self.fd = os.dup(fd)
        self.reported = bytearray(self.read())
        self.mappings: WeakSet[Any] = WeakSet()

    def read(self) -> bytes:
        return os.pread(self.fd, os.fstat(self.fd).st_size, 0)


_by_inode: dict[str, _MappedFile] = {}


def watch(inode: str, fd: int, mapping: Any) -> None:
    if inode not in _by_inode:
        _by_inode[inode] = _MappedFile(fd)
    _by_inode[inode].mappings.add(mapping)
    link.before_output = report_changes


def note_write(inode: str, offset: int, data: bytes) -> None:
    if file := _by_inode.get(inode):
        note_size(inode, max(offset, len(file.reported)))
        file.reported[offset : offset + len(data)] = data


def note_size(inode: str, size: int) -> None:
    if file := _by_inode.get(inode):
        file.reported[size:] = b""
        file.reported.extend(bytes(size - len(file.reported)))


def report_changes() -> None:
    for inode, file in list(_by_inode.items()):
        contents = file.read()
        if contents != file.reported:
            _report_sectors(inode, file.reported, contents)
            file.reported[:] = contents
        if all(mapping.closed for mapping in file.mappings):
            os.close(_by_inode.pop(inode).fd)


def _report_sectors(inode: str, old: bytearray, new: bytes) -> None:
    def has_changed(offset: int) -> bool:
        return old[offset : offset + SECTOR_BYTES] != new[offset : offset + SECTOR_BYTES]

    for is_changed, run in itertools.groupby(range(0, len(new), SECTOR_BYTES), has_changed):
        if is_changed:
            offsets = list(run)
            link.note_write(inode, offsets[0], new[offsets[0] : offsets[-1] + SECTOR_BYTES])
