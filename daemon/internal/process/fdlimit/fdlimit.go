package fdlimit

import "golang.org/x/sys/unix"

// Total is the limit of the process, up to the kernel's default ceiling.
func Total() int {
	const ceiling = 1 << 20
	var limit unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_NOFILE, &limit) != nil {
		return ceiling
	}
	return int(min(limit.Cur, ceiling))
}

// ZeroCopy is the share of cpg's zero-copy buffers. Under systemd's default limit it covers all that cpg allows.
func ZeroCopy() int { return Total() / 16 }
