"""Runs ansible-playbook so that the guest learns of an input only when Ansible needs it.

Until then an edit of the input cannot have changed any guest, so an earlier attempt is replayed up to there
(tools/prepare/checkpoints.h).

  - Small texts are empty on the disk of the inputs. They are filled when Ansible opens them, and all of them
    before another program could read one.
  - A list of tasks is loaded as its outline (tools/prepare/playbook_outline.h). When a host reaches a
    placeholder, the next task that it stands for is loaded, and put in front of it.
"""

from __future__ import annotations

import builtins
import fcntl
import io
import os
import subprocess
import sys
import time
from typing import Any

from orrery_questions import ask

INPUTS = "/run/orrery-prepare/inputs/"
ALL_FILLED = "/run/orrery-prepare/all-filled"
LOCK = "/run/orrery-prepare/filling"
BUILD_TIME = 1700000000  # A file that has this time has not been written since build.sh.
HARMLESS_PROGRAMS = ("ssh", "ldconfig", "uname")  # They read no inputs.
PLACEHOLDER = "orrery-tasks "

# ---- files ----

open_file = builtins.open
start_process = subprocess.Popen.__init__
substitutes: dict[str, bytes] = {}  # What the next opening of a path gets in place of the file.


def is_unfilled(path: str) -> bool:
    if not path.startswith(INPUTS) or not os.path.isfile(path):
        return False
    status = os.lstat(path)
    return status.st_size == 0 and status.st_mtime == BUILD_TIME


def fill(path: str) -> None:
    with open_file(LOCK, "ab") as lock:  # The workers of several hosts may want the same file.
        fcntl.lockf(lock, fcntl.LOCK_EX)
        if is_unfilled(path):
            content = ask(f"input {path[len(INPUTS):]}")
            if content is None:
                raise OSError(f"orrery image cannot read the input {path}")
            with open_file(path, "wb") as file:
                file.write(content)


def fill_all() -> None:
    if not os.path.exists(ALL_FILLED):
        for folder, _, names in os.walk(INPUTS):
            for name in names:
                fill(os.path.join(folder, name))
        os.makedirs(ALL_FILLED, exist_ok=True)


def open_filled(file: Any, *more: Any, **options: Any) -> Any:
    if not isinstance(file, int) and not os.fsdecode(file).startswith("/usr/"):
        path = os.path.realpath(os.fsdecode(file))
        if path in substitutes:
            return io.BytesIO(substitutes.pop(path))
        if path.startswith(INPUTS):
            fill(path)
    return open_file(file, *more, **options)


def start_with_inputs(self: Any, args: Any, *more: Any, **options: Any) -> None:
    if not isinstance(args, (list, tuple)) or os.path.basename(os.fsdecode(args[0])) not in HARMLESS_PROGRAMS:
        fill_all()
    start_process(self, args, *more, **options)


def watch_modules() -> None:
    """The controlling guest may be a host, whose tasks then reach the inputs by their paths."""
    from ansible.plugins.action import ActionBase

    run = ActionBase.run

    def run_with_inputs(self: Any, *more: Any, **options: Any) -> Any:
        arguments = self._task.args
        is_read_here = self._task.action.split(".")[-1] in ("copy", "template", "include_vars", "set_fact", "debug")
        if (not is_read_here or arguments.get("remote_src")) and INPUTS[:-1] in str((arguments, self._task.environment)):
            fill_all()
        return run(self, *more, **options)

    ActionBase.run = run_with_inputs


# ---- tasks ----


def is_placeholder(name: object) -> bool:
    return isinstance(name, str) and name.startswith(PLACEHOLDER)


def advanced(name: str) -> str:
    """Returns the name of the placeholder that stands for one task less."""
    index, rest = name[len(PLACEHOLDER) :].split(" ", 1)
    return f"{PLACEHOLDER}{int(index) + 1} {rest}"


