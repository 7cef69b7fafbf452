# Orrery: make run, make test, make bench, make install, make deps; make help lists all.
#
# One build directory for each set of options, so that variants live side by side:
#   make B=build/clang-asan CC=clang SAN=1 O=1
# A change of options in the same directory rebuilds what it concerns, for all that is made depends on a stamp of them.
.DEFAULT_GOAL := all
SHELL := /bin/bash
.DELETE_ON_ERROR:

B      ?= build
O      ?= 2
SAN    ?= 0
DEBUG  ?= 0
FUZZ   ?= 0
PLANTS ?= 0
WERROR ?= 0
# O is for the files in which runs spend their time, COLD_O for all others. With sanitizers, optimising those costs more than it saves.
COLD_O ?= $(if $(filter 2,$O),$(if $(filter 1,$(SAN)),0,g),$O)
# Debugging information: G=0 leaves the names of functions, G=1 adds line numbers, and G=2 variables.
G      ?= $(if $(filter 1,$(SAN)),1,$(if $(filter 1,$(DEBUG)),2,0))
# Link-time optimisation is for the plain build. A compiler cache cannot keep its result, so there it is off too.
LTO    ?= $(if $(filter-out 2-0000,$O-$(SAN)$(DEBUG)$(FUZZ)$(PLANTS))$(CCACHE_DIR)$(findstring ccache,$(CC)),0,1)
# PGO=1 first builds and runs a program that counts branches, and then optimises by that profile.
PGO    ?= $(if $(filter deb,$(MAKECMDGOALS)),1,0)
# The window is built where its libraries are. Unless VIZ=0, the targets that need it install them.
WANTS_VIZ := $(or $(VIZ),1)
VIZ    ?= $(if $(and $(wildcard /usr/include/SDL2/SDL_ttf.h /usr/local/include/SDL2/SDL_ttf.h),$(wildcard /usr/include/png.h /usr/local/include/png.h),$(wildcard /usr/include/webp/mux.h /usr/local/include/webp/mux.h)),1,0)
V      ?= 0
PREFIX ?= /usr/local
DESTDIR ?=

ifeq ($(origin CC),default)
CC := gcc
endif
# Precompiled headers, too, are for gcc without a cache.
PCH    ?= $(if $(filter-out gcc,$(CC))$(CCACHE_DIR),0,1)

# All cores, unless the caller says how many; a make inside a make takes its jobs from the outer one.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell nproc)
endif
MAKEFLAGS += --no-print-directory

WARN    := -Wall -Wextra -Wpedantic -Wconversion -Wshadow $(if $(filter 1,$(WERROR)),-Werror)
CFLAGS  := -std=c11 -D_GNU_SOURCE -g$G -pipe -fno-omit-frame-pointer -fno-strict-aliasing $(WARN) -I. -MMD -MP $(EXTRA_CFLAGS)
# Otherwise each forked plan looks up the same functions of the libraries again.
LDFLAGS := -Wl,-z,now $(EXTRA_LDFLAGS)
ifeq ($(SAN),1)
CFLAGS  += -fsanitize=address,undefined -fno-sanitize-recover=all
LDFLAGS += -fsanitize=address,undefined
endif
ifeq ($(FUZZ),1)
CFLAGS  += -fsanitize=fuzzer-no-link
endif
ifeq ($(DEBUG),1)
CFLAGS  += -DORRERY_DEBUG
endif
ifeq ($(PLANTS),1)
CFLAGS  += -DORRERY_PLANTS
endif

FOLDERS := $(shell scripts/folders.sh layer model)
LIBS    := -lyaml -ljansson -lpcap -luv -lmd -lcsv -lminizip -lexpat -lz -lm

