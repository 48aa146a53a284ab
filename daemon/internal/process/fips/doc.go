// Package fips turns Go's FIPS 140-3 mode on when the kernel is in FIPS mode, and says which algorithms that mode allows.
package fips
