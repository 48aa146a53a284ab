# The test targets; included by the Makefile. docs/testing.md describes the tiers.

FUZZTIME   ?= 10s
# Each step is the arguments of one make.
LONG_STEPS ?= test-minimal test-slow test-timing test-vm sim-modes sim-large sim-constants sim-config sim-mutants admin fuzz compare 'bench PAGE=' microbench
export WITH SEEDS SEED FIRST LOG DURATION

# $(call run,TAGS,ARGUMENTS) is go test with a summary. Tests mostly wait, so many run at once; the harness limits the load.
# ARGS has further flags for go test. With SKIPS=file, a skip that the file does not list is a failure.
run = $(GO) test -json -count=1 -parallel 16 -tags '$(1)' $(2) $(ARGS) | $(GO) run -tags '$(1)' ./tests/internal/verdict -skips '$(SKIPS)'
# $(call packages,PATTERN,DIRECTORIES,SUFFIX) lists the packages with a matching line in a file *SUFFIX.go.
packages = $(sort $(dir $(shell grep -rlE --include='*$(3).go' --exclude-dir=testdata '$(1)' $(addprefix ./,$(2)))))
tagged = $(call packages,^//go:build.*$(1),daemon lcr libcorosync-go packaging tests,_test)
# The longest packages of the system tier start first.
LONGEST := $(addprefix ./tests/,capi interop netns packages platforms sim)
GOROUTINES := ^\s*go |\bchan\b|"sync(/atomic)?"|(time|context)\.AfterFunc|tests/onenode"

TIERS := check test test-system test-slow test-timing test-vm race compat netns interop
.PHONY: $(TIERS) test-long test-minimal modules compat-baseline fuzz sim sim-modes sim-large sim-constants sim-config sim-mutants admin chaos soak compare bench microbench
$(TIERS): SHELL := bash
$(TIERS): .SHELLFLAGS := -o pipefail -c

check: ## the tests of go test ./..., with a summary; needs no root, peer or network
	$(call run,,-p 4 ./...)

test: modules ## those of make check, and short tests on real clusters
	$(call run,cluster,-p 6 -timeout 20m $(call tagged,cluster) ./...)

test-system: modules ## the tests that need root or peers: the C daemon, Pacemaker, apt, cross compilers
	$(call run,system,-p 4 -timeout 45m $(LONGEST) $(call tagged,system))

test-long: ## all that CI leaves out, for hours; LONG_STEPS selects parts
	@failed=; for step in $(LONG_STEPS); do $(MAKE) $$step || failed="$$failed 'make $$step'"; done; \
	  if [ -n "$$failed" ]; then echo "test-long: failed:$$failed"; exit 1; fi

test-minimal: ## make demo and make test in a Debian with only Go, gcc and make, as a user and as root (needs root)
	tests/peers/minimal-root.sh user make -s demo test DEMOFLAGS=-cluster
	tests/peers/minimal-root.sh root make -s demo test DEMOFLAGS=-cluster

# One package at a time: the long cases of each can fill two CPUs, some at real-time priority.
test-slow: modules ## the cluster and system tiers, with their long cases
	$(call run,cluster$(COMMA)system$(COMMA)long,-p 1 -timeout 4h $(call tagged,(cluster|system)))

test-timing: modules ## the tests with limits on wall-clock time, one at a time; needs an idle machine
	$(call run,timing,-p 1 -timeout 2h $(filter-out %/bench/,$(call tagged,timing)))

test-vm: ## GFS2, OCFS2, sbd, the watchdog, durable checkpoints and other architectures, on Debian's kernels under QEMU
	$(call run,vm,-p 1 -timeout 0 $(call tagged,vm))

# The cluster tests run the daemon as a separate, uninstrumented process, and a simulated cluster has one goroutine.
# So for tests/ a sample that covers the harnesses' own goroutines is enough. SEQUENTIAL are long computations on one goroutine.
SEQUENTIAL := TestCrowd|TestFullQueue|TestPredictionsMatchVotequorum|TestReservedNeverRefused|TestSchema|TestSchemaDrift
race: modules ## the race detector on the packages that use goroutines (needs gcc)
	CGO_ENABLED=1 $(call run,,-race -p 4 -skip '^($(SEQUENTIAL))$$' $(call packages,$(GOROUTINES),daemon lcr libcorosync-go tests/clustertest tests/kv))
	CGO_ENABLED=1 SEEDS=10 $(call run,cluster,-race -run '^TestSim$$|^TestThreeNodes$$/go' ./tests/sim ./tests/netns)

netns: ## real daemons in network namespaces (root or user namespaces)
	$(call run,cluster$(COMMA)system,-timeout 45m ./tests/netns)

interop: ## interoperability with Debian's corosync, its clients, Pacemaker and qdevice
	$(call run,system,-timeout 45m ./tests/interop)

# Tests build programs in namespaces, which have no network: all modules are fetched before, also those of the releases.
modules:
	-$(GO) mod download
	@dir=$$(mktemp -d) && for commit in $(notdir $(wildcard tests/compat/testdata/releases/*)) $(RELEASE); do \
	  git archive -o $$dir/mod.tar $$commit go.mod go.sum 2>/dev/null && (cd $$dir && tar xf mod.tar && $(GO) mod download); \
	  done; rm -rf $$dir

compat: modules ## compare Go API, C symbols, flags, keys, JSON, metrics, routes and package names with the releases
	$(call run,system,-run '^TestCompatible$$' ./tests/compat)

compat-baseline: modules ## record the public interfaces of a new release: RELEASE=commit
	$(if $(RELEASE),,$(error usage: make compat-baseline RELEASE=commit))
	commit=$$(git rev-parse --verify --short=7 '$(RELEASE)^{commit}') && \
	  $(GO) test -count=1 -tags system -v -run '^TestBaselines$$' ./tests/compat -record $$commit

fuzz: ## each fuzz target for FUZZTIME: a duration, as in 10s (the default) or 5m, or a count, as in 1000x
	@failed=; for p in $(call packages,^func Fuzz,daemon lcr libcorosync-go packaging tests); do \
	  for f in $$(sed -n 's/^func \(Fuzz[[:alnum:]_]*\).*/\1/p' $$p*_test.go); do \
	    echo "$(GO) test -run ^$$ -fuzz ^$$f\$$ -fuzztime $(FUZZTIME) -fuzzminimizetime 1s $$p"; \
	    $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1s $$p || failed="$$failed $$p$$f"; \
	  done; done; if [ -n "$$failed" ]; then echo "fuzz: failed:$$failed"; exit 1; fi

sim: SEEDS := $(or $(SEEDS),2000)
sim: ## deterministic simulation: SEEDS=n clusters starting at seed FIRST, or replay SEED=x or PLAN=file with its log (LOG=debug: include daemon logs; WITH="lasting silence": only plans with these options of docs/simulation.md)
	$(if $(PLAN),PLAN=$(abspath $(PLAN))) $(GO) test -count=1 -timeout 0 -tags system -v -run 'TestSim$$' ./tests/sim

sim-modes: ## make sim with 20,000 SEEDS, in which each pair of options occurs 100 times
	$(MAKE) sim SEEDS=$(or $(SEEDS),20000)

sim-large: ## make sim with 1,000 SEEDS of 8 to 128 nodes; make test-slow has the rings of 256
	$(MAKE) sim WITH="large $(WITH)" SEEDS=$(or $(SEEDS),1000)

sim-constants: ## the simulation with each constant of docs/constants.md halved and doubled, for SEEDS (default 100) seeds each
	SEEDS=$(or $(SEEDS),100) $(GO) test -count=1 -timeout 0 -tags system,long -v -run 'TestSafetyWithOtherConstants$$' ./tests/sim

sim-config: ## configuration transactions under faults: ten in each of SEEDS (default 1000) simulated clusters, or replay SEED=x
	SEEDS=$(or $(SEEDS),1000) $(GO) test -count=1 -timeout 0 -v -run 'TestSearch$$' ./daemon/internal/conf/transaction

admin: modules ## a random administrator on real nodes: 50 OPERATIONS in each of SEEDS (default 40), or replay SEED=x
	SEEDS=$(or $(SEEDS),40) OPERATIONS=$(or $(OPERATIONS),50) $(GO) test -tags system -count=1 -timeout 0 -parallel 4 -v -run 'TestAdministrator$$' ./tests/ctl

chaos: modules ## random faults on corosync-go, upstream and mixed clusters: DURATION=1h in total, SEED=x to repeat
	$(GO) test -tags system,long -count=1 -timeout 0 -v -run 'TestChaos$$' ./tests/netns

soak: modules ## replicated services under overlapping faults, checked for linearizability: five clusters in parallel for DURATION, SEED=x to repeat
	DURATION=$(or $(DURATION),10m) $(GO) test -tags cluster,long -count=1 -timeout 0 -parallel 5 -v -run 'TestLinearizable$$' ./tests/replication

# Without a package argument, go test prints each result as it arrives.
compare: modules ## lasting and passing faults on real clusters; lists where corosync-go is worse than the C daemon: SEEDS=n scenarios from seed FIRST, or SEED=x,y (JOBS=n at once; ROUNDS=n repeats; PUBLISH=1: write docs/comparison.md)
	COROSYNC_TEST_ARTIFACTS='$(abspath $(or $(COROSYNC_TEST_ARTIFACTS),$(BUILDDIR)/compare))' \
	  $(GO) test -C tests/compare -tags system -count=1 -timeout 0 $(if $(V),-v) -run '^TestCompare$$' -seeds $(or $(SEEDS),100) -first $(or $(FIRST),1) -seed '$(SEED)' \
	  $(if $(JOBS),-jobs $(JOBS)) $(if $(ROUNDS),-rounds $(ROUNDS)) $(if $(PUBLISH),-page '$(abspath docs/comparison.md)')

sim-mutants: ## mutation testing: the simulation must detect each injected bug; lists the survivors (MUTANTS=name,name: only those)
	MUTANTS="$(or $(MUTANTS),all)" $(GO) test -count=1 -timeout 0 -tags system -v -run 'TestMutants$$|TestCodeMutants$$' ./tests/sim

PAGE ?= docs/performance.md
bench: modules ## measure against the C daemon, etcd and the latest release, and write the tables of docs/performance.md (TABLES='TestEtcd TestBesideC/knet': only those; PAGE=: write nothing)
	$(GO) test -tags timing -count=1 -v -timeout 3h \
	  -run "$$(echo '$(strip $(TABLES))' | sed 's,[^ /][^ /]*,^&$$,g; s/ /|/g')" ./tests/bench -page '$(abspath $(PAGE))' $(ARGS)

microbench: modules ## the Go benchmarks of the packages
	$(GO) test -count=1 -timeout 30m -run '^$$' -bench . -benchmem ./daemon/... ./lcr/... ./libcorosync-go/...