# What paints a window or a PNG belongs to the program orrery-viz alone.
WINDOW_SOURCES := $(wildcard viz/window/*.c)
LIB_SOURCES  := $(filter-out $(WINDOW_SOURCES),$(sort $(foreach folder,$(FOLDERS),$(wildcard $(folder)/*.c $(folder)/*/*.c $(folder)/*/*/*.c))))
CLI_SOURCES  := $(sort $(wildcard cli/*.c cli/*/*.c))
PAGE_TEXTS   := $(sort $(wildcard report/*.css report/*.js))
# Programs for x86 guests are part of the library, whatever the host's processor and compiler are.
GUESTS       := $(filter-out guest,$(patsubst guests/%.c,%,$(sort $(wildcard guests/*.c))))
LIB_OBJECTS  := $(LIB_SOURCES:%.c=$B/%.o) $(if $(PAGE_TEXTS),$B/generated/page_texts.o) $(if $(GUESTS),$B/generated/guest_programs.o $B/generated/image_scripts.o)
TEMPLATES    := $(sort $(wildcard scenarios/templates/*.yaml))
TEMPLATE_SCRIPTS := $(filter-out $(TEMPLATES),$(sort $(wildcard scenarios/templates/*.*)))
CLI_OBJECTS  := $(CLI_SOURCES:%.c=$B/%.o) $(if $(TEMPLATES),$B/generated/templates.o) $(if $(wildcard packaging/commit.sh),$B/generated/commit.o)
ORRERY       := $(if $(CLI_SOURCES),$B/orrery)
WINDOW_OBJECTS := $(WINDOW_SOURCES:%.c=$B/%.o)
VIEWER       := $(if $(filter 0,$(VIZ)),,$(if $(WINDOW_SOURCES),$B/orrery-viz))
SUITE_FOLDERS := $(patsubst %/,%,$(sort $(dir $(wildcard tests/*/test_*.c tests/*/*/test_*.c))))
SUITES       := $(sort $(notdir $(SUITE_FOLDERS)))
TEST_SOURCES := $(sort $(wildcard tests/*/*.c tests/*/*/*.c))
FUZZERS      := $(patsubst tests/fuzz/fuzz_%.c,%,$(sort $(wildcard tests/fuzz/fuzz_*.c)))

# Frames and disk requests pass through many small functions of many files. For the programs and the installed library, these
# files are optimised as one. The result, hot.o, is plain machine code. A compiler that cannot do this builds without it.
# The files of the same folders that deal with logins, faults and the like are left out.
RARE_FILES  := nic/capture/% nic/%_fault.c nic/ip/icmp.c nic/tcp/tcp_handshake.c nic/tcp/tcp_profile.c san/disk/%_faults.c san/disk/disk_models.c \
               $(foreach end,array chap discover keys login manage recovery reserve text watch,san/iscsi/%_$(end).c) \
               $(patsubst %,san/scsi/scsi_%.c,atomic inquiry mode reserve_in reserve_out reserve_store sense thin)
HOT_FOLDERS := sim/kernel/% sim/machine/% sim/pages/% sim/runtime/% nic/% san/disk/% san/scsi/% san/iscsi/%
HOT_FILES   := $(filter-out $(RARE_FILES),$(filter $(HOT_FOLDERS),$(LIB_SOURCES)))
# These show in the profile of some benchmark or large cluster, and are optimised one by one. All other files are cold.
WARM_FILES  := sim/chance.c sim/crc32c.c sim/recording/recorder.c sim/recording/run_hash.c mmu/% cpu/x86/% cpu/float/% \
               cpu/board/board_turns.c cpu/board/board_interrupts.c cpu/chipset/apic.c vm/guest/% vm/hypervisor/balloon.c \
               san/vhd/vhd_blocks.c san/vhd/vhd_run.c $(patsubst %,cluster/ext4/ext4_%.c,cache extents files groups runs space super) \
               $(patsubst %,cluster/%.c,base/codec groups/groups memory/shares migration/migration_wire storage/storage_service) \
               $(patsubst %,cluster/volumes/csv_%.c,access channel file wire) san/share/share_wire.c vm/runtime/rt_vms.c \
               cluster/storage/file_map.c vm/hypervisor/vm_world.c san/vhdx/vhdx_table.c \
               $(patsubst %,cluster/members/%.c,heartbeats leases members members_wire supervisor transport raft/raft raft/raft_leader raft/raft_log) \
               $(patsubst %,testbed/%.c,calls/call_census calls/call_tap world/disk_witness world/world_luns) \
               $(patsubst %,cluster/migration/migration_%.c,filling rounds sender) cluster/replica/site_filter.c \
               $(patsubst %,cluster/storage/%.c,file_disk growing_file lun_member place) san/vhdx/vhdx_blocks.c san/vhdx/vhdx_space.c \
               $(patsubst %,cluster/pool/%.c,mirrored_io mirrored_links mirrored_marks mirrored_sessions pool_layout pool_server) \
               $(patsubst %,testbed/world/%.c,mirror_witness world_mirrors world_sans) cluster/volumes/csv_server.c \
               san/iscsi/iscsi_array.c san/iscsi/iscsi_paths_watch.c base/histogram.c checks/judge/judge.c checks/judge/judge_disks.c \
               checks/judge/readings.c search/fuzz/trials/observer.c \
               $(patsubst %,language/%.c,schema schema/schema_timeline load/loader load/loader_keys yaml/yaml_tree) \
               $(patsubst %,cluster/replica/%.c,site_receiver store/batch store/spool_index wire/replica_line wire/replica_wire) \
               tools/bench/bench_yardstick.c testbed/world/stored_vm.c language/files/blake2b.c viz/pagemap/% viz/paint/raster%
LEVEL        = -O$(if $(filter $(WARM_FILES) $(HOT_FILES),$<),$O,$(COLD_O))
if_taken     = $(shell echo 'int x;' | $(CC) $(1) -r -nostdlib -o /dev/null -x c - 2>/dev/null && echo $(1))
HOT_SOURCES := $(if $(filter 1,$(LTO)),$(HOT_FILES))
ifneq ($(HOT_SOURCES),)
HOT_LINK    := $(or $(call if_taken,-flto=auto -flinker-output=nolto-rel),$(call if_taken,-flto))
# Without the first flag gcc inlines nothing across files here. Vectors and `rep movs` slow down the short copies of this code.
HOT_FLAGS   := -fno-semantic-interposition -fomit-frame-pointer -fno-tree-vectorize -fno-tree-slp-vectorize \
               $(call if_taken,-mstringop-strategy=libcall)
# With PGO=1, gcc is also told which branches are taken, by the counts of a few short runs. What these never reach is
# optimised as usual. Both compilations get the same -dumpbase, from which the counts take their file name.
HOT_GUIDE   := $(if $(filter 1,$(PGO)),$(call if_taken,-fprofile-use -fprofile-partial-training --param=hot-bb-count-ws-permille=999 -Wno-missing-profile))
endif
HOT_OBJECTS := $(if $(HOT_LINK),$(HOT_SOURCES:%.c=$B/hot/%.o))
HOT         := $(if $(HOT_OBJECTS),$B/hot.o)
COUNTING    := $(if $(HOT_GUIDE),$(HOT_OBJECTS:$B/hot/%=$B/counting/%))
OTHER_OBJECTS := $(filter-out $(HOT_OBJECTS:$B/hot/%=$B/%),$(LIB_OBJECTS))
# What programs are linked with. It is liborrery.a with hot.o in the place of the files that it holds.
PROGRAM_LIBRARY := $B/$(if $(HOT),program.a,liborrery.a)

# Each set of precompiled headers, and the files that are compiled with it.
PRECOMPILED_SETS := language testbed cluster viz
HEADERS_language := $(patsubst %,language/%.h,scenario_vms scenario_timeline scenario_clusters scenario_networks schema)
HEADERS_testbed  := $(HEADERS_language) testbed/world/world.h checks/judge/facts.h testbed/run/run.h report/report.h
HEADERS_cluster  := rt/rt.h san/scsi/scsi.h cluster/base/codec.h
HEADERS_viz      := viz/history/history.h base/quantity.h
READERS_language := language/%
READERS_testbed  := cli/% search/% testbed/% report/% checks/% $(filter-out tools/import/%,$(filter tools/%,$(LIB_SOURCES)))
READERS_cluster  := cluster/% san/vhd% $(filter san/iscsi/% san/scsi/%,$(RARE_FILES))
READERS_viz      := viz/% records/% base/%

# On a terminal, recipes keep one line of progress. Elsewhere they name what they link. V=1 shows the commands, and V=files each file.
Q    := $(if $(filter 1,$(V)),,@)
LINE  = '  %-5s %s%s$(2)' $(1) $@ '$(progress)'
ifeq ($V,1)
tell  = :
else ifeq ($V,files)
tell  = printf $(call LINE,$(1),\n)
else ifneq ($(and $(MAKE_TERMOUT),$(filter-out dumb,$(TERM))),)
# The line is cut at the terminal's edge, and the cursor waits at its start, so that a compiler's message overwrites it.
tell  = printf '\033[?7l\033[K  %s%s\033[?7h\r' $@ '$(progress)'
clear := printf '\033[K'
else
tell  = $(if $(filter CC,$(1)),:,printf $(call LINE,$(1),\n))
endif
say   = @$(tell)
# One small shell for each file: a thousand starts of bash would show in the build's time.
$B/%.o: private SHELL := /bin/sh
compile = $Q[ -d $(@D) ] || mkdir -p $(@D); $(call tell,CC); $(CC) $(CFLAGS) $(1) -c -o $@ $<
# Which of the program's objects this one is, in the order in which they are made.
IN_ORDER := $(subst $() ,:,$(strip $(CLI_OBJECTS) $(OTHER_OBJECTS) $(COUNTING) $(HOT_OBJECTS)))
progress  = $(if $(findstring :$@:,:$(IN_ORDER):), ($(words $(subst :, ,$(firstword $(subst :$@:, ,first:$(IN_ORDER):)))) of $(words $(subst :, ,$(IN_ORDER)))))

## build
all: programs $B/liborrery.a                ## the programs and their library, in B (default: build); VIZ=0: without the window
	@$(clear)
programs: $(ORRERY) $(VIEWER)
	@$(clear)
.PHONY: all programs

# Stamps: rewritten only when what they hold has changed. The one of options makes objects, the one of names makes what is
# linked from them, so that a module that was deleted does not linger in an archive.
OPTIONS := $(CC) | $O $(COLD_O) $(WARM_FILES) $(RARE_FILES) $(HEADERS_testbed) $(HEADERS_cluster) $(HEADERS_viz) | $(filter-out -Werror,$(CFLAGS)) | $(LDFLAGS) | $(LIBS)
NAMES   := $(LIB_SOURCES) $(CLI_SOURCES) $(WINDOW_SOURCES) $(TEMPLATES) $(PAGE_TEXTS) $(GUESTS) $(TEST_SOURCES)
stamp    = @mkdir -p $(@D); printf '%s\n' $(quoted) | cmp -s - $@ || printf '%s\n' $(quoted) >$@
quoted   = '$(subst ','\'',$(1))'
$B/options.stamp: FORCE
	$(call stamp,$(OPTIONS))
$B/names.stamp: FORCE
	$(call stamp,$(NAMES))
$B/hot.stamp: FORCE
	$(call stamp,$(HOT_OBJECTS))
$B/hot/options.stamp: FORCE
	$(call stamp,$(OPTIONS) | $(HOT_FLAGS) | $(HOT_GUIDE))
FORCE:
.PHONY: FORCE

# Operations of the interpreter end by jumping to the next one (cpu/x86/x86_op.h): a frame pointer would cost each of them as much as what it does.
# Packing their few stores into vectors costs more than it saves.
$B/cpu/x86/%.o: CFLAGS += -fomit-frame-pointer -foptimize-sibling-calls -fno-tree-slp-vectorize
# With sanitizers its thousand generated functions would take minutes to optimise.
ifeq ($(SAN),1)
$B/cpu/x86/x86_sequences.o $B/cpu/x86/long/x86_long_sequences.o: LEVEL = -O0
endif
# SDL's headers would bring in those of all vector instructions, which take longer to read than the files themselves.
$B/viz/window/%.o: CFLAGS += -DSDL_DISABLE_IMMINTRIN_H

# The yardstick measures the machine, not the build.
$B/tools/bench/bench_yardstick.o: LEVEL = -O2 -fno-sanitize=all

$B/%.o: %.c $B/options.stamp
	$(call compile,$(LEVEL) $(PRECOMPILED))

# Reading its headers takes gcc as long as compiling a cold file, so those that most files of a folder need are read only once.
# A file must not define a name that they have. The build with clang still finds out whether it includes what it uses.
define PRECOMPILE # NAME FILES
$(1)_OBJECTS := $$(patsubst %.c,$B/%.o,$$(filter-out $$(WARM_FILES),$$(filter $(2),$$(LIB_SOURCES) $$(CLI_SOURCES))))
$$($(1)_OBJECTS): $B/headers/$(1).h.gch
$$($(1)_OBJECTS): private PRECOMPILED := -include $B/headers/$(1).h
endef
ifeq ($(PCH),1)
$(foreach name,$(PRECOMPILED_SETS),$(eval $(call PRECOMPILE,$(name),$(READERS_$(name)))))
endif
$B/headers/%.h.gch: $B/options.stamp
	@mkdir -p $(@D); printf '#include <%s>\n' string.h $(if $(filter-out cluster,$*),inttypes.h stdio.h stdlib.h) $(wildcard $(HEADERS_$*)) >$(basename $@)
	$Q$(CC) $(CFLAGS) -O$(COLD_O) -x c-header -c -o $@ $(basename $@)

$B/counting/%.o: %.c $B/hot/options.stamp
	$(call compile,-O$O $(HOT_FLAGS) -g0 -w -fprofile-generate -dumpbase $B/hot/$*)
$B/hot/counts.stamp: $(COUNTING) scripts/count-branches.sh $B/hot/options.stamp | $(CLI_OBJECTS) $(OTHER_OBJECTS)
	@find $B/hot -name '*.gcda' -delete
	$(call say,RUN)
	$Q$(CC) -fprofile-generate -o $B/counting/orrery $(COUNTING) $| $(LDFLAGS) $(LIBS)
	$Qscripts/count-branches.sh $B/counting/orrery
	@touch $@
$B/hot/%.o: %.c $B/hot/options.stamp $(if $(HOT_GUIDE),$B/hot/counts.stamp)
	$(call compile,$(HOT_FLAGS) -flto $(if $(HOT_GUIDE),-O$O $(HOT_GUIDE) -dumpbase $B/hot/$*,-O3))
$B/hot.o: $(HOT_OBJECTS) $B/hot.stamp
	$(call say,LTO)
	$Q$(CC) $(filter-out $(WARN),$(CFLAGS)) $(HOT_FLAGS) $(if $(HOT_GUIDE),-O$O $(HOT_GUIDE),-O3) $(HOT_LINK) -r -nostdlib -o $@ $(HOT_OBJECTS)

# What `orrery new` writes is part of the program.
$B/generated/templates.c: $(TEMPLATES) $(TEMPLATE_SCRIPTS) scripts/embed-table.sh $B/names.stamp
	@mkdir -p $(@D)
	@scripts/embed-table.sh cli/run/templates.h template templates $(TEMPLATES) >$@
	@scripts/embed-table.sh --endings cli/run/templates.h template template_scripts $(TEMPLATE_SCRIPTS) >>$@
$B/generated/templates.o: $B/generated/templates.c cli/run/templates.h $B/options.stamp
	$(compile)
# So are the looks of the HTML report, and its script.
$B/generated/page_texts.c: $(PAGE_TEXTS) scripts/embed-texts.sh $B/names.stamp
	@mkdir -p $(@D)
	@scripts/embed-texts.sh report/report_html.h $(PAGE_TEXTS) >$@
$B/generated/page_texts.o: $B/generated/page_texts.c report/report_html.h $B/options.stamp
	$(compile)

# Guest programs and firmware are committed as images, so that no run depends on this machine's compiler.
GUEST_NAMES  := $(sort $(GUESTS) speed.rom bios.rom agent spare.so voidstar.so relay monitor.so)
GUEST_IMAGES := $(GUEST_NAMES:%=$B/guests/%)
include $(wildcard guests/guests.mk)
guests:                                     ## compile guests/, and replace its committed images
$(GUEST_IMAGES): $B/guests/%: guests/images/% $B/guests/sources.stamp
	@cp $< $@
$B/guests/sources.stamp: $(GUEST_SOURCES)
	@mkdir -p $(@D) && touch $@
	@grep -v '^#' guests/images/sources.txt | sha256sum --check --status || \
	    echo "warning: guests/ has changed; 'make guests' compiles it" >&2
$B/generated/guest_programs.c: $(GUEST_IMAGES) scripts/embed-table.sh $B/names.stamp
	@mkdir -p $(@D)
	@scripts/embed-table.sh cpu/boot/guest_programs.h guest_program guest_programs $(GUEST_IMAGES) >$@
# So are the scripts that build and boot images.
$B/generated/image_scripts.c: $(wildcard packaging/image/*.sh packaging/image/*.py packaging/linux/debian.sh) scripts/embed-texts.sh
	@mkdir -p $(@D)
	@scripts/embed-texts.sh language/files/image_scripts.h $(filter packaging/%,$^) >$@
$B/generated/image_scripts.o: $B/generated/image_scripts.c language/files/image_scripts.h $B/options.stamp
	$(compile)
$B/generated/guest_programs.o: $B/generated/guest_programs.c cpu/boot/guest_programs.h $B/options.stamp
	$(compile)

# The objects of sources that are gone.
ORPHANS = $(filter-out $(LIB_OBJECTS) $(WINDOW_OBJECTS),$(foreach folder,$(FOLDERS),$(wildcard $B/$(folder)/*.o $B/$(folder)/*/*.o $B/$(folder)/*/*/*.o)))
$B/liborrery.a: $(LIB_OBJECTS)
$B/program.a: $(OTHER_OBJECTS) $(HOT)
$B/liborrery.a $B/program.a: $B/names.stamp
	$(call say,AR)
	@rm -f $@ $(ORPHANS)
	$Qar qcs $@ $(filter %.o,$^)

