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
CTL         := daemon/cmd/corosyncctl
SERVICES    := lcr/cmd/corosync-plugin lcr/cmd/corosync-fence
# These are symbolic links to corosync-tools. A link has the SELinux label of its target, so the tools to which a policy
# gives a label are files of their own: corosync-cfgtool (Fedora, RHEL) and corosync-cmapctl (Debian).
TOOL_NAMES  := $(addprefix corosync-,blackbox cpgtool keygen quorumtool xmlproc)
TOOLS       := $(filter-out $(addprefix %/,$(notdir $(SERVICES)) $(TOOL_NAMES)),$(patsubst %/main.go,%,$(wildcard libcorosync-go/cmd/*/main.go)))
SIMULATOR   := daemon/cmd/corosync-vqsim
LAB         := daemon/cmd/corosync-lab
PROGRAMS    := $(DAEMON) $(CTL) $(SERVICES) $(SIMULATOR) $(LAB) $(TOOLS)
LINKS       := $(if $(filter %/corosync-tools,$(PROGRAMS)),$(TOOL_NAMES))
# no, all, or tools: all but the real-time processes, in which the dynamic loader would let a preloaded library start threads.
PIE         ?= no
PIE_PROGRAMS := $(if $(filter all,$(PIE)),$(PROGRAMS),$(if $(filter tools,$(PIE)),$(filter-out $(DAEMON) $(SERVICES),$(PROGRAMS))))
$(if $(filter no tools all,$(PIE)),,$(error invalid PIE=$(PIE); want no, tools or all))
# These go to bin, everything else to sbin.
IN_BIN      := corosync-blackbox corosync-vqsim corosync-lab corosync-xmlproc
# The client libraries, as pkg-config and the linker know them, and the release whose interface they have.
CLIENT_LIBS := cpg cmap quorum votequorum cfg sam confdb evs pload coroipcc logsys corosync_common SaClm SaCkpt SaLck SaEvt SaMsg SaTmr SaAmf cman
API_VERSION ?= 3.2.0
# The packages set this to libqb: programs that are built against upstream's .pc files get -lqb from them.
PC_REQUIRES ?=
TAGS        ?=
# The version of Go's cryptographic module: the validated one, if the toolchain has it. It excludes the tag purego.
FIPS_MODULE ?= $(or $(GOFIPS140),$(if $(and $(wildcard $(shell $(GO) env GOROOT)/lib/fips140/certified.txt),$(if $(findstring purego,$(TAGS) $(GOFLAGS)),,yes)),certified,off))
LDFLAGS     ?=
# In a git work tree, the go command records the commit itself.
COMMIT      ?= $(if $(wildcard packaging/source-info),$(shell packaging/version commit))
COMMIT_FLAG := $(if $(COMMIT),-X github.com/corosync-go/corosync/libcorosync-go/version.commit=$(COMMIT))

# That file begins with targets of its own.
.DEFAULT_GOAL := all
include libcorosync-go/shim/libs.mk

export CGO_ENABLED ?= 0

.PHONY: all build lint pkgconfig install demo package release clean help

all: build

build: build-go libs ## compile the daemon and the tools into build/ (static, no cgo), and the C libraries

.PHONY: build-go check-arch
check-arch:
	@arch=$$($(GO) env GOARCH) && case $$arch in 386|arm|mips|mipsle) \
	  echo "corosync needs a 64-bit architecture, such as amd64, arm64, ppc64le or s390x; GOARCH is $$arch" >&2; exit 1;; esac

# $(call go-build,PROGRAMS,FLAGS)
go-build = $(if $(1),GOFIPS140=$(FIPS_MODULE) $(GO) build -trimpath $(2) -tags "$$(echo urfave_cli_no_docs $(TAGS) | tr ' ' $(COMMA))" \
  -ldflags "$(strip $(LDFLAGS) $(COMMIT_FLAG))" -o $(BUILDDIR)/ $(addprefix ./,$(1)))

# The go command would write through a link that the build of an earlier release has left.
build-go: check-arch
	@mkdir -p $(BUILDDIR)
	@for p in $(notdir $(PROGRAMS)); do [ ! -L $(BUILDDIR)/$$p ] || rm $(BUILDDIR)/$$p || exit 1; done
	$(call go-build,$(filter-out $(PIE_PROGRAMS),$(PROGRAMS)))
	$(call go-build,$(PIE_PROGRAMS),-buildmode=pie)
	@for n in $(LINKS); do ln -sf corosync-tools $(BUILDDIR)/$$n || exit 1; done

include tests/tests.mk

lint: ## gofmt, go vet, import rules, golangci-lint on new files
	@out=$$(gofmt -l $$(git ls-files '*.go')); if [ -n "$$out" ]; then echo "not gofmt-ed:" $$out; exit 1; fi
	$(GO) vet -tags cluster,system,long,timing,vm ./...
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
	@for p in $(PROGRAMS) $(LINKS); do n=$$(basename $$p); d=$(SBINDIR); \
	  case " $(IN_BIN) " in *" $$n "*) d=$(BINDIR);; esac; \
	  echo "$(INSTALL) $$n $(DESTDIR)$$d"; \
	  case " $(LINKS) " in \
	  *" $$n "*) ln -sfr $(DESTDIR)$(SBINDIR)/corosync-tools $(DESTDIR)$$d/$$n;; \
	  *) $(INSTALL) -m 0755 $(BUILDDIR)/$$n $(DESTDIR)$$d/$$n;; esac || exit 1; \
	  c=packaging/completion/corosync; [ $$p != $(CTL) ] || c=daemon/cmd/corosyncctl/internal/ctl/completion.bash; \
	  $(INSTALL) -D -m 0644 $$c $(DESTDIR)$(COMPLETIONDIR)/$$n || exit 1; done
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
	@$(INSTALL) -D -m 0644 packaging/augeas/corosync.aug $(DESTDIR)$(PREFIX)/share/augeas/lenses/corosync.aug
	@$(INSTALL) -D -m 0644 packaging/selinux/corosync-go.cil $(DESTDIR)$(PREFIX)/share/corosync/selinux/corosync-go.cil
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

release: ## build repositories, tarballs, the source archive, checksums and bills of materials in dist/release (GPG_KEY=name: sign them; ARCH: fewer architectures)
	packaging/release

clean: ## remove build/ and dist/
	rm -rf $(BUILDDIR) dist

help: ## print this list
	@sed -n 's/^\([a-z-]*\):[^#]*## \(.*\)/  \1\t\2/p' $(MAKEFILE_LIST) | expand -t 18
