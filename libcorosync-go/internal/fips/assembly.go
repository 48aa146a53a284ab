//go:build !purego

package fips

const pureGo = false