$B/orrery: $(CLI_OBJECTS) $(PROGRAM_LIBRARY) $B/names.stamp $B/hot.stamp
	$(call say,LINK)
	$Q$(CC) $(CFLAGS) -o $@ $(CLI_OBJECTS) $(PROGRAM_LIBRARY) $(LDFLAGS) $(LIBS)

# The window is a program of its own, so that `orrery` starts without SDL; it takes from the library only what reads and draws recordings.
$B/orrery-viz: $(WINDOW_OBJECTS) $(PROGRAM_LIBRARY) $B/names.stamp
	$(call say,LINK)
	$Q$(CC) $(CFLAGS) -o $@ $(WINDOW_OBJECTS) $(PROGRAM_LIBRARY) $(LDFLAGS) -lSDL2_ttf -lSDL2 -lpng -lwebpmux -lwebp -lyaml -lz

## first steps
DEPS ?= run test more image site strict
deps:                                       ## install the Debian packages that are missing (YES=1, NO_INSTALL=1, DEPS='run test ...')
	@VIZ=$(WANTS_VIZ) scripts/deps.sh $(DEPS)
run:                                        ## set up, build, and run scenarios/live-migration.yaml
	@VIZ=$(VIZ) scripts/deps.sh run
	@$(MAKE) programs
	@$B/orrery run scenarios/live-migration.yaml
