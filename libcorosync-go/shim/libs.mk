# The C libraries and the Go core behind them; included by the Makefile. Needs gcc, and cgo for the core only.

CC          ?= gcc
CFLAGS      ?= -O2 -g
SHIMDIR     := libcorosync-go/shim
COREDIR     := libcorosync-go/core
CORE        := libcorosync-go.so
# For forked children; see corefile.c.
CORE_COPIES := libcorosync-go-1.so libcorosync-go-2.so
# auto, patched or unpatched; see core/overlay.
RUNTIME     ?= auto
# no: only the daemon and the tools.
WITH_LIBS   ?= yes
# The headers: the project's own where they are, otherwise the installed ones.
SHIMINCLUDE := $(if $(wildcard include/corosync/cpg.h),-Iinclude)
HAVE_CC     := $(shell command -v $(firstword $(CC)) 2>/dev/null)

# name and version of each library; the first number is that of the soname.
LIBS               := corosync_common corosync-go-shim cpg cmap quorum votequorum cfg sam confdb evs pload coroipcc logsys SaClm SaCkpt SaLck SaEvt SaMsg SaTmr SaAmf cman
LIBVER_corosync_common := 4.0.0
LIBVER_corosync-go-shim := 1.0.0
LIBVER_cpg         := 4.1.0
LIBVER_cmap        := 4.1.0
LIBVER_quorum      := 5.1.0
LIBVER_votequorum  := 8.1.0
LIBVER_cfg         := 7.3.0
LIBVER_sam         := 4.4.0
LIBVER_confdb      := 4.1.0
LIBVER_evs         := 4.0.0
LIBVER_pload       := 4.0.0
LIBVER_coroipcc    := 4.0.0
LIBVER_logsys      := 4.0.0
LIBVER_SaClm       := 3.0.0
LIBVER_SaCkpt      := 3.0.0
LIBVER_SaLck       := 3.0.0
LIBVER_SaEvt       := 3.0.0
LIBVER_SaMsg       := 4.0.0
LIBVER_SaTmr       := 3.0.0
LIBVER_SaAmf       := 3.0.0
LIBVER_cman        := 3.0.0
LIBDEP_cman        := quorum votequorum cfg cmap cpg
LIBSRC_cman        := cman.c cman_cluster.c cman_data.c cman_device.c cman_events.c cman_nodes.c cman_unsupported.c
LIBDEP_sam         := quorum cmap
LIBSRC_sam         := sam.c sam_parent.c
LIBSRC_confdb      := confdb.c confdb_reader.c
LIBSRC_coroipcc    := coroipcc.c votequorum_1_4.c
LIBSRC_logsys      := logsys.c logsys_names.c logsys_output.c logsys_recorder.c
# The headers that differ in corosync 1.4 come first.
LIBFLAGS_coroipcc  := -Iinclude/corosync-1.4
HEADERS            := $(wildcard include/*.h include/*/*.h include/*/*/*.h)
# What a library is made of, if not of its own name, and what it links. The shared code has a soname of its own, because a
# program may also load the distribution's libcorosync_common.
LIBSRC_corosync_common := common.c
LIBSRC_corosync-go-shim := shim.c direct.c memory.c qbring.c loader.c corefile.c glibc.c greet.c coroipc.c lease.c
LIBDEP              = $(LIBDEP_$(1)) $(if $(filter corosync%,$(1)),,corosync-go-shim) $(filter-out $(1),corosync_common)
SONAME              = lib$(1).so.$(firstword $(subst ., ,$(LIBVER_$(1))))
LIBSRC              = $(addprefix $(SHIMDIR)/,$(or $(LIBSRC_$(1)),$(1).c))

# Exceptions: what a cancelled thread cleans up is then found by its return addresses. Without them it is a list of places on the
# stack, which a callback that is left by longjmp, or by an exception, leaves in the thread for its end to fall over.
SHIMFLAGS = -std=gnu11 -fPIC -fvisibility=hidden -fexceptions -Wall -Wextra -Wno-clobbered -Werror=implicit-function-declaration $(SHIMINCLUDE)
SHIMLINK  = -shared -Wl,-z,relro,-z,now,-z,defs -Wl,--hash-style=gnu -Wl,--as-needed -Wl,--enable-new-dtags,-rpath,\$$ORIGIN
GLIBC     = $(BUILDDIR)/glibc

# The path of the stand-ins must not reach the build ID, or the build would depend on its directory.
CORE_LDFLAGS = $(LDFLAGS) -X=runtime.godebugDefault=asyncpreemptoff=1,containermaxprocs=0,updatemaxprocs=0 \
  -buildid= -extldflags '-Wl,--build-id \"-L$(abspath $(GLIBC))\"'

.PHONY: libs libs-core
libs: ## compile the C libraries and their core into build/ (needs gcc)
ifeq ($(WITH_LIBS),no)
else ifeq ($(HAVE_CC),)
libs:
	@echo "no C compiler ($(CC)): the C libraries (libcpg.so.4, ...) are left out; the daemon and the tools are complete"
