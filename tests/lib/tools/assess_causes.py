"""Plants each cause of search/assess/remedies.c in a small cluster, and prints a line "FAIL ..." for what does not hold.

usage: assess_causes.py PROGRAM findings      checks the findings and the results of their remedies
       assess_causes.py PROGRAM commands DIR  runs the printed commands of PowerShell; DIR takes the script
"""
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any, NamedTuple

DATA = Path("tests/data/assess")
HYPER_V, BARE, CEPH, SITES = "hyper-v", "bare", "proxmox", "sites"
NO_POOL = ["clusters.lab.pool=null", "clusters.lab.volumes=null"]
NO_DISK = [*NO_POOL, "vms.db.disks=[]"]
JOB = [*NO_POOL, "vms.db.disks=[32MiB]", "vms.db.replica={to: pve3, every: 1min, first-copy: done}", "vms.db.ha.max-relocate=0"]
REPLICA = ["nodes.far={memory: 8GiB, nics: [lan], disks: [20GiB]}", "vms.db.replica={to: far, every: 5min, first-copy: done}",
           "vms.db.guest.ledgers=[{every: 10s}]"]
OTHER_JOB = ["exported='2027-03-01 10:00'", "vms.web={cluster: lab, node: pve2, memory: 4MiB}",
             "clusters.lab.backup-jobs=[{schedule: '22:00', vms: [web], time-per-vm: 1s}]"]
SECOND_VM = "vms.web={node: main, memory: 64MiB, disks: [1GiB]}"
PLACEHOLDERS = {"FAST-NETWORK": "fast", r"SERVER\SHARE": r"vote\witness"}
# The findings that need a person in each cluster without a blemish.
STANDING = {HYPER_V: {"one-part/array"}, BARE: set(), CEPH: set(), SITES: {"one-part/main"}}


class Row(NamedTuple):
    world: str
    sets: list[str]
    key: str
    harm: str  # A part of what the finding says.
    result: str | None  # That of its remedy, or None if it has none.
    command: str = ""  # A part of the remedy's commands.
    needs_person: bool = True
    others: tuple[str, ...] = ()  # Further findings that need a person.
    effect: str = ""  # An expression of PowerShell that the commands make true.


