// Package packages tests the packages as an administrator uses them: on whole Debian systems with systemd and
// Pacemaker, by apt alone. A system runs in namespaces on a copy-on-write layer, and is up in two seconds.
//
//	base system (mmdebstrap, made once)  ->  layer  ->  systemd as process 1  ->  apt-get install corosync
//
// The first run makes the base system and the packages, which takes minutes and needs Debian's package registry.
// The flag -dist names packages that are already built. Packages of releases are built from the history once, and kept beside
// the base systems.
// -tags long adds Debian 11 and 13, other architectures, clusters of three, dnf, failed upgrades, rollbacks, the transitional packages,
// corosyncctl under Pacemaker, and the manual's tutorial.
//
// The package has tests only.
package packages
