#include "language/schema/schema_prose.h"

#include <stddef.h>

const char schema_prose_introduction[] =
    "A scenario is one YAML file. It describes the hosts, networks, storage and VMs, a timeline\n"
    "of actions and faults, and the expected results.\n"
    "\n"
    "| Command | Purpose |\n"
    "|---|---|\n"
    "| `orrery check FILE` | List the errors, each with its line and column. Repetitions are "
    "listed by their lines, and errors that may only follow from another are left out. |\n"
    "| `orrery check FILE --resolved` | Print the scenario with every default filled in. |\n"
    "| `orrery run FILE` | Run it. |\n"
    "| `orrery docs KEY` | Explain one key or property with an example, such as `vms.guest.io`. |\n"
    "| `orrery schema` | Print the JSON Schema, for completion in an editor. |\n";

const char schema_prose_example[] =
    "# yaml-language-server: $schema=orrery.schema.json\n"
    "name: a busy web server migrates while its link loses frames\n"
    "networks:                       # a network is one switch, with a link to each NIC\n"
    "  lan:       {rate: 1Gbit/s, delay: 5us}\n"
    "  migration: {rate: 1Gbit/s, delay: 5us}\n"
    "nodes:\n"
    "  node1..node2: {cpu: intel/nehalem, cores: 8, memory: 32GiB, nics: [lan, migration]}\n"
    "clients:\n"
    "  alice: {nics: [lan]}\n"
    "vms:\n"
    "  web:\n"
    "    node: node1\n"
    "    memory: 1GiB\n"
    "    nics: [lan]\n"
    "    guest:\n"
    "      content: {zero: 25%, compressible: 50%}      # the rest does not compress\n"
    "      writers: [{pages: 64MiB, touch: 5000/s}]     # each write dirties a page\n"
    "timeline:\n"
    "  - {at: 0s, ping: {from: alice, to: web, every: 10ms}, as: ping}\n"
    "  - {at: 5s, live-migrate: {vm: web, to: node2, over: [migration]}, as: move}\n"
    "  - {at: 6s, fault: {link: node2/migration, loss: 1%, for: 500ms}, as: noise}\n"
    "  - when: move.step == stop-copy\n"
    "    fault: {link: node2/migration, down: true, for: 50ms}\n"
    "    as: outage\n"
    "end: {when: move.end, then: 5s, at-most: 10min}\n"
    "expect:\n"
    "  - web.node == node2\n"
    "  - move.downtime < 500ms       # the outage costs one TCP time-out of 200 ms\n"
    "  - ping.longest-gap < 600ms\n"
    "  - {within: 10s, after: outage.end, holds: web.state == running}\n"
    "  - {never: web.paused-for > 1s}\n";