class LateTasks:
    """Replaces four functions of Ansible. `load_options` let its loader read tasks, past its cache."""

    def __init__(self, load_options: dict[str, Any]) -> None:
        from ansible.executor.play_iterator import PlayIterator
        from ansible.parsing.dataloader import DataLoader
        from ansible.playbook import block
        from ansible.playbook.task import Task

        self.load_options = load_options
        self.load_file = DataLoader.load_from_file
        self.load_list = block.load_list_of_tasks
        self.next_task = PlayIterator._get_next_task_from_state
        has_tags = Task.evaluate_tags
        DataLoader.load_from_file = lambda *given, **options: self.load_outline(sys._getframe(1), *given, **options)
        block.load_list_of_tasks = self.load_tasks
        PlayIterator._get_next_task_from_state = lambda iterator, state, host: self.next_real_task(iterator, state, host)
        Task.evaluate_tags = lambda task, *given, **options: is_placeholder(task.name) or has_tags(task, *given, **options)

    def parse(self, loader: Any, path: str, text: bytes) -> Any:
        substitutes[os.path.realpath(path)] = text
        data = self.load_file(loader, path, **self.load_options)
        loader._FILE_CACHE.pop(path, None)
        return data

    def load_outline(self, caller: Any, loader: Any, file_name: str, *more: Any, **options: Any) -> Any:
        path = loader.path_dwim(file_name)
        wants_tasks = caller.f_globals["__name__"].startswith(("ansible.playbook", "ansible.plugins.strategy"))
        # Ansible looks for files beside a link to a list of tasks, so that keeps its path and is loaded whole.
        if wants_tasks and is_unfilled(path) and os.path.realpath(path) == path:
            outline = ask(f"outline {path[len(INPUTS):]}")
            if outline is not None:
                return self.parse(loader, path, outline)
        return self.load_file(loader, file_name, *more, **options)

    def fetch(self, loader: Any, name: str) -> list[Any]:
        """Returns a list with the data of a placeholder's first task, which is empty if it has none left."""
        text = ask(f"task {name[len(PLACEHOLDER):]}")
        if text is None:
            raise OSError(f"orrery image cannot read {name}")
        return list(self.parse(loader, INPUTS + name.split(" ", 3)[3], text)) if text else []

    def load_tasks(self, data: Any, **options: Any) -> Any:
        """Handlers are found by their names, so they cannot wait."""
        if options.get("use_handlers") and isinstance(data, list):
            data = [task for each in data for task in self.expand(options["loader"], each)]
        return self.load_list(data, **options)

    def expand(self, loader: Any, data: Any) -> list[Any]:
        if not isinstance(data, dict) or not is_placeholder(data.get("name")):
            return [data]
        first = self.fetch(loader, data["name"])
        return first and first + self.expand(loader, {"name": advanced(data["name"])})

    def unfold(self, iterator: Any, placeholder: Any) -> list[Any]:
        """Returns what replaces a placeholder: its first task unless tags exclude that, and one for the rest."""
        time.sleep(0.01)  # Earlier output goes out first.
        ask("pause")
        time.sleep(0.01)  # `orrery image` takes its checkpoint.
        data = self.fetch(placeholder._loader, placeholder.name)
        if not data:
            return []

        play, variables = iterator._play, iterator._variable_manager
        task = type(placeholder).load(data[0], block=placeholder._parent, role=placeholder._role,
                                      variable_manager=variables, loader=placeholder._loader)
        rest = placeholder.copy(exclude_parent=True)
        rest._parent, rest.name = placeholder._parent, advanced(placeholder.name)
        if not task.evaluate_tags(play.only_tags, play.skip_tags, all_vars=variables.get_vars(play=play) if task.tags else {}):
            return [rest]

        # Hosts may have their own copies of a block. They keep in step by the order of IDs in `all_tasks`.
        task._uuid = f"{placeholder._uuid}-{placeholder.name.split()[1]}"
        order = [each._uuid for each in iterator.all_tasks]
        if task._uuid not in order:
            for at in reversed([at for at, each in enumerate(order) if each == placeholder._uuid]):
                iterator.all_tasks.insert(at, task)
                iterator.cur_task += at < iterator.cur_task
        return [task, rest]

    def next_real_task(self, iterator: Any, state: Any, host: Any) -> tuple[Any, Any]:
        """Ansible calls this for each level of nested blocks, so a placeholder lies in the state's own block."""
        while True:
            after, task = self.next_task(iterator, state.copy(), host)
            if task is None or not is_placeholder(task.name):
                return after, task
            block = after.get_current_block()
            for tasks in (block.block, block.rescue, block.always):
                tasks[:] = [new for each in tasks for new in (self.unfold(iterator, task) if each is task else [each])]


def main() -> None:
    builtins.open = io.open = open_filled
    subprocess.Popen.__init__ = start_with_inputs  # type: ignore[method-assign]
    sys.argv[0] = "/usr/bin/ansible-playbook"
    from ansible.cli import playbook
    from ansible.release import __version__

    watch_modules()
    # The outlines rest on private parts of Ansible, so other versions get whole files.
    if __version__.startswith("2.14."):
        LateTasks({"cache": False})
    elif __version__.startswith("2.19."):
        LateTasks({"cache": "none", "trusted_as_template": True})
    playbook.main()


if __name__ == "__main__":
    main()