ROWS = [
    Row(HYPER_V, [], "one-part/array", "db and web stop if array dies", None),
    Row(CEPH, [], "failover-wait/lab", "if pve1 dies", None, needs_person=False),
    Row(BARE, ["vms.db.cluster=null", "vms.db.failover=null"], "not-clustered/prod", "db stays down if hv1 dies", "cures",
        "Add-ClusterVirtualMachineRole -Cluster 'prod' -VMName 'db'"),
    Row(CEPH, [*NO_DISK, "vms.db.ha={state: ignored, sid: 'ct:107'}"], "not-clustered/lab", "db stays down", "cures",
        "ha-manager add ct:107"),
    Row(SITES, ["sites=null", "vms.db.replica=null"], "lone-host/main", "db stays down if main dies", None),
    Row(HYPER_V, ["vms.db.disks=[1GiB]"], "local-disk/prod", "db blocks patch night", "cures", "Move-VMStorage",
        others=("one-part/hv1",)),
    Row(CEPH, ["nodes.pve1.disks=[{size: 1GiB, model: nvme}, {size: 1GiB, model: nvme}, 1GiB]", "vms.db.ha.state=ignored",
               "clusters.lab.pool.disks=[pve*/disk1, pve*/disk2]", "vms.db.disks=[32MiB]"],
        "local-disk/lab", "db stays down", "cures", "qm disk move 100 DISK rbd", others=("one-part/pve1",)),
    Row(BARE, ["vms.db.cds=hv1"], "local-image/prod", "db blocks patch night", "cures", "Set-VMDvdDrive",
        effect="-not (Get-VMDvdDrive -VM (db)).Path"),
    Row(CEPH, [*NO_DISK, "vms.db.cds=pve1"], "local-image/lab", "db blocks patch night", "cures", "qm set 100"),
    Row(CEPH, [*NO_DISK, "vms.db.migration=none"], "device/lab", "db stays down", "not-run"),
    Row(BARE, ["vms.db.failover.priority=no-auto-start"], "no-auto-start/prod", "db stays down", "cures", "Priority = 1000",
        effect="(role).Priority -eq 1000"),
    Row(BARE, ["vms.db.failover.possible-owners=[hv1]"], "owners/prod", "db blocks patch night", "cures", "Set-ClusterOwnerNode",
        effect="@((role | Get-ClusterResource | Select-Object -First 1 | Get-ClusterOwnerNode).OwnerNodes).Count -eq 2"),
    Row(CEPH, [*NO_DISK, "clusters.lab.ha.rules=[{name: near, resources: db, nodes: {pve1: 0}, strict: true}]"], "owners/lab",
        "db stays down", "cures", "ha-manager rules set node-affinity near --strict 0"),
    Row(CEPH, [*JOB, "nodes.pve3.label=Third", "vms.web={cluster: lab, node: pve1, memory: 4MiB}",
               "clusters.lab.ha.rules=[{resources: [db, web], nodes: {pve1: 2, pve2: 1}}]"],
        "no-copy/lab", "db stays down", "cures", "--resources vm:100 --nodes pve1,Third --strict 1", others=("one-part/pve1",)),
    # Neither of the two missing switches is the cause by itself.
    Row(BARE, ["networks.a={rate: 1Gbit/s, team: 2, switches: 2}", "networks.b={rate: 1Gbit/s, team: 2, switches: 2}",
                  "nodes.hv1.nics=[lan, a, b]", "vms.db.nics=[a, b]"], "missing-network/prod", "db blocks patch night", "cures"),
    Row(BARE, ["nodes.hv1.cpu=intel/skylake", "nodes.hv2.cpu=intel/haswell"], "processor/prod", "db blocks patch night", "cures",
        "-CompatibilityForMigrationEnabled $true", effect="(Get-VMProcessor -VM (db)).CompatibilityForMigrationEnabled"),
    Row(CEPH, [*NO_DISK, "nodes.pve1.cpu=intel/skylake", "nodes.pve2.cpu=intel/westmere", "nodes.pve3.cpu=intel/westmere",
               "vms.db.guest.cpu-type=host"], "processor/lab", "in patch night", "cures", "qm set 100 --cpu x86-64-v2-AES"),
    Row(BARE, ["vms.db.failover.anti-affinity=a", "vms.web.failover.anti-affinity=a",
                  "clusters.prod.failover.strict-anti-affinity=true"], "anti-affinity/prod", "db and web stay down", "cures",
        "ClusterEnforcedAntiAffinity = 0", effect="(Get-Cluster).ClusterEnforcedAntiAffinity -eq 0"),
    Row(BARE, ["vms.db.memory=4GiB", "vms.web.memory=4GiB"], "memory/prod", "db and web stay down", "cures"),
    Row(BARE, ["nodes.hv2=null", "vms.web=null"], "no-host/prod", "db stays down if hv1 dies", None),
    Row(BARE, ["clusters.prod.witness=none"], "quorum/prod", "db and web stay down", "cures", "Set-ClusterQuorum",
        effect="$null -ne (Get-ClusterQuorum).QuorumResource"),
    Row(CEPH, [*NO_DISK, "nodes.pve4={memory: 8GiB, nics: [lan]}"], "quorum/lab", "die together", "cures", "pvecm qdevice setup"),
    Row(CEPH, ["clusters.lab.volumes.rbd.mirror=2"], "too-few-copies/lab/rbd", "db st", "cures", "set rbd --size 3", others=("storage.pool",)),
    Row(HYPER_V, ["networks.san=1Gbit/s"], "one-path/san", "db and web stop", "cures"),
    Row(HYPER_V, ["networks.san=1Gbit/s", "sans.array.controllers=1"], "one-path/san", "db and web stop", "cures",
        others=("one-controller/array",)),
    Row(CEPH, [*NO_DISK, "networks.ring=1Gbit/s", *(f"nodes.pve{i}.nics=[lan, ring]" for i in (1, 2, 3)),
               "clusters.lab.networks={lan: none, ring: cluster}"], "one-path/ring", "db stays down", "cures"),
    Row(HYPER_V, ["sans.array.controllers=1"], "one-controller/array", "db and web stop", "cures"),
    Row(SITES, [SECOND_VM], "no-replica/town", "web stays down", "cures",
        "Enable-VMReplication -ComputerName 'main' -VMName 'web' -ReplicaServerName 'spare'",
        effect="@(Get-VMReplication -ComputerName main).Count -eq 2"),
    Row(SITES, ["vms.db.memory=4GiB", "vms.big={node: spare, memory: 4GiB}"], "replica-memory/village", "db stays down", "cures",
        others=("no-replica/village",)),
    Row(HYPER_V, REPLICA, "resync-window", "db waits for a resynchronisation", "cures", "-AutoResynchronizeEnabled $true", False,
        effect="(Get-VMReplication -VM (db)).AutoResynchronizeIntervalEnd -eq '23:59:59'"),
    Row(SITES, [], "replica-interval", "db loses 4 min 59 s of writes", "reduces", "-ReplicationFrequencySec 30", False,
        effect="(Get-VMReplication -VM (db)).ReplicationFrequencySec -eq 30"),
    Row(BARE, ["clusters.prod.isolation=240s"], "failover-wait/prod", "if a host dies", "reduces", "ResiliencyDefaultPeriod = 60",
        False, effect="(Get-Cluster).ResiliencyDefaultPeriod -eq 60"),
    Row(BARE, ["clusters.prod.isolation=0s"], "short-patience/prod", "is cut off for 45 s", "cures", "ResiliencyDefaultPeriod = 60",
        False),
    Row(HYPER_V, ["vms.db.failover.priority=low", "vms.db.memory=2GiB", "clusters.prod.failover.live-from=medium"], "moves-offline/prod",
        "in patch night", "cures", "MoveTypeThreshold -Value 1000", False),
    Row(BARE, ["clusters.prod.witness-state=failed"], "failed-witness prod", "db and web stay down", "cures", "Set-ClusterQuorum"),
    Row(CEPH, [*NO_DISK, "vms.db.lock=backup"], "lock db", "in patch night", "cures", "qm unlock 100"),
    Row(HYPER_V, ["networks.fast={rate: 25Gbit/s, team: 2, switches: 2}", "nodes.hv1.nics=[lan, san, fast]",
                  "nodes.hv2.nics=[lan, san, fast]", "clusters.prod.migration-networks=[lan]", "vms.db.memory=512MiB"],
        "migration-network/prod", "although there is fast", "cures", "MigrationExcludeNetworks",
        effect="(Get-ClusterResourceType 'Virtual Machine' | Get-ClusterParameter MigrationExcludeNetworks).Value "
               "-notmatch (Get-ClusterNetwork fast).Id"),
    Row(CEPH, ["clusters.lab.volumes.rbd.size=1GiB", "vms.db.disks=[{size: 960MiB, used: 960MiB, place: lab/rbd}]"], "no-rebuild/lab",
        "could not be rebuilt", "cures", "pveceph osd create"),
    Row(CEPH, [*NO_DISK, "clusters.lab.reboot=2min", "vms.web={cluster: lab, node: pve2, memory: 4MiB}",
               "clusters.lab.backup-jobs=[{schedule: '22:00', vms: [db, web], time-per-vm: 5min}]"],
        "backup-lock/lab", "the backup of 22:00", "cures", needs_person=False),
    Row(CEPH, [*NO_DISK, *OTHER_JOB], "no-backup/lab", "db is in no backup job", "not-run", "/cluster/backup --vmid 100 "),
    Row(CEPH, [*JOB, *OTHER_JOB, "clusters.lab.backup-jobs.0.vms=[db, web]", "clusters.lab.backup-jobs.0.node=pve2",
               "clusters.lab.ha.rules=[{resources: db, nodes: {pve1: 0, pve3: 0}, strict: true}]"],
        "only-replica/lab", "db is in no backup job", "not-run", needs_person=False, others=("one-part/pve1",)),
    Row(CEPH, ["clusters.lab.volumes.rbd.min-size=1"], "one-copy/lab/rbd", "only one OSD", "not-run"),
    Row(CEPH, [*NO_DISK, "vms.db.label=dns1.example", "vms.web={cluster: lab, node: pve1, memory: 4MiB, label: DNS2.example}"],
        "like-names", "have like names", "not-run", "--affinity negative --resources vm:100,vm:VMID", False),
    Row(BARE, ["vms.dc1..dc2={cluster: prod, node: hv1, memory: 4MiB}", "vms.app1={cluster: prod, node: hv1, memory: 4MiB}",
               "vms.app2={cluster: prod, node: hv2, memory: 4MiB}"],
        "like-names", "dc1 and dc2 have like names, and run on the same host;", "not-run", "'dc2').AntiAffinityClassNames = 'dc'", False,
        effect="(Get-ClusterGroup dc2).AntiAffinityClassNames -contains 'dc'"),
]


