# The relations and scripts of Fedora's corosync and of the packages that need it, around the C daemon of a Debian
# system: %%{system} is its root. Facts from the spec files of Fedora 41 and RHEL 9.
%global debug_package %{nil}
%global __os_install_post %{nil}

Name:     corosync
Version:  3.1.9
Release:  1.fc41
Summary:  Fedora's
License:  BSD-3-Clause
Requires: corosynclib%{?_isa} = %{version}-%{release}
Requires: libqb.so.100()(64bit)
AutoReqProv: no

%description
Fedora's.

%package -n corosynclib
Summary: Fedora's
Provides: libcfg.so.7()(64bit) libcfg.so.7(COROSYNC_CFG_0.82)(64bit) libcmap.so.4()(64bit) libcmap.so.4(COROSYNC_CMAP_1.0)(64bit)
Provides: libcpg.so.4()(64bit) libcpg.so.4(COROSYNC_CPG_1.0)(64bit) libquorum.so.5()(64bit) libquorum.so.5(COROSYNC_QUORUM_1.0)(64bit)
Provides: libvotequorum.so.8()(64bit) libvotequorum.so.8(COROSYNC_VOTEQUORUM_1.0)(64bit)
Provides: libsam.so.4()(64bit) libsam.so.4(COROSYNC_SAM_1.0)(64bit) libcorosync_common.so.4()(64bit)

%description -n corosynclib
Fedora's.

%package -n corosynclib-devel
Summary: Fedora's
Requires: corosynclib%{?_isa} = %{version}-%{release}
Provides: corosync-devel = %{version}

%description -n corosynclib-devel
Fedora's.

%package -n pacemaker
Summary: Relations
Requires: corosync >= 3.1.1 libcfg.so.7(COROSYNC_CFG_0.82)(64bit) libcmap.so.4(COROSYNC_CMAP_1.0)(64bit) libcpg.so.4(COROSYNC_CPG_1.0)(64bit)
Requires: libquorum.so.5(COROSYNC_QUORUM_1.0)(64bit) libcorosync_common.so.4()(64bit) libqb.so.100()(64bit)

%description -n pacemaker
Relations.

%package -n pcs
Summary: Relations
Requires: corosync >= 3.0 pacemaker

%description -n pcs
Relations.

%package -n dlm
Summary: Relations
Requires: corosync >= 3.1.0 libcfg.so.7(COROSYNC_CFG_0.82)(64bit) libquorum.so.5(COROSYNC_QUORUM_1.0)(64bit)

%description -n dlm
Relations.

%package -n sbd
Summary: Relations
Requires: libcmap.so.4(COROSYNC_CMAP_1.0)(64bit) libvotequorum.so.8(COROSYNC_VOTEQUORUM_1.0)(64bit)

%description -n sbd
Relations.

%package -n corosync-qdevice
Summary: Relations
Requires: corosync >= 2.4.0 corosynclib >= 2.4.0 libvotequorum.so.8(COROSYNC_VOTEQUORUM_1.0)(64bit)

%description -n corosync-qdevice
Relations.

# What Fedora's other packages provide.
%package -n rest
Summary: The rest of the system
Provides: /bin/sh /usr/sbin/useradd /sbin/ldconfig rtld(GNU_HASH) libqb.so.100()(64bit) libqb-devel pkgconfig(libqb) /usr/bin/pkg-config %{libc}

%description -n rest
The rest of the system.

%install
cd %{system}
install -D -t %{buildroot}/usr/sbin usr/sbin/corosync usr/sbin/corosync-*tool usr/sbin/corosync-cmapctl usr/sbin/corosync-keygen
install -D -m 644 -t %{buildroot}/usr/lib/systemd/system usr/lib/systemd/system/corosync.service
mkdir -p %{buildroot}/etc/sysconfig
echo 'COROSYNC_OPTIONS=""' >%{buildroot}/etc/sysconfig/corosync

%post
if [ $1 -eq 1 ]; then systemctl --no-reload preset corosync.service || :; fi
%preun
if [ $1 -eq 0 ]; then systemctl --no-reload disable --now corosync.service || :; fi

%files
/usr/sbin/*
/usr/lib/systemd/system/*
%config(noreplace) /etc/sysconfig/corosync
%files -n corosynclib
%files -n corosynclib-devel
%files -n pacemaker
%files -n pcs
%files -n dlm
%files -n sbd
%files -n corosync-qdevice
%files -n rest
