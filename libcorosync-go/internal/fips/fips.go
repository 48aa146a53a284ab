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
	if fips140.Enabled() || hasSetting(godebug) || !kernelEnabled() {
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

func hasSetting(godebug string) bool {
	return slices.ContainsFunc(strings.Split(godebug, ","), func(s string) bool { return strings.HasPrefix(s, "fips140=") })
}
