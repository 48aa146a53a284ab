package compress

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/dsnet/compress/bzip2"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

const (
	// defaultThreshold is libknet's: shorter messages gain too little.
	defaultThreshold = 100

	// spare is the room behind the message that Compress wants in dst: LZO counts a long run in one byte for
	// 255, before it is found out that nothing gets shorter.
	spare = 512
)

// Compressor makes messages smaller with one model and level.
type Compressor struct {
	model     Model
	threshold int
	out       limited
	// run appends the compressed message to dst. It fails if that takes len(src) bytes or more, or returns a
	// result of that length.
	run func(dst, src []byte) ([]byte, error)
}

// NewCompressor takes the values of totem.knet_compression_model, _level and _threshold. Levels mean
// what they mean in the C libraries. Messages up to threshold stay as they are; 0 stands for 100.
func NewCompressor(m Model, level, threshold int) (*Compressor, error) {
	if threshold < 0 || threshold > MaxSize {
		return nil, fmt.Errorf("%w: threshold %d is outside the range 0 to %d", ErrConfig, threshold, MaxSize)
	}
	if threshold == 0 {
		threshold = defaultThreshold
	}
	c := &Compressor{model: m, threshold: threshold}
	if lo, hi := levels(m); level < lo || level > hi {
		return nil, fmt.Errorf("%w: level %d, %s allows %d to %d", ErrConfig, level, m, lo, hi)
	}
	var err error
	switch m {
	case Zlib:
		if level == 0 {
			level = zlib.DefaultCompression // 0 would only add a header
		}
		var w *zlib.Writer
		w, err = zlib.NewWriterLevel(nil, level)
		c.run = c.stream(w, func(to io.Writer) error { w.Reset(to); return nil })
	case LZ4:
		c.run = block(&lz4.CompressorCCompat{Acceleration: level})
	case LZ4HC:
		c.run = block(&lz4.CompressorCCompatHC{Level: lz4.CompressionLevel(min(max(level, 0), 12))})
	case LZO2:
		c.run = new(lzoEncoder).append
	case LZMA:
		c.run = newXZEncoder(level).append
	case Bzip2:
		if level == 0 {
			level = bzip2.DefaultCompression // the C library fails, and its node runs on without compression
		}
		var w *bzip2.Writer
		w, err = bzip2.NewWriter(nil, &bzip2.WriterConfig{Level: level})
		c.run = c.stream(w, w.Reset)
	case Zstd:
		if level == 0 {
			level = 3
		}
		var w *zstd.Encoder
		w, err = zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.EncoderLevelFromZstd(level)), zstd.WithEncoderConcurrency(1),
			zstd.WithWindowSize(MaxSize), zstd.WithEncoderCRC(false), zstd.WithSingleSegment(true), zstd.WithLowerEncoderMem(true))
		c.run = func(dst, src []byte) ([]byte, error) { return w.EncodeAll(src, dst), nil }
	default:
		return nil, fmt.Errorf("%w: compression with %s is not supported", ErrConfig, m)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrConfig, m, err)
	}
	return c, nil
}

// levels are those that the C library takes. Where it takes all, the bounds are those of an int32.
func levels(m Model) (lo, hi int) {
	switch m {
	case Zlib:
		return -1, 9
	case LZMA, Bzip2:
		return 0, 9
	}
	return -1 << 31, 1<<31 - 1
}

// Model is what the header of a compressed message has to say.
func (c *Compressor) Model() Model { return c.model }

// Compress appends the compressed message to dst. It returns false, and dst as it was, if src is to be
// sent raw: it is not above the threshold, longer than MaxSize, or would not get shorter. It allocates
// nothing if dst has room for src and 512 bytes more.
func (c *Compressor) Compress(dst, src []byte) ([]byte, bool) {
	if len(src) <= c.threshold || len(src) > MaxSize {
		return dst, false
	}
	out, err := c.run(slices.Grow(dst, len(src)+spare), src)
	if err != nil || len(out)-len(dst) >= len(src) {
		return dst, false
	}
	return out, true
}

var errLonger = errors.New("data is incompressible")

// block adapts the compressors of LZ4.
func block(c interface {
	CompressBlock(src, dst []byte) (int, error)
}) func(dst, src []byte) ([]byte, error) {
	return func(dst, src []byte) ([]byte, error) {
		start := len(dst)
		n, err := c.CompressBlock(src, dst[start:start+len(src)-1])
		if n == 0 {
			return nil, errLonger
		}
		return dst[:start+n], err
	}
}

// stream adapts compressors that write.
func (c *Compressor) stream(w io.WriteCloser, reset func(io.Writer) error) func(dst, src []byte) ([]byte, error) {
	return func(dst, src []byte) ([]byte, error) {
		start := len(dst)
		c.out = dst[: start : start+len(src)-1]
		defer func() { c.out = nil }()
		if err := reset(&c.out); err != nil {
			return nil, err
		}
		if _, err := w.Write(src); err != nil {
			return nil, err
		}
		if err := w.Close(); err != nil {
			return nil, err
		}
		return dst[:len(c.out)], nil
	}
}

// limited is a writer that ends where its capacity ends.
type limited []byte

func (l *limited) Write(p []byte) (int, error) {
	if len(*l)+len(p) > cap(*l) {
		return 0, errLonger
	}
	*l = append(*l, p...)
	return len(p), nil
}
