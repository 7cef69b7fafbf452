"""A vars plugin of Ansible, which connects the hosts of any inventory to the guests of a preparation.

prepare.sh enables it last, so it overrides what the inventory, group_vars and host_vars say about the real hosts.

The module also sets Ansible's `internal_poll_interval` by assigning its constant. The only documented way to set it is
ansible.cfg, and Ansible reads just one such file, which is the user's. An amended copy elsewhere would change the file's
relative paths and `ansible_config_file`, and an edit in place would change an input that the playbook may read.
"""

import os
from typing import Any

import orrery_ansible_tasks  # noqa: F401
from ansible import constants
from ansible.inventory.host import Host
from ansible.plugins.vars import BaseVarsPlugin
from ansible.utils.display import Display

# Ansible would otherwise poll its workers a thousand times a second, which is slow to simulate.
constants.DEFAULT_INTERNAL_POLL_INTERVAL = 0.05


def read_addresses() -> dict[str, str]:
    """Maps each name and address of the hosts to an address."""
    hosts = set(os.environ["ORRERY_HOSTS"].split())
    addresses: dict[str, str] = {}
    with open("/etc/hosts", encoding="utf-8") as lines:
        for words in map(str.split, lines):
            if hosts.intersection(words):
                addresses = dict.fromkeys(words, words[0]) | addresses
    return addresses


ADDRESSES = read_addresses()
# No connection needs a password or a jump host.
DIRECT = {f"ansible_{name}": "" for name in ("password", "ssh_pass", "ssh_password", "ssh_common_args", "ssh_extra_args")}


def connection_of(host: Host) -> dict[str, Any]:
    given = host.vars.get("ansible_host", host.vars.get("ansible_ssh_host"))
    address = ADDRESSES.get(host.name) or ADDRESSES.get(str(given))
    if address is None:
        if host.name not in constants.LOCALHOST:
            Display().warning(f"{host.name} is in the inventory, but is no host of the scenario")
        return DIRECT
    settings = {"host": address, "port": 22, "user": "root"}
    # Ansible prefers the older names, such as ansible_ssh_user.
    variables = {prefix + name: value for prefix in ("ansible_", "ansible_ssh_") for name, value in settings.items()}
    return variables | DIRECT


class VarsModule(BaseVarsPlugin):  # type: ignore[misc]
    def get_vars(self, _loader: object, _path: str, entities: list[object]) -> dict[str, Any]:
        return next((connection_of(each) for each in entities if isinstance(each, Host)), {})
