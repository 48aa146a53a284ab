// Package docs tests the manual. It checks the links of all Markdown files, and runs the commands of the README and of the
// tutorial pages in namespaces. Package tests/internal/manual describes how a page marks its commands.
//
// The nodes here have stand-ins for systemctl, scp and sudo, in testdata/shell.sh. TestManual in tests/packages follows the
// same pages, and those on installation and Pacemaker, with the real programs.
//
// -tags long adds the README's build, demo and installation.
//
// The package has tests only.
package docs
