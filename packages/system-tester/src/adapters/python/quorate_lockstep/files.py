"""Tells the harness of every file operation that goes through `open`, `io`, `os` and `fcntl`."""

from __future__ import annotations

import builtins
import fcntl
import functools
import io
import os
import shutil
import stat
import sys
from typing import Any, Callable

from . import link, mapped_files

_is_reporting = False
_real_open, _RealFile, _real_fcntl = open, io.FileIO, fcntl.fcntl
# The paths that `dir_fd` may stand for.
_paths: dict[int, str] = {}


class File(_RealFile):
    """The bottom of a file object. Python's own layers buffer above it, so only flushed data is written."""

    def __init__(self, file: Any, mode: str = "r", closefd: bool = True, opener: Any = None) -> None:
        super().__init__(file, mode, closefd, opener)
        if not isinstance(file, int) and opener is None:
            _opened(self.fileno(), file, os.O_TRUNC if "w" in mode else 0)

    def write(self, data: Any) -> int:
        length = super().write(data)
        if length:
            _wrote(length, self.fileno(), data)
        return length

    def truncate(self, size: int | None = None) -> int:
        size = super().truncate(size)
        _resized(None, self.fileno())
        return size


def install() -> None:
    builtins.open = io.open = _open
    # This would copy within the kernel.
    shutil._USE_CP_SENDFILE = shutil._USE_CP_COPY_FILE_RANGE = shutil._HAS_FCOPYFILE = False
    _observe(_opened, "open")
    _observe(_wrote, "write", "pwrite")
    _observe(lambda length, fd, parts, *at: _wrote(length, fd, b"".join(parts), *at[:1]), "writev", "pwritev")
    _observe(_resized, "ftruncate", "truncate", "posix_fallocate")
    _observe(functools.partial(_named, "mkdir"), "mkdir")
    _observe(functools.partial(_named, "remove"), "remove", "unlink", "rmdir")
    _observe(functools.partial(_moved, "rename"), "rename", "replace")
    _observe(functools.partial(_moved, "link"), "link")
    # The real call would only cost time.
    os.fsync = os.fdatasync = _sync
    fcntl.fcntl = _fcntl
    # These keep references to functions of `os`, and a site's start-up files may have imported them already.
    for name in ("pathlib", "tempfile"):
        sys.modules.pop(name, None)


def start_reporting() -> None:
    global _is_reporting
    _is_reporting = True
    io.FileIO = File


def _open(
    file: Any,
    mode: str = "r",
    buffering: int = -1,
    encoding: str | None = None,
    errors: str | None = None,
    newline: str | None = None,
    closefd: bool = True,
    opener: Any = None,
) -> Any:
    if not _is_reporting:
        return _real_open(file, mode, buffering, encoding, errors, newline, closefd, opener)
    name = file if isinstance(file, int) else os.fspath(file)
    raw = File(name, mode.replace("t", ""), closefd, opener)
    if buffering == 0:
        return raw
    layer = io.BufferedRandom if "+" in mode else io.BufferedReader if "r" in mode else io.BufferedWriter
    binary = layer(raw, buffering if buffering > 1 else io.DEFAULT_BUFFER_SIZE)
    if "b" in mode:
        return binary
    text = io.TextIOWrapper(binary, encoding, errors, newline, line_buffering=buffering == 1)
    text.mode = mode
    return text


class _Observed:
    """A function of `os`. Like the built-in one, it is not bound when a class has it as an attribute."""

    def __init__(self, real: Callable[..., Any], done: Callable[..., None]) -> None:
        self._real, self._done = real, done
        functools.update_wrapper(self, real)

    def __call__(self, *args: Any, **options: Any) -> Any:
        result = self._real(*args, **options)
        if _is_reporting:
            self._done(result, *args, **options)
        return result


def _observe(done: Callable[..., None], *names: str) -> None:
    for name in names:
        if hasattr(os, name):
            setattr(os, name, _Observed(getattr(os, name), done))


def _absolute(path: Any, dir_fd: int | None) -> str:
    return os.path.join(os.getcwd() if dir_fd is None else _paths.get(dir_fd, "/"), os.fsdecode(path))


def inode_of(file: Any) -> str | None:
    """None for a pipe or a device."""
    status = os.stat(file)
    return str(status.st_ino) if stat.S_ISREG(status.st_mode) or stat.S_ISDIR(status.st_mode) else None


def note_open(path: Any) -> str | None:
    """Returns the inode, by which the other operations name the file."""
    if inode := inode_of(path):
        link.note_file_operation("open", inode=inode, path=_absolute(path, None))
    return inode


def note_write(inode: str, offset: int, data: bytes) -> None:
    mapped_files.note_write(inode, offset, data)
    link.note_write(inode, offset, data)


def note_size(inode: str, size: int) -> None:
    mapped_files.note_size(inode, size)
    link.note_file_operation("truncate", inode=inode, size=size)


def note_sync(inode: str, **fields: object) -> None:
    mapped_files.report_changes()
    link.note_file_operation("sync", inode=inode, **fields)


def _opened(fd: int, path: Any, flags: int, mode: int = 0, dir_fd: int | None = None) -> None:
    if inode := inode_of(fd):
        _paths[fd] = _absolute(path, dir_fd)
        link.note_file_operation("open", inode=inode, path=_paths[fd])
        if flags & os.O_TRUNC:
            _resized(None, fd)


def _wrote(length: int, fd: int, data: Any, offset: int | None = None) -> None:
    if inode := inode_of(fd):
        start = os.lseek(fd, 0, os.SEEK_CUR) - length if offset is None else offset
        note_write(inode, start, bytes(data)[:length])
        if fcntl.fcntl(fd, fcntl.F_GETFL) & (os.O_SYNC | os.O_DSYNC):
            _sync(fd)


def _resized(_: object, path: Any, *__: int, **___: int) -> None:
    if inode := inode_of(path):
        if not isinstance(path, int):
            note_open(path)
        note_size(inode, os.stat(path).st_size)


def _sync(fd: Any) -> None:
    inode = inode_of(fd if isinstance(fd, int) else fd.fileno())
    if _is_reporting and inode:
        note_sync(inode)


def _fcntl(fd: Any, command: int, argument: Any = 0) -> Any:
    # On macOS, `fsync` does not flush the drive's cache, so a careful program calls this instead.
    if command == getattr(fcntl, "F_FULLFSYNC", None):
        _sync(fd)
        return 0
    return _real_fcntl(fd, command, argument)


def _named(kind: str, _: object, path: Any, mode: int = 0, dir_fd: int | None = None) -> None:
    link.note_file_operation(kind, path=_absolute(path, dir_fd))


def _moved(kind: str, _: object, src: Any, dst: Any, **options: Any) -> None:
    source = {"from": _absolute(src, options.get("src_dir_fd"))}
    link.note_file_operation(kind, path=_absolute(dst, options.get("dst_dir_fd")), **source)