window:                                     ## set up SDL, and build the window too
	@scripts/deps.sh run viz
	@$(MAKE) programs VIZ=1
check:                                      ## before a commit: goldens, regressions, and suites and linter for what changed (SINCE=COMMIT)
	@VIZ=$(VIZ) scripts/deps.sh run test strict
	@scripts/run-tests.sh --quick
test:                                       ## set up, then the suites, scripts and examples; ends with a line "N passed, N failed"
	@VIZ=$(VIZ) scripts/deps.sh run test bench
	@scripts/run-tests.sh
test-more:                                  ## set up, then what make test leaves out: tests that need large tools or take long
	@VIZ=$(WANTS_VIZ) scripts/deps.sh run test bench more image site strict deb
	@scripts/run-tests.sh --more
test-strict:                                ## set up, then the linter, and a build with sanitizers and invariant checks
	@VIZ=$(WANTS_VIZ) scripts/deps.sh run test strict
	@scripts/run-tests.sh --strict
test-long:                                  ## all three, and the array of builds, large goldens, fuzzing and full sweeps (PARTS='suite ...', RESUME=1)
	@VIZ=$(WANTS_VIZ) scripts/deps.sh run test bench more image site strict deb qemu long
	-@.ci/conda-tools
	@RESUME=$(RESUME) scripts/run-tests.sh --long $(PARTS)
