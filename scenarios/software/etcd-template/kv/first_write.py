#!/usr/bin/python3
"""Writes the first key, so that the other commands have one to look for."""
from helper_etcd import MEMBERS, await_success, put

await_success("no write succeeded", lambda: put(MEMBERS[0]))