def expect(holds: object, what: str) -> None:
    if not holds:
        print(f"FAIL assess_causes.py: {what}", flush=True)


def arguments(world: str, sets: list[str]) -> list[str]:
    return [str(DATA / f"{world}.yaml"), *(f"--set={each}" for each in sets)]


def assess(program: str, row: Row, *options: str) -> tuple[int, dict[str, Any]]:
    """Returns the exit status, and the findings by their keys."""
    done = subprocess.run([program, "assess", *arguments(row.world, row.sets), "--json", "-", "--quiet", *options],
                          capture_output=True, text=True, check=False)
    expect(done.stdout, f"{row.key}: {done.stderr}")
    report = json.loads(done.stdout or '{"findings": [], "doubts": [], "events": []}')
    expect(not report["doubts"], f"{row.key}: {report['doubts']}")
    for event in report["events"]:
        lost = [harm for harm in event["harms"] if harm["effect"] in ("stays-down", "stops", "blocks") and harm["finding"] is None]
        expect(not lost, f"{row.key}: no finding has {lost} if {event['title']}")
    return done.returncode, {finding["key"]: finding for finding in report["findings"]}


def check_row(program: str, row: Row) -> set[str]:
    """Returns the causes of all findings."""
    status, findings = assess(program, row)
    wanted = STANDING[row.world] | set(row.others) | ({row.key} if row.needs_person else set())
    needing = {key.split("/")[0] if each["cause"] == "check" and key != row.key else key
               for key, each in findings.items() if each["needs_person"]}
    expect(needing == wanted, f"{row.key}: {sorted(needing)} need a person, not {sorted(wanted)}")
    expect(status == int(bool(wanted)), f"{row.key}: the status is {status}")
    expect(row.key in findings, f"{row.key} is not among {list(findings)}")
    for key, finding in findings.items():
        remedy = finding["remedy"] or {"result": None, "commands": [], "sets": []}
        expect(finding["cause"] != "unexplained", f"{row.key}: no cause is known for: {finding['title']}")
        expect(not remedy["sets"] or remedy["result"] != "not-run", f"{row.key}: the remedy of {key} was not run: {remedy}")
        if key == row.key:
            words = f"{finding['title']}; {finding['before']}"
            expect(row.harm in words, f"{key} says: {words}")
            expect(remedy["result"] == row.result, f"{key}: its remedy gives {remedy['result']}, not {row.result}")
            expect(row.command in "\n".join(remedy["commands"]), f"{key} has the commands {remedy['commands']}")
    expect(row.world != SITES or "resync-window" not in findings, f"{row.key}: a VM without its disk waits for a window")
    return {finding["cause"] for finding in findings.values()}


