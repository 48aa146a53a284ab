//go:build purego

package fips

// The runtime panics at startup if such a build is in FIPS mode.
const pureGo = true