bench: all                                  ## what orrery bench measures
	@$B/orrery bench
BENCH_OPTIONS = --orrery $B/orrery $(if $(RUNS),--runs $(RUNS)) $(ROWS)
bench-peers: $(ORRERY)                      ## ratios to the installed peers, beside their targets (ROWS='tcp-1g ...', RUNS=3, RELEASE=orrery of 0.1.0)
	@scripts/deps.sh bench
	@bench/peers.py $(if $(RELEASE),--release '$(RELEASE)') $(BENCH_OPTIONS)
bench-growth: $(ORRERY)                     ## time and memory at ten times the size (ROWS='memory vms nodes time', RUNS=3)
	@scripts/deps.sh bench
	@bench/growth.py $(BENCH_OPTIONS)
DEFAULT_BUILD := O=2 COLD_O=g G=0 LTO=1 PGO=0 SAN=0 DEBUG=0 FUZZ=0 PLANTS=0 EXTRA_CFLAGS= EXTRA_LDFLAGS=
timings:                                    ## measure the manual's timings that are missing, on an idle machine (RESTART=1, ROWS='...', TRY=1)
	@VIZ=0 scripts/deps.sh run test bench image qemu timings
	@$(MAKE) $(DEFAULT_BUILD) measure-timings
# The commit's name is left out of what identifies the build, because storing a figure changes it.
measure-timings: $(ORRERY)
	@unset MAKEFLAGS; bench/timings.py $(ROWS) --orrery $< --compiler "$$($(CC) --version | head -n 1)" $(if $(filter 1,$(RESTART)),--restart) \
	    $(if $(filter 1,$(TRY)),--try) --code $(PROGRAM_LIBRARY) $(filter-out %/commit.o,$(CLI_OBJECTS)); \
	    status=$$?; ORRERY=$< scripts/docs.sh write timings && exit $$status
