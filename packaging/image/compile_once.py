"""Keeps the code that Python compiles from ZIP archives, while a playbook runs on this host.

Ansible sends each task as an archive of sources. Compiling them anew would be most of the task's cost.
"""

import _imp
import marshal
import os
import zipimport
from types import CodeType

compile_source = zipimport._compile_source  # type: ignore[attr-defined]


def compile_once(name: str, source: bytes) -> CodeType:
    path = f"/run/orrery-prepare/code/{os.geteuid()}-{_imp.source_hash(0, source).hex()}"
    code: CodeType
    if os.path.exists(path):
        with open(path, "rb") as kept:
            code = marshal.loads(kept.read())
    else:
        code = compile_source(name, source)
        with open(f"{path}.{os.getpid()}", "wb") as draft:
            marshal.dump(code, draft)
        os.rename(draft.name, path)
    return code


zipimport._compile_source = compile_once  # type: ignore[attr-defined]
