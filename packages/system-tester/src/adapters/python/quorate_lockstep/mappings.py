"""Tells the harness of the writes, resizes and flushes of `mmap`."""

from __future__ import annotations

import mmap
from typing import Any

from . import files, mapped_files

_RealMapping = mmap.mmap


class Mapping(_RealMapping):
    # None if its changes reach no file.
    _inode: str | None = None
    _offset = 0

    def __new__(
        cls,
        fileno: int,
        length: int,
        flags: int = mmap.MAP_SHARED,
        prot: int = mmap.PROT_READ | mmap.PROT_WRITE,
        access: int = mmap.ACCESS_DEFAULT,
        offset: int = 0,
        **options: Any,
    ) -> Mapping:
        self = super().__new__(cls, fileno, length, flags, prot, access, offset, **options)
        is_shared = flags & mmap.MAP_SHARED and access in (mmap.ACCESS_DEFAULT, mmap.ACCESS_WRITE)
        if fileno != -1 and is_shared and prot & mmap.PROT_WRITE:
            self._inode, self._offset = files.inode_of(fileno), offset
        if self._inode:
            mapped_files.watch(self._inode, fileno, self)
        return self

    def __setitem__(self, index: Any, value: Any) -> None:
        super().__setitem__(index, value)
        changed = range(len(self))[index]
        if isinstance(changed, int):
            self._wrote(changed, 1)
        elif changed:
            self._wrote(min(changed[0], changed[-1]), abs(changed[-1] - changed[0]) + 1)

    def write(self, data: Any) -> int:
        length = super().write(data)
        self._wrote(self.tell() - length, length)
        return length

    def write_byte(self, byte: int) -> None:
        super().write_byte(byte)
        self._wrote(self.tell() - 1, 1)

    def move(self, dest: int, src: int, count: int) -> None:
        super().move(dest, src, count)
        self._wrote(dest, count)

    def resize(self, size: int) -> None:
        super().resize(size)
        if self._inode:
            files.note_size(self._inode, self._offset + size)

    def flush(self, offset: int = 0, size: int | None = None) -> None:
        size = len(self) - offset if size is None else size
        super().flush(offset, size)
        if self._inode and size > 0:
            # `msync` writes whole pages.
            start, length = self._offset + offset, size + -size % mmap.PAGESIZE
            files.note_sync(self._inode, range={"start": start, "end": start + length})

    def _wrote(self, start: int, length: int) -> None:
        if self._inode and length > 0:
            files.note_write(self._inode, self._offset + start, self[start : start + length])


def install() -> None:
    mmap.mmap = Mapping