help:                                       ## this list
	@awk -F':.*## ' '/^## / { print "\n" substr($$0, 4) } /^[a-z%][a-z% -]*:.*## / { printf "  make %-17s %s\n", $$1, $$2 }' Makefile packaging/install.mk
.PHONY: deps run window check test test-more test-strict test-long bench bench-peers bench-growth timings measure-timings help

## tests, one kind at a time
# Another implementation of the processor, that ours is compared with where it is installed.
UNICORN := $(if $(wildcard /usr/include/unicorn/unicorn.h),-lunicorn)
# Programs that can be told to have a planted bug: only the files that have one are compiled again, and linked before the library.
PLANTED_OBJECTS := $(patsubst %.c,$B/planted/%.o,$(shell grep -lE '_PLANTED|ORRERY_PLANTS' $(LIB_SOURCES) /dev/null))
PLANTED_SUITES  := $(sort $(shell awk '$$2 == "suite" { print $$3 }' $(wildcard tests/data/plants.txt) /dev/null))
$B/planted/%.o: %.c $B/options.stamp
	$(call compile,$(LEVEL) -DORRERY_PLANTS)
$B/planted/orrery: $(CLI_OBJECTS) $(PLANTED_OBJECTS) $B/liborrery.a
	$(call say,LINK)
	$Q$(CC) $(CFLAGS) -o $@ $^ $(LDFLAGS) $(LIBS)
