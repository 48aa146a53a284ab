package fips

import (
	"crypto/fips140"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
)

const kernelFlag = "/proc/sys/crypto/fips_enabled"

func kernelEnabled() bool {
	flag, err := os.ReadFile(kernelFlag)
	return err == nil && strings.TrimSpace(string(flag)) == "1"
}

// FollowKernel executes the program again in FIPS mode if the kernel's flag is set, because Go reads the setting only
// at startup. It returns nil if nothing is to be done. A fips140 setting in GODEBUG takes precedence.
func FollowKernel() error {
	godebug := os.Getenv("GODEBUG")
	if fips140.Enabled() || Setting() != "" || !kernelEnabled() {
		return nil
	}
	if pureGo {
		return errors.New("the kernel is in FIPS mode, which a build with the tag purego does not support; " +
			"build without it, or set GODEBUG=fips140=off")
	}
	if err := os.Setenv("GODEBUG", strings.TrimPrefix(godebug+",fips140=on", ",")); err != nil {
		return err
	}
	return fmt.Errorf("cannot restart in FIPS mode: %w", syscall.Exec(executable(), os.Args, os.Environ()))
}

// executable prefers the file's own path, because the kernel names the process after it.
func executable() string {
	const self = "/proc/self/exe"
	if path, err := os.Executable(); err == nil {
		named, err := os.Stat(path)
		if running, _ := os.Stat(self); err == nil && os.SameFile(named, running) {
			return path
		}
	}
	return self
}

// Setting returns the part of GODEBUG that selects the mode, such as "fips140=on", or "" if there is none.
func Setting() string {
	for _, s := range slices.Backward(strings.Split(os.Getenv("GODEBUG"), ",")) {
		if strings.HasPrefix(s, "fips140=") {
			return s
		}
	}
	return ""
}

// CheckHash returns an error if FIPS mode is on and the module does not have the hash, named as in corosync.conf.
func CheckHash(name string) error {
	if fips140.Enabled() && !slices.Contains([]string{"none", "sha256", "sha384", "sha512"}, name) {
		return fmt.Errorf("crypto_hash %s is not approved in FIPS mode; use sha256, sha384 or sha512", name)
	}
	return nil
}

// Describe returns a line about the mode, or "" if neither the kernel nor the program is in FIPS mode.
func Describe() string {
	switch {
	case fips140.Enabled() && fips140.Version() == "latest":
		return "FIPS mode is on, but this build has no validated module; build with make, or with GOFIPS140=certified"
	case fips140.Enabled():
		return "FIPS mode is on, with the Go Cryptographic Module " + fips140.Version()
	case kernelEnabled():
		return "FIPS mode is off because of GODEBUG, although the kernel's flag is set"
	}
	return ""
}
