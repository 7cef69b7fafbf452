#!/usr/bin/python3
"""Writes a new key through each member. A write may fail while there are faults."""
from helper_etcd import MEMBERS, check, put

for member in MEMBERS:
    check("sometimes", not put(member), "a write fails", {"member": member})
