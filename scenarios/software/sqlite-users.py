"""Processes that share a database of SQLite. Each number has a page, so that no later write repairs a lost one.

usage: sqlite-users.py create|checkpoint|write
"""
import contextlib
import ctypes
import importlib
import itertools
import random
import sys
import time

import orrery

PREPARED_ROWS = 2000
PAUSE_SECONDS = 0.02  # at most

ctypes.CDLL("/usr/local/lib/libsqlite3.so.0")  # before Python loads Debian's
sqlite3 = importlib.import_module("sqlite3")
database = sqlite3.connect("/data/db")


def store(numbers: list[int], added: int) -> None:
    with database:
        database.executemany("insert into numbers values (?, ?, zeroblob(400)) on conflict do update set added = excluded.added",
                             [(number, added) for number in numbers])


def report(kind: str, numbers: list[int]) -> None:
    for process, number in enumerate(numbers):
        orrery.report(process=process, type=kind, f="add", value=number)


def create() -> None:
    print("SQLite", sqlite3.sqlite_version)
    database.executescript("pragma page_size = 512; pragma journal_mode = wal; create table numbers (id integer primary key, added, filler)")
    store(list(range(PREPARED_ROWS)), 0)


def checkpoint() -> None:
    while True:
        time.sleep(random.uniform(0, PAUSE_SECONDS))
        with contextlib.suppress(sqlite3.OperationalError):
            database.execute("pragma wal_checkpoint").fetchall()


def write() -> None:
    values = itertools.count(1)
    while True:
        time.sleep(random.uniform(0, 2 * PAUSE_SECONDS))
        numbers = list(itertools.islice(values, random.randint(1, 4)))
        report("invoke", numbers)
        try:
            store(numbers, 1)
            report("ok", numbers)
        except sqlite3.OperationalError:
            report("info", numbers)


{"create": create, "checkpoint": checkpoint, "write": write}[sys.argv[1]]()
