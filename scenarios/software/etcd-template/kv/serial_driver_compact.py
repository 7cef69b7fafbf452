#!/usr/bin/python3
"""Discards the history up to the present revision."""
from helper_etcd import MEMBERS, ask, encode

answer = ask(MEMBERS[0], "kv/range", key=encode("k"))
if answer is not None:
    ask(MEMBERS[0], "kv/compaction", revision=answer["header"]["revision"])