const char schema_prose_syntax[] =
    "## Names and ranges\n"
    "\n"
    "A name starts with a letter and continues with letters, digits, `-` and `_`. Networks,\n"
    "nodes, clients, VMs and timeline items (the *parts* of a scenario) share one namespace.\n"
    "A link is named `NODE/NETWORK`. A shared volume is named `CLUSTER/VOLUME`, or just `VOLUME`\n"
    "if no other volume has that name; the same holds for LUNs and shares.\n"
    "One name, quantity, condition or map may stand for a list of one, as in `nics: lan`.\n"
    "\n"
    "| Range | Example | Effect |\n"
    "|---|---|---|\n"
    "| as a key | `node1..node16:`, `n01..n16:` | Defines several parts. |\n"
    "| as a value | `web1..web8: {node: node1..node4}` | Assigns the names round-robin. |\n"
    "| in a list of a single part | `prod: {nodes: [hv1..hv3, spare]}` | Stands for all its names. "
    "|\n"
    "| in a timeline item | `as: move1..move8` | Makes one item for each name. |\n"
    "| in a condition | `when: move1..move8.end` | Gives each item one of the names. |\n"
    "\n"
    "So `{at: 5s, live-migrate: {vm: web1..web8, to: node2..node4}, as: move1..move8}` sends\n"
    "web1, web4 and web7 to node2. Without `as`, the longest range sets the number of items.\n"
    "If `as` is a single name, there is one item, and only its lists of names can have ranges.\n"
    "Within several parts or items, a range gives each of them one name, also in a list.\n"
    "\n"
    "In a timeline item, a list works like a range wherever a key takes one name, as in\n"
    "`fail-over: {vm: [sql, finance, web1..web4]}`. If there is an `as`, it needs a name for "
    "each.\n"
    "\n"
    "## Quantities\n"
    "\n"
    "A quantity needs its unit. Fractions are exact (`1.5s` is 1,500,000,000 ns), and a value\n"
    "finer than the resolution is an error. Only sizes and rates are rounded down, as in "
    "`255.87GiB`:\n"
    "memory and disks to whole pages. Common spellings such as `1 GiB` and `10 Gbps` work\n"
    "too; `docs/reference/formats.md` lists them, and `orrery docs limits` the limits "
    "of size.\n"
    "\n"
    "| Kind | Units | Example | Resolution |\n"
    "|---|---|---|---|\n"
    "| time | `ns us ms s min h` | `500ms` | 1 ns |\n"
    "| size | `B KiB MiB GiB TiB`, `kB MB GB TB` | `64MiB` | 1 B |\n"
    "| rate | `bit/s kbit/s Mbit/s Gbit/s`, `B/s kB/s MB/s GB/s KiB/s MiB/s GiB/s` | `1Gbit/s` | 1 "
    "bit/s |\n"
    "| frequency | `/s /min /h` | `5000/s` | 1/h |\n"
    "| share | `%` | `2.5%` | 0.0000001% |\n"
    "| drift | `ppm ppb` | `-20ppm` | 1ppb |\n"
    "| factor | none | `1.5` | 0.000000001 |\n"
    "| whole number | none | `10` | 1 |\n"
    "\n"
    "## YAML\n"
    "\n"
    "A scenario means the same in YAML 1.1 and 1.2. Values that the two read differently\n"
    "(`yes`, `off`, `1:30`, `010`, `1_000`, `1e3`, dates, `<<`) must be quoted. Anchors and\n"
    "aliases work; tags do not. Paths are relative to the file that contains them.\n"
    "\n"
    "## Overriding values\n"
    "\n"
    "`--set PATH=VALUE` replaces one value before the scenario is checked, or adds it.\n"
    "The path may lead into a short form, such as `networks.lan.rate` into `lan: 1Gbit/s`.\n"
    "If that adds a new part, a warning names the nearest existing one.\n"
    "The value `null` removes the key, so that its default applies.\n"
    "\n"
    "| Example | Selects |\n"
    "|---|---|\n"
    "| `--set vms.web.memory=2GiB` | a key of a part |\n"
    "| `--set vms.web.cds=null` | a key, to remove it |\n"
    "| `--set timeline.move.at=3s` | a timeline item by its `as` |\n"
    "| `--set timeline.0.ping.every=1s` | a list item by its index, from 0 |\n";

const char schema_prose_extends[] =
    "`extends` names a base scenario, or a list of them. The file then states only what differs.\n"
    "\n"
    "```yaml\n"
    "extends: my.yaml\n"
    "networks: {lan: {rate: 10Gbit/s}}      # maps are merged key by key\n"
    "vms: {web: {guest: null}}              # null removes a key\n"
    "expect: [move.total-time < 5s]         # timeline and expect are appended\n"
    "```\n"
    "\n"
    "A range or a name with `*` or `?` changes many parts of the base, as in\n"
    "`nodes: {hv*: {cores: 16}}`. A later entry wins over an earlier one, and a plain name over "
    "all.\n"
    "Where only one of several keys may be given, such as `at` and `when` in `end`, the key of\n"
    "the extending file replaces that of the base.\n"
    "A map adds to a short form of the base, as `--set` does: `policy: {rounds: 3}` keeps the\n"
    "`like` of `policy: qemu`. To replace that too, write `like`, or `like: null` for its "
    "default.\n"
    "A map without brackets also adds to the only element of a list, as `disks: {model: nvme}`\n"
    "does to `disks: [1TiB]`.\n"
    "Any other value, including a short form or a list, replaces that of the base.\n"
    "Paths are relative to the file that contains\n"
    "them. `orrery check FILE --resolved` prints the merged scenario; a recording stores it, and\n"
    "needs none of the base files. A scenario can extend at most 64 files, 16 levels deep, of\n"
    "4 MiB in total.\n";

