#!/usr/bin/python3
"""Checks that each member has all acknowledged keys in the end."""
from helper_etcd import MEMBERS, await_success, missing_keys

for member in MEMBERS:
    await_success(f"{member} did not show all acknowledged keys", lambda: missing_keys(member) == [])
