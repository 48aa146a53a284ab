# Packages under the names of Fedora and RHEL. `make package` fills %%{root} with make install, and says
# which version it is and which licences the bundled Go modules have; nothing is compiled here.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
%global _buildhost localhost
%global _build_id_links none

Name:     corosync
Summary:  Cluster engine: daemon and tools (Go implementation)
# The epoch keeps the distribution's next release from taking the place of this one unseen. The libraries
# have none: those of the distribution are as good.
Epoch:    1
Version:  %{version}
Release:  1
License:  %{license_corosync}
URL:      https://github.com/corosync-go/corosync
# Programs of the distribution need its libraries. They work with this daemon. They are required by soname,
# because the distributions name their packages differently. libcfg.so.7 came with corosync 3.
Requires: libcfg.so.7()(64bit) libcmap.so.4()(64bit) libcorosync_common.so.4()(64bit)
Requires: libcpg.so.4()(64bit) libquorum.so.5()(64bit) libvotequorum.so.8()(64bit)
Recommends: logrotate
Suggests: corosync-qdevice
# Until 0.4.0, /usr/sbin/corosync-plugin was in that package.
Conflicts: corosync-plugin < %{version}

%description
Corosync provides membership, quorum and totally ordered messaging for
high-availability clusters. Pacemaker and DLM are built on it.

This Go implementation is a drop-in replacement for corosync 3.2, compatible
with its wire protocol, client libraries and configuration files. It includes
a key-value service, a lock service and the other SA Forum services.

%package vqsim
Summary: Cluster engine: votequorum simulator
License: %{license_corosync_vqsim}
Epoch:   0

%description vqsim
corosync-vqsim shows how votequorum reacts to node failures and network
partitions. It simulates all nodes in one process, using the quorum section of
a corosync.conf.

%package plugin
Summary: Cluster engine: host for corosync 1.x plug-ins
License: BSD-3-Clause
Epoch:   0
# The host needs the corosync-plugin(8) of its release. The alternative permits the return to the distribution's daemon.
Requires: (corosync = 1:%{version}-%{release} or corosync < 1:0)

%description plugin
With this package, corosync runs service plug-ins that were written in C for
corosync 1.x, such as those of openais, as out-of-process components. The
services that come with corosync do not need it.

%package exporter
Summary: Cluster engine: Prometheus exporter
License: %{license_corosync_exporter}
Epoch:   0
Requires: corosync
Requires(pre): /usr/sbin/useradd

%description exporter
corosync-exporter exports membership, quorum, link and Totem metrics to
Prometheus. A Grafana dashboard and alert rules are included.

%package -n corosynclib
Summary: Cluster engine: client libraries
License: %{license_corosynclib}
Epoch:   0

%description -n corosynclib
The Corosync client libraries: libcpg, libcmap, libcfg, libquorum,
libvotequorum and libsam. Also included are libconfdb, libevs and libpload of
corosync 1.x, and libSaAmf, libSaCkpt, libSaClm, libSaEvt, libSaLck, libSaMsg
and libSaTmr of openais.

%package -n corosynclib-devel
Summary:  Cluster engine: development files
License:  BSD-3-Clause
Epoch:    0
Requires: corosynclib%{?_isa} = %{version}-%{release}
Requires: libqb-devel
Provides: corosync-devel = %{version}-%{release}
Provides: corosync-devel%{?_isa} = %{version}-%{release}

%description -n corosynclib-devel
Headers, manual pages and linker symlinks for building applications with the
client libraries.

%package -n libcoroipcc
Summary:  Cluster engine: corosync 1.x IPC client library
License:  BSD-3-Clause
Epoch:    0
Requires: corosynclib%{?_isa} = %{version}-%{release}

%description -n libcoroipcc
libcoroipcc connects applications to services written for corosync 1.x, such as
those that corosync-plugin runs.

%package -n libcoroipcc-devel
Summary:  Cluster engine: libcoroipcc development files
License:  BSD-3-Clause
Epoch:    0
Requires: libcoroipcc%{?_isa} = %{version}-%{release}
Requires: corosynclib-devel%{?_isa} = %{version}-%{release}

%description -n libcoroipcc-devel
Headers, manual pages and the linker symlink for building the clients of a
corosync 1.x service.

