package compress

import (
	"bytes"
	"io"
	"slices"

	"github.com/dsnet/compress/bzip2"
	"github.com/klauspost/compress/zlib"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// Decompressor restores messages of all models. The zero value is ready. What a model needs is made
// when its first message comes.
type Decompressor struct {
	in    bytes.Reader
	zlib  io.ReadCloser
	bzip2 *bzip2.Reader
	copy  []byte // of what bzip2 reads
	zstd  *zstd.Decoder
	lzma  *lzmaDecoder
}

// Decompress appends the message to dst, at most MaxSize bytes. It allocates nothing if dst has room for
// MaxSize. After an error dst is returned as it was; the room behind it may have been written to.
func (d *Decompressor) Decompress(dst []byte, m Model, src []byte) ([]byte, error) {
	start := len(dst)
	grown := slices.Grow(dst, MaxSize)
	n, err := d.decode(grown[start:start+MaxSize:start+MaxSize], m, src)
	if err == nil && n == 0 {
		err = ErrSize
	}
	if err != nil {
		return dst, err
	}
	return grown[:start+n], nil
}

// decode fills room, which has MaxSize bytes.
func (d *Decompressor) decode(room []byte, m Model, src []byte) (int, error) {
	switch m {
	case Zlib:
		return d.inflate(room, src)
	case LZ4, LZ4HC:
		n, err := lz4.UncompressBlock(src, room)
		if err != nil {
			return 0, ErrCorrupt
		}
		return n, nil
	case LZO2:
		return lzoDecode(room, src)
	case LZMA:
		if d.lzma == nil {
			d.lzma = new(lzmaDecoder)
		}
		return xzDecode(d.lzma, room, src)
	case Bzip2:
		return d.unbzip2(room, src)
	case Zstd:
		return d.unzstd(room, src)
	}
	return 0, ErrModel
}

func (d *Decompressor) inflate(room, src []byte) (int, error) {
	d.in.Reset(src)
	var err error
	if d.zlib == nil {
		d.zlib, err = zlib.NewReader(&d.in)
	} else {
		err = d.zlib.(zlib.Resetter).Reset(&d.in, nil)
	}
	if err != nil {
		return 0, ErrCorrupt
	}
	return readAll(room, d.zlib)
}

// unbzip2 allows blocks of 100,000 bytes, whatever the header says. A message fits one. Otherwise 50 hostile
// bytes cost the time and memory of a block of 900,000.
func (d *Decompressor) unbzip2(room, src []byte) (int, error) {
	const header, block = 4, "1AY&SY"
	if len(src) <= header || bytes.Contains(src[header+1:], []byte(block)) { // a second stream
		return 0, ErrCorrupt
	}
	d.copy = append(d.copy[:0], src...)
	if d.copy[header-1] > '1' && d.copy[header-1] <= '9' {
		d.copy[header-1] = '1'
	}
	d.in.Reset(d.copy)
	if d.bzip2 == nil {
		d.bzip2, _ = bzip2.NewReader(&d.in, nil) // has no errors
	} else {
		d.bzip2.Reset(&d.in)
	}
	n, err := readAll(room, d.bzip2)
	if err != nil {
		d.bzip2 = nil // Reset keeps the unread part of a block, which would corrupt later messages
	}
	return n, err
}

func (d *Decompressor) unzstd(room, src []byte) (int, error) {
	if d.zstd == nil {
		var err error
		d.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecodeAllCapLimit(true))
		if err != nil {
			panic(err) // the options are constants
		}
	}
	out, err := d.zstd.DecodeAll(src, room[:0])
	switch err {
	case nil:
		return len(out), nil
	case zstd.ErrDecoderSizeExceeded:
		return 0, ErrSize
	}
	return 0, ErrCorrupt
}

// readAll reads to the end, where formats have their checksum.
func readAll(room []byte, r io.Reader) (n int, err error) {
	var more [1]byte
	for err == nil {
		into := room[n:]
		if len(into) == 0 {
			into = more[:]
		}
		var got int
		got, err = r.Read(into)
		if n += got; n > len(room) {
			return 0, ErrSize
		}
	}
	if err != io.EOF {
		return 0, ErrCorrupt
	}
	return n, nil
}
