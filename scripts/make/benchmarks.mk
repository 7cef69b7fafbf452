# Measures the program.

## measurements
bench: programs                             ## what orrery bench measures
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
validation-qemu: $(ORRERY) $B/qemu-guest    ## measure a real QEMU beside the model (CASES='idle ...', RUNS=3; KEEP=1 stores the figures)
	@scripts/deps.sh test qemu iperf
	@bench/qemu/validate.py --orrery $B/orrery --guest $B/qemu-guest $(if $(RUNS),--runs $(RUNS)) $(if $(KEEP),--keep) $(CASES)
validation-qemu-inside: $(ORRERY) $B/qemu-guest ## run its small cases with QEMU inside Orrery (CASES='100Mbit ...')
	@bench/qemu/inside.py --orrery $B/orrery --guest $B/qemu-guest $(CASES)
validation-qemu-kvm: $(ORRERY) $B/qemu-guest ## measure post-copy with QEMU under KVM inside Orrery (CASES='light ...'; KEEP=1)
	@bench/qemu/validate.py --kvm --orrery $B/orrery --guest $B/qemu-guest $(if $(KEEP),--keep) $(CASES)
$B/qemu-guest: bench/qemu/guest.c $(GUEST_PARTS) guests/guest.h
	$(call say,GUEST)
	$Q$(GUEST_CC) $(GUEST_FLAGS) -o $@ $(filter %.c %.s,$^)
.PHONY: bench bench-peers bench-growth timings measure-timings validation-qemu validation-qemu-inside validation-qemu-kvm
