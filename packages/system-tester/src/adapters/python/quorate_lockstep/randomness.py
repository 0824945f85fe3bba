"""Makes `random`, `secrets`, `uuid`, `os.urandom` and `os.getpid` follow the seed."""

from __future__ import annotations

import os
import random
import uuid

from . import scheduler

# Above the highest process id of Linux, so that no real process has it.
MIN_PROCESS_ID = 2**22 + 1


def install(seed: int) -> None:
    source = random.Random(seed)
    scheduler.order.seed(source.getrandbits(64))
    os.urandom = random._urandom = source.randbytes
    os.getrandom = lambda size, flags=0: source.randbytes(size)

    seed_with = random.Random.seed

    def seed_from_source(self: random.Random, a: object = None, version: int = 2) -> None:
        seed_with(self, source.getrandbits(128) if a is None else a, version)

    random.Random.seed = seed_from_source
    random.seed = random._inst.seed
    random.seed()

    process_id = MIN_PROCESS_ID + source.getrandbits(30)
    os.getpid = lambda: process_id

    # Without the system's generator, `uuid1` uses `time` and `random`.
    uuid._generate_time_safe = None
    uuid._node = 1 << 40
