// Package docs tests the manual. It checks the links of all Markdown files, and runs the commands of the README and of the
// Operating pages in namespaces. Package tests/internal/manual describes how a page marks its commands, and lists the sections
// that other tests run, or none.
//
// The nodes here have only the programs of the package corosync, some essential utilities, and stand-ins for systemctl, journalctl,
// scp and sudo, in testdata/shell.sh. TestManual and TestManualOnBareNodes in tests/packages follow the same pages, and those on
// installation and Pacemaker, on Debian systems with the real package.
//
// -tags long adds the README's build, demo and installation, and the lab's page.
//
// The package has tests only.
package docs
