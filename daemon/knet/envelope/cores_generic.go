//go:build !amd64 || purego

package envelope

import "hash"

func newCBC(key []byte) cbc { return newStdCBC(key) }

func newMAC(_ string, newHash func() hash.Hash, key []byte) mac { return newStdMAC(newHash, key) }
