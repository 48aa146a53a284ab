package compress

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// MaxSize is the length of the longest message of knet.
const MaxSize = 65536

// Model is the id of a format in the header of a DATA packet.
type Model uint8

// The models, with the ids of the wire.
const (
	None Model = iota
	Zlib
	LZ4
	LZ4HC
	LZO2
	LZMA
	Bzip2
	Zstd
)

var names = []string{"none", "zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd"}

// Errors of this package. ErrConfig is wrapped, the others are returned as they are.
var (
	ErrConfig  = errors.New("invalid compression configuration")
	ErrModel   = errors.New("unknown compression model")
	ErrCorrupt = errors.New("the compressed message is corrupt")
	ErrSize    = errors.New("the message is empty or larger than 65536 bytes")
)

// ParseModel reads the value of totem.knet_compression_model.
func ParseModel(name string) (Model, error) {
	i := slices.Index(names, name)
	if i < 0 {
		return None, fmt.Errorf("%w: unknown model %q: must be one of %s", ErrConfig, name, strings.Join(names, ", "))
	}
	return Model(i), nil
}

func (m Model) String() string {
	if int(m) < len(names) {
		return names[m]
	}
	return fmt.Sprintf("model %d", uint8(m))
}
