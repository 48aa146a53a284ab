# Thin targets: each runs what it says. `make help` lists them.

GO          ?= go
DESTDIR     ?=
PREFIX      ?= /usr
LIBDIR      ?= $(PREFIX)/lib
SBINDIR     ?= $(PREFIX)/sbin
BINDIR      ?= $(PREFIX)/bin
MANDIR      ?= $(PREFIX)/share/man
SYSCONFDIR  ?= /etc
LOCALSTATEDIR ?= /var
SYSTEMDDIR  ?= $(PREFIX)/lib/systemd/system
COMPLETIONDIR ?= $(PREFIX)/share/bash-completion/completions
INCLUDEDIR  ?= $(PREFIX)/include
PCDIR       ?= $(LIBDIR)/pkgconfig
BUILDDIR    ?= build
INSTALL     ?= install

# Programs are found, not listed: a new tool is a new directory.
DAEMON      := daemon/cmd/corosync
PLUGIN_HOST := lcr/cmd/corosync-plugin
TOOLS       := $(filter-out %/corosync-plugin,$(patsubst %/main.go,%,$(wildcard libcorosync-go/cmd/*/main.go)))
SIMULATOR   := daemon/cmd/corosync-vqsim
LAB         := daemon/cmd/corosync-lab
PROGRAMS    := $(DAEMON) $(PLUGIN_HOST) $(SIMULATOR) $(LAB) $(TOOLS)
# These go to bin, everything else to sbin.
IN_BIN      := corosync-blackbox corosync-vqsim corosync-lab
# The client libraries, as pkg-config and the linker know them, and the release whose interface they have.
CLIENT_LIBS := cpg cmap quorum votequorum cfg sam confdb evs pload coroipcc logsys corosync_common SaClm SaCkpt SaLck SaEvt SaMsg SaTmr SaAmf cman
API_VERSION ?= 3.2.0
# The packages set this to libqb: programs that are built against upstream's .pc files get -lqb from them.
PC_REQUIRES ?=
TAGS        ?=
# The version of Go's cryptographic module: the validated one, if the toolchain has it. It excludes the tag purego.
FIPS_MODULE ?= $(or $(GOFIPS140),$(if $(and $(wildcard $(shell $(GO) env GOROOT)/lib/fips140/certified.txt),$(if $(findstring purego,$(TAGS) $(GOFLAGS)),,yes)),certified,off))
FUZZTIME    ?= 10s
DURATION    ?= 10m
LDFLAGS     ?=
SIM_MODES   := PARTIAL GUARDIANS ADMIN REPLACE SAFE LASTING
# Each step is the arguments of one make.
LONG_STEPS  ?= test-slow sim-modes sim-mutants fuzz chaos 'chaos COROSYNC_CHAOS_TRANSPORT=knet' soak compare 'bench PAGE=' microbench test-vm

# That file begins with targets of its own.
.DEFAULT_GOAL := all
include libcorosync-go/shim/libs.mk

export CGO_ENABLED ?= 0
export SEEDS SEED FIRST LOG

.PHONY: all build modules compat compat-baseline check test test-long test-slow test-vm race fuzz sim sim-modes sim-mutants chaos soak compare netns interop bench lint pkgconfig install demo package clean help

all: build

build: build-go libs ## compile the daemon and the tools into build/ (static, no cgo), and the C libraries

.PHONY: build-go check-arch
check-arch:
	@arch=$$($(GO) env GOARCH) && case $$arch in 386|arm|mips|mipsle) \
	  echo "corosync needs a 64-bit architecture, such as amd64, arm64, ppc64le or s390x; GOARCH is $$arch" >&2; exit 1;; esac

build-go: check-arch
	@mkdir -p $(BUILDDIR)
	GOFIPS140=$(FIPS_MODULE) $(GO) build -trimpath -tags "$(TAGS)" -ldflags "$(LDFLAGS)" -o $(BUILDDIR)/ $(addprefix ./,$(PROGRAMS))

check: ## quick tests, no root needed: go vet, import rules, compatibility, unit tests, 100 simulated clusters
	$(GO) vet ./...
	$(GO) run ./tests/runtests -short $$($(GO) list ./... | grep -v /tests/) ./tests/arch ./tests/compat ./tests/history ./tests/runtests
	SEEDS=$(or $(SEEDS),100) $(GO) test -count=1 -run 'TestSim$$' ./tests/sim

# Tests build programs in namespaces, which have no network: all modules are fetched before, also those of the releases.
modules:
	-$(GO) mod download
	@dir=$$(mktemp -d) && for commit in $(notdir $(wildcard tests/compat/testdata/releases/*)) $(RELEASE); do \
	  git archive -o $$dir/mod.tar $$commit go.mod go.sum 2>/dev/null && (cd $$dir && tar xf mod.tar && $(GO) mod download); \
	  done; rm -rf $$dir

compat: modules ## compare Go API, C symbols, flags, keys, JSON, metrics, routes and package names with the releases
	$(GO) run ./tests/runtests -run '^TestCompatible$$' ./tests/compat

compat-baseline: modules ## record the public interfaces of a new release: RELEASE=commit
	$(if $(RELEASE),,$(error usage: make compat-baseline RELEASE=commit))
	commit=$$(git rev-parse --verify --short=7 '$(RELEASE)^{commit}') && \
	  $(GO) test -count=1 -v -run '^TestBaselines$$' ./tests/compat -record $$commit

test: modules ## go vet and all tests; ends with a list of skipped tests and the reasons
	$(GO) vet ./...
	$(GO) run ./tests/runtests

test-long: ## everything that CI skips, for hours: test-slow, sim-modes, sim-mutants, fuzz, chaos on all transports, soak, compare, bench, microbench, test-vm
	@failed=; for step in $(LONG_STEPS); do $(MAKE) $$step || failed="$$failed 'make $$step'"; done; \
	  if [ -n "$$failed" ]; then echo "test-long: failed:$$failed"; exit 1; fi

test-slow: modules ## every test, including those that need COROSYNC_LONG_TESTS: measurements, Pacemaker, packages
	COROSYNC_LONG_TESTS=1 $(GO) run ./tests/runtests -serial -timeout 4h

test-vm: ## GFS2, OCFS2, sbd, the watchdog and durable checkpoints on Debian's kernel under QEMU
	COROSYNC_VM_TESTS=1 $(GO) test -count=1 -timeout 0 -v ./tests/vm

# The cluster tests run the daemon as a separate, uninstrumented process, and a simulated cluster has one goroutine.
# So for tests/ a sample that covers the harnesses' own goroutines is enough.
race: modules ## the race detector on the packages that use goroutines (needs gcc)
	CGO_ENABLED=1 $(GO) run ./tests/runtests -race -short -concurrent $$($(GO) list ./... | grep -v /tests/)
	CGO_ENABLED=1 SEEDS=10 $(GO) run ./tests/runtests -race -run '^TestSim$$|^TestThreeNodes$$/go' ./tests/sim ./tests/netns

fuzz: ## each fuzz target for FUZZTIME (default 10s)
	@$(GO) list ./... | while read p; do \
	  for f in $$($(GO) test -list '^Fuzz' $$p 2>/dev/null | grep '^Fuzz'); do \
	    echo "$(GO) test -run ^$$ -fuzz ^$$f\$$ -fuzztime $(FUZZTIME) -fuzzminimizetime 1s $$p"; \
	    $(GO) test -run '^$$' -fuzz "^$$f\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1s $$p || exit 1; \
	  done; done

sim: ## deterministic simulation: SEEDS=n clusters starting at seed FIRST, or replay SEED=x or PLAN=file with its log (LOG=debug: include daemon logs; PARTIAL=1: long partial partitions; GUARDIANS=1: crash notifiers; ADMIN=1: configuration changes; REPLACE=1: live upgrades; SAFE=1: safe messages; LASTING=1: availability under lasting faults)
	$(if $(PLAN),PLAN=$(abspath $(PLAN))) $(GO) test -count=1 -timeout 0 -v -run 'TestSim$$' ./tests/sim

sim-modes: ## SEEDS (default 5000) simulated clusters in each mode
	@for mode in '' $(SIM_MODES:%=%=1); do $(MAKE) sim $$mode SEEDS=$(or $(SEEDS),5000) || exit 1; done

chaos: ## random faults on corosync-go, upstream and mixed clusters: DURATION=1h in total, SEED=x to repeat
	COROSYNC_CHAOS=$(DURATION) COROSYNC_CHAOS_SEED=$(SEED) $(GO) test -count=1 -timeout 0 -v -run 'TestChaos$$' ./tests/netns

soak: ## replicated services under overlapping faults, checked for linearizability: five clusters in parallel for DURATION, SEED=x to repeat
	COROSYNC_SOAK=$(DURATION) $(GO) test -count=1 -timeout 0 -parallel 5 -v -run 'TestLinearizable$$' ./tests/replication

# Without a package argument, go test prints each result as it arrives.
compare: ## lasting faults on real clusters; lists where corosync-go is worse than the C daemon: SEEDS=n scenarios from seed FIRST, or SEED=x,y (JOBS=n at once; ROUNDS=n repeats; PUBLISH=1: write docs/comparison.md)
	COROSYNC_TEST_ARTIFACTS='$(abspath $(or $(COROSYNC_TEST_ARTIFACTS),$(BUILDDIR)/compare))' \
	  $(GO) test -C tests/compare -count=1 -timeout 0 $(if $(V),-v) -run '^TestCompare$$' -seeds $(or $(SEEDS),100) -first $(or $(FIRST),1) -seed '$(SEED)' \
	  $(if $(JOBS),-jobs $(JOBS)) $(if $(ROUNDS),-rounds $(ROUNDS)) $(if $(PUBLISH),-page '$(abspath docs/comparison.md)')

sim-mutants: ## mutation testing: the simulation must detect each injected bug; lists the survivors (MUTANTS=name,name: only those)
	MUTANTS="$(or $(MUTANTS),all)" $(GO) test -count=1 -timeout 0 -v -run 'TestMutants$$|TestCodeMutants$$' ./tests/sim

netns: ## real daemons in network namespaces (root or user namespaces)
	$(GO) run ./tests/runtests ./tests/netns

interop: ## interoperability with Debian's corosync, its clients, Pacemaker and qdevice
	$(GO) run ./tests/runtests ./tests/interop

PAGE ?= docs/performance.md
bench: modules ## measure against the C daemon, etcd and the latest release, and write the tables of docs/performance.md (TABLES='TestEtcd TestBesideC/knet': only those; PAGE=: write nothing)
	COROSYNC_BENCH=1 COROSYNC_BENCH_PAGE='$(abspath $(PAGE))' $(GO) test -count=1 -v -timeout 3h \
	  -run "$$(echo '$(strip $(TABLES))' | sed 's,[^ /][^ /]*,^&$$,g; s/ /|/g')" ./tests/bench

.PHONY: microbench
microbench: modules ## the Go benchmarks of the packages
	$(GO) test -count=1 -timeout 30m -run '^$$' -bench . -benchmem ./daemon/... ./lcr/... ./libcorosync-go/...

lint: ## gofmt, go vet, import rules, golangci-lint on new files
	@out=$$(gofmt -l $$(git ls-files '*.go')); if [ -n "$$out" ]; then echo "not gofmt-ed:" $$out; exit 1; fi
	$(GO) vet ./...
	$(GO) test -count=1 ./tests/arch
	GO=$(GO) .ci/lint-new-files

pkgconfig: ## generate the pkg-config files
	@mkdir -p $(BUILDDIR)
	@for l in corosync corosync-plugin $(CLIENT_LIBS); do f=lib$$l.pc; in=library; \
	  case $$l in corosync|corosync-plugin) f=$$l.pc; in=$$l;; coroipcc|cman) in=$$l;; Sa*) in=openais;; esac; \
	  sed 's|@PREFIX@|$(PREFIX)|; s|@LIBDIR@|$(LIBDIR)|; s|@INCLUDEDIR@|$(patsubst $(PREFIX)/%,$${prefix}/%,$(INCLUDEDIR))|; s|@VERSION@|$(API_VERSION)|'"; \
	  s|@NAME@|$$l|; s|@REQUIRES@|$(PC_REQUIRES)|; s|@SYSCONFDIR@|$(SYSCONFDIR)|; s|@LOCALSTATEDIR@|$(LOCALSTATEDIR)|" packaging/pkgconfig/$$in.pc.in > $(BUILDDIR)/$$f || exit 1; done

install: build install-libs ## install into DESTDIR; honours PREFIX LIBDIR SYSCONFDIR LOCALSTATEDIR SYSTEMDDIR COMPLETIONDIR WITH_LIBS=no
	$(INSTALL) -d $(DESTDIR)$(SBINDIR) $(DESTDIR)$(BINDIR) $(DESTDIR)$(MANDIR)/man5 $(DESTDIR)$(MANDIR)/man7 $(DESTDIR)$(MANDIR)/man8
	$(INSTALL) -d $(DESTDIR)$(SYSCONFDIR)/corosync/uidgid.d $(DESTDIR)$(SYSTEMDDIR)
	$(INSTALL) -d $(DESTDIR)$(LOCALSTATEDIR)/lib/corosync $(DESTDIR)$(LOCALSTATEDIR)/log/corosync
	@for p in $(PROGRAMS); do n=$$(basename $$p); d=$(SBINDIR); \
	  case " $(IN_BIN) " in *" $$n "*) d=$(BINDIR);; esac; \
	  echo "$(INSTALL) $$n $(DESTDIR)$$d"; $(INSTALL) -m 0755 $(BUILDDIR)/$$n $(DESTDIR)$$d/$$n || exit 1; \
	  $(INSTALL) -D -m 0644 packaging/completion/corosync $(DESTDIR)$(COMPLETIONDIR)/$$n || exit 1; done
	@if [ -f corosync.conf.example ]; then $(INSTALL) -m 0644 corosync.conf.example $(DESTDIR)$(SYSCONFDIR)/corosync/corosync.conf.example; fi
	@for u in $(wildcard packaging/systemd/*.service); do \
	  sed 's|/usr/sbin/|$(SBINDIR)/|g; s|=\(-*\)/etc/|=\1$(SYSCONFDIR)/|' $$u > $(BUILDDIR)/$$(basename $$u) && \
	  $(INSTALL) -m 0644 $(BUILDDIR)/$$(basename $$u) $(DESTDIR)$(SYSTEMDDIR)/ || exit 1; done
	@sed 's|/usr/sbin/|$(SBINDIR)/|; s|^/var/|$(LOCALSTATEDIR)/|' packaging/etc/logrotate > $(BUILDDIR)/logrotate
	@for f in packaging/etc/default:default $(BUILDDIR)/logrotate:logrotate.d; do t=$(DESTDIR)$(SYSCONFDIR)/$${f#*:}/corosync; \
	  [ -e $$t ] || $(INSTALL) -D -m 0644 $${f%:*} $$t || exit 1; done
	@t=$(DESTDIR)$(SYSCONFDIR)/default/corosync-notifyd; [ -e $$t ] || $(INSTALL) -D -m 0644 packaging/etc/notifyd $$t
	@t=$(DESTDIR)$(SYSCONFDIR)/dbus-1/system.d/corosync-signals.conf; [ -e $$t ] || $(INSTALL) -D -m 0644 packaging/etc/corosync-signals.conf $$t
	@$(INSTALL) -D -m 0644 packaging/etc/COROSYNC-MIB.txt $(DESTDIR)$(PREFIX)/share/snmp/mibs/COROSYNC-MIB.txt
	@for f in packaging/monitoring/dashboard.json packaging/monitoring/alerts.yml; do \
	  $(INSTALL) -D -m 0644 $$f $(DESTDIR)$(PREFIX)/share/corosync/monitoring/$$(basename $$f) || exit 1; done
	@for m in $(wildcard packaging/man/*.[1-8]); do $(INSTALL) -D -m 0644 $$m $(DESTDIR)$(MANDIR)/man$${m##*.}/$$(basename $$m) || exit 1; done

# Without our libraries, these files would shadow those of the distribution's.
.PHONY: install-dev
install-dev: pkgconfig
	$(INSTALL) -d $(DESTDIR)$(PCDIR) $(DESTDIR)$(MANDIR)/man3
	@for h in $(HEADERS:include/%=%); do $(INSTALL) -D -m 0644 include/$$h $(DESTDIR)$(INCLUDEDIR)/$$h || exit 1; done
	$(INSTALL) -m 0644 $(patsubst %,$(BUILDDIR)/lib%.pc,$(CLIENT_LIBS)) $(BUILDDIR)/corosync.pc $(BUILDDIR)/corosync-plugin.pc $(DESTDIR)$(PCDIR)/
	GOOS= GOARCH= CGO_ENABLED=0 $(GO) run ./packaging/gen man3 include/corosync $(BUILDDIR)/man3
	$(INSTALL) -m 0644 $(BUILDDIR)/man3/*.3 $(DESTDIR)$(MANDIR)/man3/

demo: build ## run a three-node cluster on this machine for half a minute; no root needed (DEMOFLAGS=-cluster: never fall back to one node)
	$(GO) build -trimpath -o $(BUILDDIR)/demo ./tests/demo
	$(BUILDDIR)/demo -bin $(BUILDDIR) $(DEMOFLAGS)

package: ## build debs, rpms and apt and dnf repositories in dist/ (FORMAT=deb or rpm: one format; ARCH="amd64 arm64 ppc64le s390x": those architectures; GPG_KEY=name: sign them)
	packaging/packages all

clean: ## remove build/ and dist/
	rm -rf $(BUILDDIR) dist

help: ## print this list
	@sed -n 's/^\([a-z-]*\):[^#]*## \(.*\)/  \1\t\2/p' $(MAKEFILE_LIST) | expand -t 18