else
libs: libs-core $(foreach l,$(LIBS),$(BUILDDIR)/lib$(l).so.$(LIBVER_$(l))) $(BUILDDIR)/corosync-plugin-host
endif

$(GLIBC)/symbols: $(SHIMDIR)/glibc-stubs
	$(SHIMDIR)/glibc-stubs $(GLIBC) $(CC) || { rm -f $@; exit 1; }

# The process in which plug-ins of corosync 1.x run. They look for their functions in it.
# The inline atoi of glibc 2.38 and later would need that release.
$(BUILDDIR)/corosync-plugin-host: $(wildcard lcr/plugin/*.c lcr/plugin/*.h) $(call LIBSRC,logsys) $(SHIMDIR)/logsys_parts.h $(HEADERS) \
  $(SHIMDIR)/glibc-start.c $(GLIBC)/symbols
	$(CC) $(CFLAGS) -std=gnu11 -Wall -Wextra -D__NO_INLINE__ -fvisibility=hidden -rdynamic -Iinclude/corosync-1.4 -Iinclude -I$(GLIBC) \
	  -o $@ $(filter %.c,$^) -Wl,--wrap=__libc_start_main -L$(GLIBC) -lpthread -ldl

libs-core: check-arch $(GLIBC)/symbols
	arch=$$($(GO) env GOARCH) && GOARCH= CGO_ENABLED=0 CC="$(CC)" $(GO) run ./$(COREDIR)/overlay -go "$(GO)" -arch $$arch \
	  -runtime "$(RUNTIME)" -tags "netgo,$(TAGS)" $(if $(WITHOUT),-without $(WITHOUT)) -- \
	  -trimpath -ldflags "$(CORE_LDFLAGS)" -o $(BUILDDIR)/$(CORE) ./$(COREDIR)
	@rm -f $(BUILDDIR)/libcorosync-go.h
	@for copy in $(CORE_COPIES); do cp --remove-destination $(BUILDDIR)/$(CORE) $(BUILDDIR)/$$copy || exit 1; done

# When ld looks for a dependency, it prefers a copy that needs libc, which may be the distribution's. So each library needs libc.
define LIBRULE
$(BUILDDIR)/lib$(1).so.$(LIBVER_$(1)): $(call LIBSRC,$(1)) $(SHIMDIR)/$(1).map $(wildcard $(SHIMDIR)/*.h) $(HEADERS) $(COREDIR)/core.h $(SHIMDIR)/libs.mk $(GLIBC)/symbols $(foreach d,$(call LIBDEP,$(1)),$(BUILDDIR)/lib$(d).so.$(LIBVER_$(d)))
	$(CC) $(CFLAGS) $(LIBFLAGS_$(1)) $(SHIMFLAGS) $$(SHIMLINK) $(if $(filter corosync% coroipcc logsys,$(1)),-Wl$(COMMA)-z$(COMMA)nodelete) \
	  -Wl,-soname,$(call SONAME,$(1)) -Wl,--version-script=$(SHIMDIR)/$(1).map -o $$@ $(call LIBSRC,$(1)) \
	  -L$(BUILDDIR) $(addprefix -l,$(call LIBDEP,$(1))) -L$(GLIBC) -lpthread -ldl -Wl,--no-as-needed -lc
	@ln -sf lib$(1).so.$(LIBVER_$(1)) $(BUILDDIR)/$(call SONAME,$(1))
	@ln -sf $(call SONAME,$(1)) $(BUILDDIR)/lib$(1).so
endef
COMMA := ,
$(foreach l,$(LIBS),$(eval $(call LIBRULE,$(l))))

.PHONY: install-libs
install-libs:
ifneq ($(and $(HAVE_CC),$(filter-out no,$(WITH_LIBS))),)
install-libs: libs install-dev
	$(INSTALL) -d $(DESTDIR)$(LIBDIR)
	$(INSTALL) -m 0644 $(addprefix $(BUILDDIR)/,$(CORE) $(CORE_COPIES)) $(DESTDIR)$(LIBDIR)/
	$(INSTALL) -D -m 0755 $(BUILDDIR)/corosync-plugin-host $(DESTDIR)$(PREFIX)/lib/corosync/corosync-plugin-host
	@for l in $(foreach l,$(LIBS),$(l):$(LIBVER_$(l)):$(call SONAME,$(l))); do \
	  n=lib$${l%%:*}.so; v=$${l#*:}; s=$${v#*:}; v=$${v%%:*}; echo "$(INSTALL) $$n.$$v $(DESTDIR)$(LIBDIR)"; \
	  $(INSTALL) -m 0644 $(BUILDDIR)/$$n.$$v $(DESTDIR)$(LIBDIR)/$$n.$$v && \
	  ln -sf $$n.$$v $(DESTDIR)$(LIBDIR)/$$s && ln -sf $$s $(DESTDIR)$(LIBDIR)/$$n || exit 1; done
	@rm $(DESTDIR)$(LIBDIR)/libcorosync-go-shim.so # no program links it
endif