%package -n liblogsys
Summary: Cluster engine: corosync 1.x logging library
License: BSD-3-Clause
Epoch:   0

%description -n liblogsys
liblogsys writes the messages of applications written for corosync 1.x to
files, standard error and syslog, and keeps a flight recorder.

%package -n liblogsys-devel
Summary:  Cluster engine: liblogsys development files
License:  BSD-3-Clause
Epoch:    0
Requires: liblogsys%{?_isa} = %{version}-%{release}

%description -n liblogsys-devel
The header, manual pages and linker symlink for building applications with
liblogsys.

%package plugin-devel
Summary:  Cluster engine: development files for corosync 1.x plug-ins
License:  BSD-3-Clause
Epoch:    0
Requires: libcoroipcc-devel%{?_isa} = %{version}-%{release}
Requires: liblogsys-devel%{?_isa} = %{version}-%{release}

%description plugin-devel
Headers for building a service engine that corosync-plugin runs.

%package -n cmanlib
Summary:  Cluster engine: CMAN compatibility library
License:  BSD-3-Clause
Epoch:    0
Requires: corosynclib%{?_isa} = %{version}-%{release}

%description -n cmanlib
libcman lets applications written for the cluster manager of Red Hat Cluster
Suite 3, such as cman_tool and qdiskd, run on corosync.

%package -n cmanlib-devel
Summary:  Cluster engine: libcman development files
License:  BSD-3-Clause
Epoch:    0
Requires: cmanlib%{?_isa} = %{version}-%{release}

%description -n cmanlib-devel
The header and linker symlink for building applications with libcman.

# Successors of the packages of 3.1.7+go1. Obsoletes would erase corosync-go, whose script then stops and disables
# the service.
%package go
Summary:  Cluster engine: transitional package for the daemon and tools
License:  BSD-3-Clause
Epoch:    0
Requires: corosync >= 1:3.2.0+go

%description go
The daemon and tools are now in the package corosync.
This package is empty, and can be removed.

%package go-libs
Summary:  Cluster engine: transitional package for the client libraries
License:  BSD-3-Clause
Epoch:    0
Requires: corosynclib%{?_isa} >= 3.2.0+go

%description go-libs
The client libraries are now in corosynclib.
This package is empty, and can be removed.

%package go-dev
Summary:  Cluster engine: transitional package for the development files
License:  BSD-3-Clause
Epoch:    0
Requires: corosynclib-devel%{?_isa} >= 3.2.0+go

%description go-dev
The development files are now in corosynclib-devel.
This package is empty, and can be removed.

%install
cp -a %{root}/. %{buildroot}

%pre
%include %{live_upgrade}
read_options
if [ -e "$conf" ] && [ -z "${COROSYNC_SKIP_CHECK:-}" ]; then
    keeps_cipher "$conf" || exit 1
fi

# An upgrade restarts nothing: the administrator says when a node leaves. So a configuration that the new
# daemon refuses does no harm yet, but must be known.
%post
%include %{live_upgrade}
read_options
[ -x /usr/bin/systemctl ] && systemctl daemon-reload >/dev/null 2>&1 || :
if [ "$1" -eq 1 ]; then
    warn_of_cipher /usr/sbin/corosync
    # A unit that was enabled under corosync-go stays enabled.
    for unit in corosync.service corosync-notifyd.service; do
        { systemctl is-enabled "$unit" || systemctl --no-reload preset "$unit"; } >/dev/null 2>&1 || :
    done
elif [ -e "$conf" ] && ! reason=$(/usr/sbin/corosync -t $options 2>&1 >/dev/null); then
    echo "corosync: do not restart yet; the new daemon would fail to start with this configuration:" >&2
    echo "$reason" >&2
fi

%preun
if [ "$1" -eq 0 ] && [ -x /usr/bin/systemctl ]; then
    systemctl --no-reload disable --now corosync-notifyd.service corosync.service >/dev/null 2>&1 || :
fi

%posttrans
%include %{live_upgrade}
if ! daemon_is_running; then
    :
elif daemon_needs_restart; then
    echo "corosync: upgrade pending: the running daemon has no live upgrade support." >&2
    echo "Move the resources off this node, then run: systemctl restart corosync" >&2
else
    replace
fi