const char schema_prose_parameters[] =
    "`parameters` lets a file take values from the file that `extends` it. So a file\n"
    "can describe one kind of part, and be extended once for each such part.\n"
    "\n"
    "```text\n"
    "# vm.yaml\n"
    "parameters: {name: null, memory: 1GiB}    # null: there is no default\n"
    "vms: {$name: {node: node1, memory: $memory}}\n"
    "expect: [$name.state == running]\n"
    "\n"
    "# cluster.yaml\n"
    "extends:\n"
    "  - hosts.yaml\n"
    "  - {file: vm.yaml, with: {name: web}}\n"
    "  - {file: vm.yaml, with: {name: db, memory: 4GiB}}\n"
    "```\n"
    "\n"
    "A parameter is written like a variable of `vary`, but is known only in its own\n"
    "file. A default may use the parameters before it, and a value under `with` may use the\n"
    "variables of `vary`. A file has at most 32 parameters.\n";

const char schema_prose_ranges[] =
    "`ranges` describes many worlds in one file. Its variables are used like those of `vary`.\n"
    "`orrery fuzz` draws their values anew for each plan; all other commands take the first.\n"
    "\n"
    "```yaml\n"
    "ranges: {count: 2..16, memory: 1MiB..8MiB, policy: [hyper-v, qemu, xen]}\n"
    "networks: {lan: 1Gbit/s}\n"
    "nodes:\n"
    "  node1..node$count: {memory: 1GiB, nics: [lan]}\n"
    "vms: {web: {node: node1, memory: $memory}}\n"
    "timeline: [{at: 1s, live-migrate: {vm: web, to: node2, policy: $policy}}]\n"
    "```\n"
    "\n"
    "| Form | Values |\n"
    "|---|---|\n"
    "| `2..16` | each whole number, if there are at most 64 |\n"
    "| `1MiB..6MiB` | doubling up to the end: 1, 2, 4 and 6 MiB |\n"
    "| `0%..80%` | from zero, eight equal steps |\n"
    "| `[hyper-v, qemu]` | those of the list |\n"
    "| `{idle: {}, busy: {load: 50%}}` | the same, with labels |\n"
    "\n"
    "Put the simplest value first: early values are drawn more often, and shrinking moves\n"
    "towards them. A combination that is not a valid scenario is drawn again. `vary` and\n"
    "`ranges` have at most 32 names together. `--set ranges.count=5` fixes one value.\n";

const char schema_prose_vary[] =
    "`vary` runs a scenario once for each combination of values and prints one table. Each\n"
    "combination is called a *cell*. `report` chooses the columns, and `best` marks a row.\n"
    "\n"
    "```yaml\n"
    "extends: my.yaml\n"
    "vary: {rate: [1Gbit/s, 10Gbit/s], memory: [1GiB, 4GiB]}\n"
    "networks: {lan: {rate: $rate}}\n"
    "vms: {web: {memory: $memory}}\n"
    "report: [move.downtime, {show: move.total-time, heading: total}]\n"
    "best: min move.downtime\n"
    "```\n"
    "\n"
    "| Form | Cells |\n"
    "|---|---|\n"
    "| `vary: {a: [1, 2], b: [3, 4]}` | four: every combination |\n"
    "| `vary: [{a: 1, b: 3}, {a: 2, b: 4}]` | two: the values change together |\n"
    "| `vary: {guest: {idle: {}, busy: {load: 50%}}}` | two, labelled `idle` and `busy` |\n"
    "\n"
    "`$rate` can stand alone, inside a text, or inside a key (`node1..node$count`). Write\n"
    "`${rate}` if a letter follows, and `$$` for a dollar sign. A variable that only\n"
    "expectations use gets no column.\n"
    "\n"
    "If a variable stands alone as an item of the timeline, as in `- $items`, its value can be\n"
    "one item or a list of items.\n"
    "\n"
    "| Option of `orrery run` | Effect |\n"
    "|---|---|\n"
    "| `--cell rate=1Gbit/s,memory=4GiB` | Runs one cell and prints its full report. |\n"
    "| `--set 'vary.rate=[100Mbit/s]'` | Replaces the values of a variable. |\n"
    "| `--csv OUT` | Writes the table for a spreadsheet. |\n";

