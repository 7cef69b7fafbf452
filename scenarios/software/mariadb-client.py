"""Runs transactions that read lists and append to them, and reports each.

usage: mariadb-client.py SERVER
"""
import itertools
import random
import sys
import threading
import time

import orrery
import pymysql

PROCESSES = 4
PAUSE_SECONDS = 0.05  # at most, before each step
STEPS_PER_KEY = 20  # then a new list comes into use, so that reads stay short

values = itertools.count(1)


def report(process: int, kind: str, steps: list[list]) -> None:
    orrery.report(process=process, type=kind, f="txn", value=steps)


def draw_step() -> list:
    value = next(values)
    key = value // STEPS_PER_KEY + random.randrange(3)
    return random.choice([["append", key, value], ["r", key, None]])


def perform(cursor: pymysql.cursors.Cursor, f: str, key: int, value: int | None) -> list:
    time.sleep(random.uniform(0, PAUSE_SECONDS))
    if f == "append":
        cursor.execute("insert into lists values (%s, %s) on duplicate key update v = concat(v, ' ', values(v))", (key, value))
        return [f, key, value]
    cursor.execute("select v from lists where k = %s", (key,))
    return [f, key, [int(word) for row in cursor for word in row[0].split()]]


def work(process: int) -> None:
    while True:
        steps = [draw_step() for _ in range(random.randint(1, 4))]
        # A transaction that only reads can see a commit that is not in the log yet, and that a crash then
        # undoes. Without this loop the search finds that, also under SERIALIZABLE.
        while all(f == "r" for f, _, _ in steps):
            steps.append(draw_step())
        report(process, "invoke", steps)
        kind = "fail"
        try:
            with pymysql.connect(host=sys.argv[1], user="root", database="test", connect_timeout=2, read_timeout=2) as connection:
                results = [perform(connection.cursor(), *step) for step in steps]
                kind = "info"  # a commit without an answer may have happened
                connection.commit()
            report(process, "ok", results)
        except pymysql.Error:
            report(process, kind, steps)
            time.sleep(10 * PAUSE_SECONDS)


for number in range(PROCESSES):
    threading.Thread(target=work, args=[number]).start()
