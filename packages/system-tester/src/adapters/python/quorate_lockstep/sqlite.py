"""Puts SQLite's files, clock and random numbers under the harness's control.

SQLite reaches the operating system through a table of functions, its VFS (https://sqlite.org/vfs.html).
This replaces some of them with `ctypes`, so it needs no C compiler.
"""

from __future__ import annotations

import _sqlite3
import ctypes
import os
from ctypes import CFUNCTYPE, POINTER, c_char_p, c_int, c_int64, c_void_p
from random import Random
from typing import Any, Callable

from . import files, link, scheduler

# These are from sqlite3.h.
OK = 0
OPEN_CREATE = 0x4
OPEN_DELETE_ON_CLOSE = 0x8
OPEN_ANY_JOURNAL = 0x800 | 0x4000 | 0x80000
# SQLite's clock counts from the start of the Julian period.
UNIX_EPOCH_MS = 210866760000000


def _unused(names: str) -> list[tuple[str, Any]]:
    return [(name, c_void_p) for name in names.split()]


class _Methods(ctypes.Structure):
    """`sqlite3_io_methods`, up to version 2. Without version 3, SQLite does not map the database."""

    _fields_ = (
        ("iVersion", c_int),
        *_unused("xClose xRead"),
        ("xWrite", CFUNCTYPE(c_int, c_void_p, c_void_p, c_int, c_int64)),
        ("xTruncate", CFUNCTYPE(c_int, c_void_p, c_int64)),
        ("xSync", CFUNCTYPE(c_int, c_void_p, c_int)),
        *_unused("xFileSize xLock xUnlock xCheckReservedLock xFileControl xSectorSize"),
        *_unused("xDeviceCharacteristics xShmMap xShmLock xShmBarrier xShmUnmap"),
    )


class _Vfs(ctypes.Structure):
    """`sqlite3_vfs`, up to version 2."""

    _fields_ = (
        *((name, c_int) for name in ("iVersion", "szOsFile", "mxPathname")),
        *_unused("pNext zName pAppData"),
        # A name is passed on as a pointer, since SQLite keeps it, and stores parameters behind it.
        ("xOpen", CFUNCTYPE(c_int, c_void_p, c_void_p, c_void_p, c_int, c_void_p)),
        ("xDelete", CFUNCTYPE(c_int, c_void_p, c_char_p, c_int)),
        *_unused("xAccess xFullPathname xDlOpen xDlError xDlSym xDlClose"),
        ("xRandomness", CFUNCTYPE(c_int, c_void_p, c_int, c_void_p)),
        ("xSleep", CFUNCTYPE(c_int, c_void_p, c_int)),
        *_unused("xCurrentTime xGetLastError"),
        ("xCurrentTimeInt64", CFUNCTYPE(c_int, c_void_p, POINTER(c_int64))),
    )


# By the address of SQLite's file object: its inode, and the directory that its first sync also syncs.
_inodes: dict[int, str] = {}
_unsynced_directories: dict[int, str | None] = {}
# Our copy of each table of methods, by the address of the original.
_methods: dict[int, _Methods] = {}
# SQLite's pointers do not keep these alive.
_callbacks: list[object] = []


def install(seed: int, reports_files: bool) -> None:
    try:
        library = ctypes.CDLL(getattr(_sqlite3, "__file__", None))
        find_vfs = library.sqlite3_vfs_find
    except (AttributeError, OSError):
        # This Python hides SQLite's functions. The harness notices the files that it was not told of.
        return
    find_vfs.restype = POINTER(_Vfs)
    vfs = find_vfs(None).contents
    _replace(vfs, "xRandomness", _randomness_from(Random(seed)))
    _replace(vfs, "xSleep", _sleep)
    _replace(vfs, "xCurrentTimeInt64", _current_time)
    if reports_files:
        syncs_directories = not library.sqlite3_compileoption_used(b"DISABLE_DIRSYNC")
        _replace(vfs, "xOpen", lambda *args: _open(syncs_directories, *args))
        _replace(vfs, "xDelete", lambda *args: _delete(syncs_directories, *args))


def _replace(table: ctypes.Structure, name: str, function: Callable[..., int]) -> None:
    """The function gets the real one as its first argument."""
    field = getattr(table, name)
    # The field is a view of the table, so it would follow the change.
    real = type(field)(ctypes.cast(field, c_void_p).value)
    _callbacks.append(type(field)(lambda *args: function(real, *args)))
    setattr(table, name, _callbacks[-1])


def _randomness_from(source: Random) -> Callable[..., int]:
    def fill(_real: Any, _vfs: int, length: int, target: int) -> int:
        ctypes.memmove(target, source.randbytes(length), length)
        return length

    return fill


def _sleep(_real: Any, _vfs: int, micros: int) -> int:
    scheduler.sleep(micros)
    return micros


def _current_time(_real: Any, _vfs: int, result: Any) -> int:
    result[0] = UNIX_EPOCH_MS + link.wall_micros // 1000
    return OK


def _open(syncs_directories: bool, real: Any, vfs: int, name: int, file: int, flags: int, out: int) -> int:
    status = real(vfs, name, file, flags, out)
    if status != OK or not name or flags & OPEN_DELETE_ON_CLOSE:
        return status
    path = os.fsdecode(ctypes.string_at(name))
    if inode := files.note_open(path):
        _inodes[file] = inode
        # This is the rule of `unixOpen` and `unixSync` in os_unix.c.
        is_new_journal = flags & OPEN_CREATE and flags & OPEN_ANY_JOURNAL
        _unsynced_directories[file] = os.path.dirname(path) if is_new_journal and syncs_directories else None
        # A file object begins with the pointer to its methods.
        pointer = c_void_p.from_address(file)
        pointer.value = ctypes.addressof(_reporting_methods(pointer.value))
    return status


def _reporting_methods(address: int) -> _Methods:
    if address not in _methods:
        methods = _methods[address] = _Methods.from_buffer_copy(_Methods.from_address(address))
        methods.iVersion = min(methods.iVersion, 2)
        _replace(methods, "xWrite", _write)
        _replace(methods, "xTruncate", _truncate)
        _replace(methods, "xSync", _sync)
    return _methods[address]


def _write(real: Any, file: int, data: int, length: int, offset: int) -> int:
    status = real(file, data, length, offset)
    if status == OK:
        files.note_write(_inodes[file], offset, ctypes.string_at(data, length))
    return status


def _truncate(real: Any, file: int, size: int) -> int:
    status = real(file, size)
    if status == OK:
        files.note_size(_inodes[file], size)
    return status


def _sync(_real: Any, file: int, _flags: int) -> int:
    """The real call would only cost time."""
    files.note_sync(_inodes[file])
    if directory := _unsynced_directories.pop(file, None):
        files.note_sync(files.note_open(directory))
    return OK


def _delete(syncs_directories: bool, real: Any, vfs: int, name: bytes, syncs: int) -> int:
    status = real(vfs, name, 0)
    if status == OK:
        path = os.fsdecode(name)
        link.note_file_operation("remove", path=path)
        if syncs and syncs_directories:
            files.note_sync(files.note_open(os.path.dirname(path)))
    return status
