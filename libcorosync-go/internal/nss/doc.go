// Package nss resolves hosts, users and groups through the Name Service Switch, without cgo.
//
// A static executable cannot load NSS modules. The standard library covers the sources "files" and "dns"; for all others
// this package runs getent(1). If getent is missing or fails, the standard library's result applies.
//
// Every lookup may block for up to [Timeout]. The daemon must not call this package from its event loop.
package nss