%postun plugin
%include %{live_upgrade}
# A downgrade to release 06049e7. A trigger on that version would also fire in an upgrade from it.
if [ "$1" -ge 1 ] && rpm --quiet -q corosync-plugin-3.2.0+go20261224.083958; then
    downgrade_services
fi

%postun
%include %{live_upgrade}
[ -x /usr/bin/systemctl ] && systemctl daemon-reload >/dev/null 2>&1 || :
# A downgrade to release 06049e7, which hides why a live upgrade failed.
if [ "$1" -ge 1 ] && daemon_is_running && rpm --quiet -q corosync-3.2.0+go20261224.083958; then
    replace
fi

# The file in uidgid.d names the user, and corosync starts with no unknown one.
%pre exporter
getent passwd corosync-exporter >/dev/null ||
    useradd --system --user-group --no-create-home --home-dir / --shell /sbin/nologin corosync-exporter

%post exporter
%include %{exporter_access}
grant_access
[ -x /usr/bin/systemctl ] && systemctl daemon-reload >/dev/null 2>&1 || :
if [ "$1" -eq 1 ] && [ -x /usr/bin/systemctl ]; then
    systemctl --no-reload preset corosync-exporter.service >/dev/null 2>&1 || :
fi

%triggerpostun exporter -- corosync
%include %{exporter_access}
[ "$2" -eq 0 ] || follow_daemon

%preun exporter
%include %{exporter_access}
if [ "$1" -eq 0 ]; then
    [ -x /usr/bin/systemctl ] && systemctl --no-reload disable --now corosync-exporter.service >/dev/null 2>&1 || :
    revoke_access
elif rpm --quiet -qf /etc/corosync/uidgid.d/corosync-exporter 2>/dev/null; then
    yield_to_earlier_release
fi

%postun exporter
[ -x /usr/bin/systemctl ] && systemctl daemon-reload >/dev/null 2>&1 || :
if [ "$1" -ge 1 ] && [ -x /usr/bin/systemctl ]; then
    systemctl try-restart corosync-exporter.service >/dev/null 2>&1 || :
fi

%post -n corosynclib -p /sbin/ldconfig
%postun -n corosynclib -p /sbin/ldconfig
%post -n libcoroipcc -p /sbin/ldconfig
%postun -n libcoroipcc -p /sbin/ldconfig
%post -n liblogsys -p /sbin/ldconfig
%postun -n liblogsys -p /sbin/ldconfig
%post -n cmanlib -p /sbin/ldconfig
%postun -n cmanlib -p /sbin/ldconfig

