//go:build !linux

package nss

func dropRealTime(int) {}