planted: $B/planted/orrery $(PLANTED_SUITES:%=$B/planted/suites/%)
.PHONY: planted
# The rigs of tests/lib that a suite is linked with, besides the files of its own folder.
RIGS_cluster   := fake_rt
RIGS_raft      := fake_rt
RIGS_ext4      := scsi/rig scsi/memory ext4/volume
RIGS_storage   := ext4/volume
RIGS_scsi      := scsi/rig scsi/memory
RIGS_vhd       := scsi/rig scsi/memory fake_rt
RIGS_vhdx      := vhdx/file vhdx/mutation
RIGS_iscsi     := iscsi/rig iscsi/client iscsi/judge
RIGS_initiator := iscsi/client iscsi/judge
RIGS_shares    := shares/rig shares/user shares/meddler
RIGS_guests    := guests/fixture guests/shared_disk
RIGS_linux     := guests/fixture guests/shared_disk
RIGS_groups    := migration/rig
RIGS_migration := migration/rig
RIGS_luns      := scenario_run
RIGS_members   := scenario_run
RIGS_orders    := scenario_run
RIGS_plans     := scenario_run
RIGS_pool      := scenario_run
RIGS_checkup   := scenario_run
RIGS_calls     := scenario_run
RIGS_promises  := scenario_run
RIGS_replica   := scenario_run
RIGS_testbed   := scenario_run
RIGS_vms       := scenario_run
RIGS_volumes   := scenario_run
RIGS_history   := output_run
RIGS_outputs   := output_run
RIGS_views     := output_run scenario_run
RIGS_x87       := x87/vendor
RIGS_x86_host  := x87/vendor