%files
%license /usr/share/licenses/corosync/LICENSE
%dir /usr/share/licenses/corosync
%license /usr/share/licenses/corosync/NOTICES
%dir /etc/corosync
%dir /etc/corosync/uidgid.d
%config(noreplace) /etc/corosync/corosync.conf.example
%config(noreplace) /etc/sysconfig/corosync
%config(noreplace) /etc/sysconfig/corosync-notifyd
%config(noreplace) /etc/logrotate.d/corosync
/usr/share/dbus-1/system.d/corosync-signals.conf
/usr/sbin/corosync*
/usr/bin/corosync-blackbox
/usr/bin/corosync-lab
/usr/bin/corosync-xmlproc
/usr/share/augeas/lenses/corosync.aug
/usr/lib/systemd/system/corosync*.service
/usr/share/snmp/mibs/COROSYNC-MIB.txt
/usr/share/bash-completion/completions/corosync*
/usr/share/man/man5/*
/usr/share/man/man7/*
/usr/share/man/man8/*
%exclude /usr/share/man/man8/corosync-vqsim.8*
%exclude /usr/share/bash-completion/completions/corosync-vqsim
%exclude /usr/sbin/corosync-exporter
%exclude /usr/lib/systemd/system/corosync-exporter.service
%exclude /usr/share/man/man8/corosync-exporter.8*
%exclude /usr/share/bash-completion/completions/corosync-exporter
%dir /var/lib/corosync
%dir /var/log/cluster

%files go
%files go-libs
%files go-dev

%files plugin
%license /usr/share/licenses/corosync/LICENSE
/usr/lib/corosync/corosync-plugin-host

%files vqsim
%license /usr/share/licenses/corosync/LICENSE
%dir /usr/share/licenses/corosync-vqsim
%license /usr/share/licenses/corosync-vqsim/NOTICES
/usr/bin/corosync-vqsim
/usr/share/man/man8/corosync-vqsim.8*
/usr/share/bash-completion/completions/corosync-vqsim

%files exporter
%license /usr/share/licenses/corosync/LICENSE
%dir /usr/share/licenses/corosync-exporter
%license /usr/share/licenses/corosync-exporter/NOTICES
%dir /etc/corosync/uidgid.d/read-only
%config(noreplace) /etc/corosync/uidgid.d/read-only/corosync-exporter
/usr/sbin/corosync-exporter
/usr/lib/systemd/system/corosync-exporter.service
/usr/share/corosync/monitoring
/usr/share/man/man8/corosync-exporter.8*
/usr/share/bash-completion/completions/corosync-exporter

%files -n corosynclib
%license /usr/share/licenses/corosync/LICENSE
%dir /usr/share/licenses/corosynclib
%license /usr/share/licenses/corosynclib/NOTICES
/usr/lib64/*.so.*
/usr/lib64/libcorosync-go*.so
%exclude /usr/lib64/libcoroipcc.so.*
%exclude /usr/lib64/liblogsys.so.*
%exclude /usr/lib64/libcman.so.*

%files -n libcoroipcc
%license /usr/share/licenses/corosync/LICENSE
/usr/lib64/libcoroipcc.so.*

%files -n libcoroipcc-devel
/usr/include/corosync-1.4
/usr/include/corosync/coroipc_types.h
/usr/include/corosync/coroipcc.h
/usr/include/corosync/cs_config.h
/usr/include/corosync/list.h
/usr/include/corosync/mar_gen.h
/usr/include/corosync/swab.h
/usr/lib64/libcoroipcc.so
/usr/lib64/pkgconfig/libcoroipcc.pc
/usr/share/man/man3/coroipcc_*

%files -n liblogsys
%license /usr/share/licenses/corosync/LICENSE
/usr/lib64/liblogsys.so.*

%files -n liblogsys-devel
%dir /usr/include/corosync
%dir /usr/include/corosync/engine
/usr/include/corosync/engine/logsys.h
/usr/lib64/liblogsys.so
/usr/lib64/pkgconfig/liblogsys.pc
/usr/share/man/man3/logsys_*

%files plugin-devel
/usr/include/corosync/engine
%exclude /usr/include/corosync/engine/logsys.h
/usr/include/corosync/lcr
/usr/lib64/pkgconfig/corosync-plugin.pc

%files -n cmanlib
%license /usr/share/licenses/corosync/LICENSE
/usr/lib64/libcman.so.*

%files -n cmanlib-devel
/usr/include/libcman.h
/usr/lib64/libcman.so
/usr/lib64/pkgconfig/libcman.pc

%files -n corosynclib-devel
/usr/include/corosync
%exclude /usr/include/corosync/coroipc_types.h
%exclude /usr/include/corosync/coroipcc.h
%exclude /usr/include/corosync/cs_config.h
%exclude /usr/include/corosync/list.h
%exclude /usr/include/corosync/mar_gen.h
%exclude /usr/include/corosync/swab.h
%exclude /usr/include/corosync/engine
%exclude /usr/include/corosync/lcr
%exclude /usr/lib64/pkgconfig/corosync-plugin.pc
%exclude /usr/lib64/pkgconfig/libcoroipcc.pc
%exclude /usr/lib64/pkgconfig/liblogsys.pc
%exclude /usr/share/man/man3/coroipcc_*
%exclude /usr/share/man/man3/logsys_*
/usr/include/openais
/usr/lib64/libSaAmf.so
/usr/lib64/libSaCkpt.so
/usr/lib64/libSaClm.so
/usr/lib64/libSaEvt.so
/usr/lib64/libSaLck.so
/usr/lib64/libSaMsg.so
/usr/lib64/libSaTmr.so
/usr/lib64/libcfg.so
/usr/lib64/libcmap.so
/usr/lib64/libconfdb.so
/usr/lib64/libcorosync_common.so
/usr/lib64/libcpg.so
/usr/lib64/libevs.so
/usr/lib64/libpload.so
/usr/lib64/libquorum.so
/usr/lib64/libsam.so
/usr/lib64/libvotequorum.so
/usr/lib64/pkgconfig/*
%exclude /usr/lib64/pkgconfig/libcman.pc
/usr/share/man/man3/*