const char schema_prose_conditions[] =
    "A condition compares properties of parts with quantities, words or each other. Conditions\n"
    "are used in `expect`, `when` and `end`.\n"
    "\n"
    "```\n"
    "web.node == node2\n"
    "move.downtime < 500ms and ping.lost <= 10\n"
    "move.bytes-sent / web.memory < 150%\n"
    "not (node1.state == running or web.paused-for > 1s)\n"
    "```\n"
    "\n"
    "## Operators and values\n"
    "\n"
    "- The operators, from lowest to highest precedence: `or`, `and`, `not`,\n"
    "  `== != < <= > >=`, `+ -`, `* /`. Put spaces around `-`, `*` and `/`, because names can\n"
    "  contain them. YAML needs quotes around a condition that contains `: ` or ` #`.\n"
    "- Units are checked. Dividing two quantities of one kind gives a factor; dividing a size\n"
    "  by a time gives a rate.\n"
    "- `move.total-time == 50s +- 10%` is true from 45 to 55 s.\n"
    "- Words (`running`, `stop-copy`, `node2`) are compared with `==` and `!=`.\n"
    "- An instant alone (`move.end`) means \"has happened\".\n"
    "- A percentile is `.p` and a percentage with up to four decimals: `ping.rtt.p99.95`. The\n"
    "  result is the nearest-rank value or up to 0.8% more, and never above the maximum.\n"
    "\n"
    "## Unknown values\n"
    "\n"
    "A property of something that has not happened is *unknown*. `unknown and false` is false,\n"
    "`unknown or true` is true, and any other expression that uses it is unknown. `when` waits\n"
    "until its condition is true.\n"
    "\n"
    "## Several parts at once\n"
    "\n"
    "In a name, `*` matches any characters except `/`, and `?` matches one: `web*`, `node2/*`.\n"
    "A pattern selects all matching parts that have the property, and must match at least one.\n"
    "`vms/*` selects only VMs, and `nodes/`, `clients/`, `sans/`, `clusters/` and `lines/` do the "
    "like.\n"
    "The name of an item that fires several `times` selects all its firings. Use a pattern\n"
    "inside one of these functions:\n"
    "\n"
    "| Function | Result |\n"
    "|---|---|\n"
    "| `each(move*.downtime) < 1s`, `each(move*.downtime < 1s)` | true if it holds for all |\n"
    "| `any(move*.step == stop-copy)` | true if it holds for at least one |\n"
    "| `count(web*.node == node2)` | the number of parts for which it holds |\n"
    "| `min(move*.downtime)`, `max(...)` | the smallest or largest value or instant |\n"
    "| `sum(node2/*.drops)`, `avg(...)` | the sum or the mean |\n"
    "\n"
    "All patterns inside one function must be the same. To compare two sets, nest functions:\n"
    "`each(web*.longest-pause < max(vip*.longest-pause))`. If an expectation fails, the report\n"
    "names the worst part first.\n"
    "\n"
    "Parts that cannot have a value are left out: VMs without disk I/O from `*.io.failed`, and,\n"
    "at the end of the run, VMs that the drain `empty` did not need to move from `empty-*`.\n"
    "Until a VM with `running: false` runs, expectations leave it out of failures, stalls and "
    "latencies.\n"
    "\n"
    "If the value of one part is unknown, `each` is unknown unless another part makes it false,\n"
    "and `any` unless another makes it true. `sum` and `avg` are unknown. `count`, `min` and\n"
    "`max` have bounds, which may decide a comparison: `count(move*.end) >= 3` is true as soon\n"
    "as three have ended.\n";