# A folder of tests/ that holds test_*.c is a Criterion suite, named after the last part of its path.
define SUITE_RULE
$B/suites/$(1): $(PROGRAM_LIBRARY)
$B/planted/suites/$(1): $$(PLANTED_OBJECTS) $B/liborrery.a
$B/suites/$(1) $B/planted/suites/$(1): $$(patsubst %.c,$B/%.o,$$(wildcard $(2)/*.c)) $$(RIGS_$(1):%=$B/tests/lib/%.o) $B/names.stamp
	@mkdir -p $$(@D)
	$$(call say,LINK)
	$$Q$$(CC) $$(CFLAGS) -o $$@ $$(filter %.o,$$^) $$(filter %.a,$$^) $$(LDFLAGS) -lcriterion -lm $$(LIBS) $$(if $$(filter x86_system,$(1)),$$(UNICORN))
endef
$(foreach folder,$(SUITE_FOLDERS),$(eval $(call SUITE_RULE,$(notdir $(folder)),$(folder))))

# Instructions that the suite x86_host runs on this machine's own processor: a 32-bit program without any library. Where none can be made the file is empty, and the
# suite says that it skips.
PROGRAM32 := -m32 -std=c11 -O2 -msse2 -ffreestanding -nostdlib -static -fno-pic -fno-stack-protector -fomit-frame-pointer \
             -fno-asynchronous-unwind-tables -Wall -Wextra -Werror -I. -Wl,-Ttext-segment=0x60000000 -Wl,--build-id=none
$B/suites/x86_host: $B/suites/x86_host.32
$B/suites/x86_host.32: tests/cpu/x86_host/process/process.c tests/cpu/x86_host/host_case.h $B/options.stamp
	@mkdir -p $(@D)
	$(call say,CC)
	$Q$(CC) $(PROGRAM32) -o $@ $< 2>$@.log || : >$@

check-%: $B/suites/%                        ## one suite: make check-sim
	$<
suites: $(SUITES:%=$B/suites/%)             ## build all suites, run none
list-suites:
	@echo $(SUITES)
unit: suites                                ## all suites, in this build only
	@set -e; for suite in $(SUITES); do $B/suites/$$suite; done
check-includes:                             ## who includes whom (scripts/include-rules.txt)
	@scripts/check-includes.sh
# A stale path in these lists would only make the build or the program slower, so nothing else notices it.
LISTED_SOURCES = $(WARM_FILES) $(RARE_FILES) $(HOT_FOLDERS) $(foreach name,$(PRECOMPILED_SETS),$(READERS_$(name)))
LISTED_HEADERS = $(foreach name,$(PRECOMPILED_SETS),$(HEADERS_$(name)))
STALE_PATHS    = $(strip $(foreach path,$(LISTED_SOURCES),$(if $(filter $(path),$(LIB_SOURCES) $(CLI_SOURCES)),,$(path))) \
                 $(filter-out $(wildcard $(LISTED_HEADERS)),$(LISTED_HEADERS)))
check-paths:                                ## every file that this Makefile optimises or precompiles exists
	@$(if $(STALE_PATHS),$(error no file matches $(STALE_PATHS)),:)
check-tidy:                                 ## no stray files, and no forms of code that have a replacement
	@scripts/check-tidy.py
check-walls: all                            ## what node software calls and keeps, and what the program is linked with
	@scripts/check-walls.sh $B
matrix:                                     ## the small goldens under eight sets of settings that cover every pair
	@scripts/matrix.sh
test-matrix:                                ## the same under every combination of settings (long)
	@scripts/matrix.sh --product
plants:                                     ## each planted bug of tests/data/plants.txt is found by its oracles
	@scripts/plants.sh
mutants:                                    ## how many one-line changes the tests notice (long; MUTANTS_OPTIONS=--help)
	@scripts/mutants.py $(MUTANTS_OPTIONS)
golden:                                     ## rewrite tests/data/golden from what the program does now
	@$(MAKE) all
	@scripts/golden.sh write
docs: all                                   ## rewrite the pages and schemas that the program prints itself
	@scripts/docs.sh write
site:                                       ## the manual as a web site with example reports, in B/site (IMAGES=0: no server's report)
	@VIZ=$(VIZ) scripts/deps.sh run site $(if $(filter 0,$(IMAGES)),,image)
	@$(MAKE) programs
	@scripts/site/build.py $(if $(filter 0,$(IMAGES)),--no-images) $B/orrery $B/site
	@echo "The site is in $B/site. Its search needs a web server: python3 -m http.server -b 127.0.0.1 -d $B/site"
screenshots: all                            ## paint the pictures of docs/guides/runs/window.md anew, from real runs
	@scripts/screenshots.sh write
validation: all                             ## run what others measured, and rewrite the pages on accuracy
	@scripts/docs.sh write docs/concepts/accuracy.md docs/internals/validation.md
validation-qemu: $(ORRERY) $B/qemu-guest    ## measure a real QEMU beside the model (CASES='idle ...', RUNS=3; KEEP=1 stores the figures)
	@scripts/deps.sh test qemu iperf
	@bench/qemu/validate.py --orrery $B/orrery --guest $B/qemu-guest $(if $(RUNS),--runs $(RUNS)) $(if $(KEEP),--keep) $(CASES)
validation-qemu-inside: $(ORRERY) $B/qemu-guest ## run its small cases with QEMU inside Orrery (CASES='100Mbit ...')
	@bench/qemu/inside.py --orrery $B/orrery --guest $B/qemu-guest $(CASES)
$B/qemu-guest: bench/qemu/guest.c $(GUEST_PARTS) guests/guest.h
	$(call say,GUEST)
	$Q$(GUEST_CC) $(GUEST_FLAGS) -o $@ $(filter %.c %.s,$^)
.PHONY: validation-qemu validation-qemu-inside suites list-suites unit check-includes check-paths check-tidy check-walls matrix test-matrix plants mutants golden docs site screenshots validation

# A fuzzer is a tests/fuzz/fuzz_NAME.c with LLVMFuzzerTestOneInput; tests/fuzz/corpus/NAME holds what it starts from.
$B/fuzz/%: $B/tests/fuzz/fuzz_%.o $B/liborrery.a $B/names.stamp
	@mkdir -p $(@D)
	$(call say,LINK)
	$Q$(CC) $(CFLAGS) -fsanitize=fuzzer -o $@ $< $B/liborrery.a $(LDFLAGS) $(LIBS)
fuzzers: $(FUZZERS:%=$B/fuzz/%)
.SECONDARY: $(FUZZERS:%=$B/tests/fuzz/fuzz_%.o)
FUZZ_SECONDS ?= 60
FUZZ_NAMES   ?= $(FUZZERS)
fuzz:                                       ## all fuzzers, or FUZZ_NAMES='a b', for FUZZ_SECONDS each (60)
	@$(MAKE) B=build/fuzz CC=clang SAN=1 O=1 FUZZ=1 fuzzers
	@FUZZ_SECONDS=$(FUZZ_SECONDS) scripts/fuzz.sh build/fuzz $(FUZZ_NAMES)
list-fuzzers:
	@echo $(FUZZERS)
.PHONY: fuzz fuzzers list-fuzzers

## layout
FORMATTED = $(shell git ls-files --cached --others --exclude-standard '*.c' '*.h' ':!bench/peers')
format:                                     ## let clang-format lay out all C files
	@scripts/deps.sh strict
	@clang-format -i $(FORMATTED)
check-format:                               ## say which are laid out otherwise
	@clang-format --dry-run -Werror $(FORMATTED)
lint:                                       ## clang-tidy and shellcheck, but for scripts/lint-exempt.txt
	@scripts/lint.sh
.PHONY: format check-format lint

include $(wildcard packaging/install.mk)
clean:                                      ## takes away all build directories
	rm -rf build
.PHONY: clean

-include $(wildcard $B/headers/*.d) $(LIB_OBJECTS:.o=.d) $(HOT_OBJECTS:.o=.d) $(COUNTING:.o=.d) $(PLANTED_OBJECTS:.o=.d) $(CLI_OBJECTS:.o=.d) $(WINDOW_OBJECTS:.o=.d) $(TEST_SOURCES:%.c=$B/%.d)
