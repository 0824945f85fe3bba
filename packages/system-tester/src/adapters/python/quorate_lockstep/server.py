"""Loads the standard library once, and forks a process for each node."""

from __future__ import annotations

import atexit
import contextlib
import gc
import importlib
import json
import os
import runpy
import shutil
import signal
import sys
import traceback
from types import ModuleType, TracebackType
from typing import NoReturn

from . import clocks, escapes, files, link, mappings, randomness, selection, streams, threads

# Importing these would take most of a node's start.
_PRELOADED = "concurrent.futures.thread copy dataclasses enum logging pkgutil pprint secrets".split()


def serve(socket_path: str, command: list[str]) -> None:
    threads.install()
    clocks.install()
    selection.install()
    files.install()
    for name in _PRELOADED:
        importlib.import_module(name)
    gc.freeze()
    os.write(1, b"ready\n")

    process_ids: dict[str, int] = {}
    try:
        for line in sys.stdin:
            verb, node_id, *settings = line.split(maxsplit=2)
            if verb == "kill":
                _kill(process_ids.pop(node_id))
            elif process_id := os.fork():
                process_ids[node_id] = process_id
            else:
                _run_node(socket_path, int(node_id), json.loads(settings[0]), command)
    finally:
        for process_id in process_ids.values():
            _kill(process_id)
        shutil.rmtree(os.path.dirname(socket_path), ignore_errors=True)


def _kill(process_id: int) -> None:
    # The id cannot have been reused, since nothing else waits for the process.
    os.kill(process_id, signal.SIGKILL)
    os.waitpid(process_id, 0)


def _run_node(socket_path: str, node_id: int, settings: dict, command: list[str]) -> NoReturn:
    real_exit = os._exit
    try:
        # The server's commands are not for the node. It gets a pipe, since asyncio checks the type.
        os.dup2(os.pipe()[0], 0)
        link.connect(socket_path, node_id)
        os.chdir(settings["directory"])
        if settings["reportsFiles"]:
            files.start_reporting()
            mappings.install()
        streams.install()
        randomness.install(settings["seed"])
        escapes.install()
        _install_sqlite_on_first_use(settings["seed"], settings["reportsFiles"])
        os._exit = link.exit_with
        # The collector runs finalizers, so it must start from the same counts in every run.
        gc.collect()
        link.begin_step()
        code = _run_program(command)
        threads.join_all()
        atexit._run_exitfuncs()
        for stream in (sys.stdout, sys.stderr):
            if not stream.closed:
                stream.flush()
        link.exit_with(code)
    except BaseException:
        traceback.print_exc()
    finally:
        real_exit(1)


def _install_sqlite_on_first_use(seed: int, reports_files: bool) -> None:
    """Few nodes use SQLite, and a Python may be built without it or without `ctypes`."""
    is_installed = False

    def audit(event: str, _: tuple) -> None:
        nonlocal is_installed
        if event == "sqlite3.connect" and not is_installed:
            is_installed = True
            with contextlib.suppress(ImportError):
                _import_without_bytecode(".sqlite").install(seed, reports_files)

    sys.addaudithook(audit)


def _import_without_bytecode(name: str) -> ModuleType:
    """The adapter's folder may be read-only, or under version control."""
    writes_no_bytecode, sys.dont_write_bytecode = sys.dont_write_bytecode, True
    try:
        return importlib.import_module(name, __package__)
    finally:
        sys.dont_write_bytecode = writes_no_bytecode


def _run_program(command: list[str]) -> int:
    """Runs the user's program as Python would, and returns its exit code."""
    try:
        if command[0] == "-m":
            sys.argv, sys.path[0] = command[1:], os.getcwd()
            runpy.run_module(command[1], run_name="__main__", alter_sys=True)
        else:
            sys.argv, sys.path[0] = command, os.path.dirname(os.path.realpath(command[0]))
            _run_script(command[0])
    except SystemExit as request:
        if request.code is None or isinstance(request.code, int):
            return request.code or 0
        print(request.code, file=sys.stderr)
        return 1
    except BaseException as error:
        stack = _without_adapter(error.__traceback__)
        link.report_uncaught(error)
        sys.excepthook(type(error), error.with_traceback(stack), stack)
        return 1
    return 0


def _run_script(path: str) -> None:
    # `runpy.run_path` would restore `__main__` at the script's end, when its threads still need it.
    main = sys.modules["__main__"] = type(sys)("__main__")
    main.__file__ = path
    with open(path, "rb") as file:
        code = compile(file.read(), path, "exec", dont_inherit=True)
    exec(code, main.__dict__)


def _without_adapter(stack: TracebackType | None) -> TracebackType | None:
    while stack is not None and stack.tb_frame.f_globals.get("__name__") in (__name__, "runpy"):
        stack = stack.tb_next
    return stack