/* The page has one string for each line, because C limits the length of a string. */
const char *const schema_prose_limits[] = {
    ("If your input exceeds one of these limits, Orrery prints a message and exits with status "
     "2. Unless the table says otherwise, that takes less than a second and less than 100 MiB "
     "of memory. Each key also has its own range."),
    ("A row that names several things, separated by semicolons, gives their limits in the same "
     "order."),
    "",
    "## The simulated cluster",
    "",
    "| Input | What is limited | Limit |",
    "|---|---|---|",
    "| scenario | size of the file | 4 MiB |",
    "| | items in a list; names in a list | 100,000; 1,024 |",
    "| | length of a name; of a label | 63 characters; 255 bytes |",
    "| | names in a range such as `web1..web9` | 4,096 |",
    "| | networks, hosts, clients or VMs | 16,384 of each |",
    ("| | the sum of the `maximum` of all VMs with dynamic memory, where no VM counts for more "
     "than the largest host's memory | 64 TiB |"),
    "| | hosts in a cluster; networks of a cluster or machine | 64; 8 |",
    "| | shared volumes of a cluster; length of a file's path on a volume | 256; 255 bytes |",
    "| | WAN lines (`lines`); switches of a network | 64; 8 |",
    "| | drives of a pool, or OSDs of Ceph | 512 |",
    "| | size of a disk or pool; of a LUN or a disk of a VM | 1,024 TiB; 64 TiB |",
    "| | a disk's file on a shared volume or a share, with its metadata | less than 16 TiB |",
    ("| | data that a disk begins with (`used`) | the disk's size, and the space on its "
     "storage |"),
    ("| | `iops`; `latency`; `throughput` of a disk | 20,000,000; 1 us to 1 s; 1 MB/s to 1 "
     "TB/s |"),
    ("| | disks of a VM; IDE disks; attached SCSI disks; disks that are resized | 512; 16; "
     "256; 128 |"),
    ("| | timeline items, counting their repetitions; repetitions of one item | 100,000; "
     "10,000 |"),
    ("| | the number of `drain` and `return` orders, multiplied by the number of VMs | 65,536 "
     "|"),
    "| | VMs of a cluster that one `drain` or `return` has to place | 3,000 |",
    "| `vary` | varied names; combinations of their values | 32; 10,000 |",
    ("| `orrery viz` | machines, networks, WAN lines and sites that are drawn; memory of a VM "
     "in the memory map | 256, 32, 16 and 8; 32 GiB |"),
    ("| `orrery run --real` | hosts, clients and controllers; data that all disks begin with | "
     "64; 2 GiB (checked only after the disks have been built) |"),
    ("| `orrery boot` | memory; ROM; Multiboot command line; segments of an ELF image | 3,584 "
     "MiB, or 64 GiB with 64-bit mode; 256 KiB; 3,856 characters; 37 |"),
    "| `orrery test` | seeds; parallel jobs | 100,000; 1,024 |",
    "| `orrery serve san` | LUNs; portals; CHAP users | 256; 16; 64 |",
    "| | a CHAP secret; its file | 12 to 255 bytes; 1 MiB |",
    "",
    "## Files",
    "",
    "| Input | What is limited | Limit |",
    "|---|---|---|",
    ("| any file that is read from a pipe | size | 64 MiB, or the limit for that kind of file "
     "if it is lower |"),
    "| scenario | nesting | 64 levels |",
    ("| | keys and values, with aliases and `$` expanded | 200,000, and one more for every 8 bytes "
     "of the file |"),
    "| | text, with aliases and `$` expanded | 16 MiB |",
    "| | values, with ranges expanded | 1,000,000 |",
    "| | keys in a map | 10,000 |",
    "| | YAML anchors | 1,000 |",
    "| | columns of `report` | 16, of 200 characters each |",
    "| | length of a frame filter, or of a guest's command line | 1,024 characters |",
    "| `extends` | files; depth; total size | 64; 16; 4 MiB |",
    "| expression | length | 4,096 characters |",
    "| | operators and operands; nesting; quantifiers | 512; 32; 16 |",
    "| number | value in its smallest unit; decimals | 2^63 - 1; 18 |",
    "| `--set` | keys in the dotted path | 32 |",
    "| trace | size of the file | 256 MiB |",
    "| | intervals; traced memory | 4,194,304; 16 TiB |",
    "| | ranges of pages | 67,108,864 (refusing more can take over a second) |",
    ("| | header lines; length of one header line; header, comments and padding together | "
     "100,000; 4 KiB; 16 MiB |"),
    ("| kernel, initrd, ROM or symbols in a scenario | size; also of a kernel's package or "
     "module | 4 GiB |"),
    ("| other local files of an image or a preparation | one file; a repository's key | 32 "
     "GiB; 64 MiB |"),
    ("| Compose project | one file; all files, with aliases and variables filled in; nesting; "
     "VMs | 1 MiB; 32 MiB; 32; 64 |"),
    "| guest with an image | services | 32 |",
    ("| | the guest's disks without `bus: scsi`, plus the different images of its services | "
     "14, or 13 with `as-installed` |"),
    ("| | size of a service's `env` and command words; number of variables and of words; all "
     "`text` of an image | 64 KiB; about 4,000 of each; 128 KiB |"),
    ("| inventory for `orrery import` | one file; all files of one import; number of files | "
     "32 MiB; 256 MiB; 256 |"),
    "| | a workbook when it is unpacked; the files in it; its sheets | 256 MiB; 4,096; 256 |",
    ("| | a workbook together with the text of its cells | 64 MiB (refusing a larger workbook, "
     "or a workbook with too many VMs, can take over a second) |"),
    "| | values in a JSON inventory; columns of a table that are read | 1,000,000; 1,024 |",
    ("| | hosts, volumes or VMs (a scenario file has room for only about 4,000 VMs); lines "
     "above a table's header | 16,384; 63 |"),
    "| report for `--since` | size; values | 256 MiB; 2,000,000 |",
    "| baseline | size; nesting | 1 GiB; 2,048 levels |",
    "| results of `orrery fuzz` | size; nesting | 1 GiB; 2,048 levels |",
    ("| image of a volume | size; data other than zeroes | 256 TiB; 8 GiB (estimated from a "
     "sample; if the estimate is within a few percent of the limit, Orrery first reads the "
     "whole image) |"),
    ("| | holes in a disk's file; extents of that file once the holes are filled | any number; "
     "131,072 |"),
    ("| exported VM | data other than zeroes in one file; the VM's description | 16 GiB "
     "(estimated as for the image of a volume); 4 MiB |"),
    "| recording | scenario and embedded files; names | 64 MiB; 64 MiB |",
    "| | kinds of records; named components; input files | 65,536; 1,048,576; 65,536 |",
    "| VHD | virtual size; block size; images in a chain | 2,040 GiB; 256 MiB; 64 |",
    ("| | entries of the block table; a parent's path when it is recorded | 16,777,216; 512 "
     "characters |"),
    ("| VHDX | virtual size; size of the file; block size; images in a chain | 64 TiB; 128 "
     "TiB; 1 to 256 MiB; 64 |"),
    "| | a log that has to be replayed; the changes in it | 64 MiB; 65,536 |",
    ("| | metadata that a differencing disk inherits; metadata that one edit changes; a "
     "parent's path when it is recorded | 32 MiB; 504 KiB; 4,096 characters |"),
    "| `orrery export` | columns of a CSV table | 4,096; further values are left out |",
    ("| request to `orrery session` | size; nesting; requests in a batch (a request beyond "
     "these limits gets an error, and the session goes on) | 1 MiB; 32 levels; 1,000 |"),
    ("| | expressions of a `get`; records of a `step`; clients that are served at once | "
     "10,000; 10,000; 32 |"),
    NULL,
};
