#!/usr/bin/python3
"""Checks that each member that answers shows all keys that were acknowledged before."""
from helper_etcd import MEMBERS, check, missing_keys

with open("/etc/reads") as file:
    serializable = file.read() == "serializable"
for member in MEMBERS:
    missing = missing_keys(member, serializable)
    if missing is not None:
        check("always", not missing, "a read shows every acknowledged key", {"member": member, "missing": missing})