def check_findings(program: str) -> None:
    seen = set().union(*(check_row(program, row) for row in ROWS))
    causes = set(re.findall(r'\.name = "([a-z-]+)"', Path("search/assess/remedies.c").read_text()))
    expect(causes - seen == {"none", "unexplained"}, f"no row shows the causes {causes - seen}")


def check_commands(program: str, script: Path, world: str, rows: list[Row], sets: list[str]) -> None:
    """All blemishes stand in one world, so that PowerShell starts once. The name of db, as a pattern, would match that of web."""
    labels = ["vms.db.label=\"it's *[1]\"", "vms.web.label=\"it's web1\""] if world != SITES else []
    lines = ["$ErrorActionPreference = 'Stop'",
             "function db { Get-VM | Where-Object Name -NotMatch '(web|^dc|^app)' }",
             "function role { Get-ClusterGroup | Where-Object Name -EQ (db).Name }"]
    for row in rows:
        remedy = assess(program, row._replace(sets=row.sets + labels), "--quick")[1][row.key]["remedy"]
        commands = "\n".join(each for each in remedy["commands"] if "it''s web1" not in each)
        for placeholder, value in PLACEHOLDERS.items():
            commands = commands.replace(placeholder, value)
        if "Shut " in remedy["sentence"]:
            commands = f"db | Stop-VM -Force\n{commands}\ndb | Start-VM"
        lines += [f'"{row.key} before: $({row.effect})"', commands, f'"{row.key} after: $({row.effect})"']
    if labels:
        lines.append("if ((Get-ClusterGroup \"it's web1\").Priority -ne 2000) { throw 'a command has changed another VM' }")
    script.write_text("\n".join(lines) + "\n")

    scenario, *overrides = arguments(world, [each for row in rows for each in row.sets] + sets + labels)
    done = subprocess.run([program, "script", scenario, str(script), *overrides], capture_output=True, text=True, check=False)
    said = done.stdout + done.stderr
    missing = [each for row in rows for each in (f"{row.key} before: False", f"{row.key} after: True") if each not in said]
    expect(not missing and done.returncode == 0, f"status {done.returncode}, without {missing}:\n{said}")


def check_all_commands(program: str, script: Path) -> None:
    rows = [row for row in ROWS if row.effect]
    check_commands(program, script, HYPER_V, [row for row in rows if row.world != SITES], ["clients.vote={nics: [lan]}"])
    check_commands(program, script, SITES, [row for row in rows if row.world == SITES], [])


if __name__ == "__main__":
    if sys.argv[2] == "findings":
        check_findings(sys.argv[1])
    else:
        check_all_commands(sys.argv[1], Path(sys.argv[3]) / "remedies.ps1")
