package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"slices"
)

// bbolt trusts all pages but its two meta pages. A wrong length exhausts the memory and a cycle the stack, and neither can
// be recovered from. A used page on the free list is overwritten later. This file verifies the structure before bbolt reads it.
//
// The layout is version 2 of bbolt's format, in the byte order of the machine:
//
//	page     u64 ID, u16 kind, u16 count, u32 further pages; then the elements
//	meta     u32 magic, version, page size, flags; a bucket; u64 free list, number of pages, transaction, checksum
//	branch   u32 offset, key size; u64 child
//	leaf     u32 flags, offset, key size, value size
//	bucket   u64 root page, sequence; without a root, a leaf page follows
const (
	pageHeader, elementSize, bucketHeader, metaSize = 16, 16, 16, 64

	branchPage, leafPage, freeListPage = 0x01, 0x02, 0x10
	bucketElement                      = 0x01
	// longFreeList is the count of a free list whose first element is its length.
	longFreeList = 0xffff

	boltMagic, boltVersion   = 0xed0cdaed, 2
	minPageSize, maxPageSize = 1 << 10, 16 << 20
	maxDepth                 = 64
)

var native = binary.NativeEndian

type meta struct{ pageSize, root, freeList, pages, transaction uint64 }

// readMeta returns the zero value if there is no valid meta page at the offset.
func readMeta(f *os.File, offset uint64) meta {
	var b [metaSize]byte
	_, err := f.ReadAt(b[:], int64(offset+pageHeader))
	sum := fnv.New64a()
	_, _ = sum.Write(b[:56])
	if err != nil || native.Uint32(b[:]) != boltMagic || native.Uint32(b[4:]) != boltVersion || native.Uint64(b[56:]) != sum.Sum64() {
		return meta{}
	}
	return meta{uint64(native.Uint32(b[8:])), native.Uint64(b[16:]), native.Uint64(b[32:]), native.Uint64(b[40:]), native.Uint64(b[48:])}
}

// latestMeta returns the meta page that bbolt will use.
func latestMeta(f *os.File) meta {
	m := readMeta(f, 0)
	for size := uint64(minPageSize); m.pageSize == 0 && size <= maxPageSize; size *= 2 {
		m = readMeta(f, size)
	}
	if second := readMeta(f, m.pageSize); second.transaction > m.transaction {
		return second
	}
	return m
}

// verifyPages checks that each page of a locked file has at most one use, and that each element lies within its page. It
// reads no data.
func verifyPages(f *os.File) error {
	m := latestMeta(f)
	info, err := f.Stat()
	if err != nil || m.pageSize == 0 { // bbolt initializes or refuses it
		return err
	}
	if m.pageSize < minPageSize || m.pages > uint64(info.Size())/m.pageSize {
		return fmt.Errorf("%w: it is truncated", errDamaged)
	}
	v := pageVerifier{file: f, pageSize: m.pageSize, used: make([]bool, m.pages)}
	root := v.page(m.root)
	v.require(root.count > 0 || m.transaction <= 1, "its buckets are missing") // each commit leaves a head
	v.tree(root, 0)
	v.freeList(v.page(m.freeList))
	return v.err
}

// pageVerifier keeps the first error, and reads nothing after it.
type pageVerifier struct {
	file     *os.File
	pageSize uint64
	used     []bool
	err      error
}

// page has the offsets of a page's first element and of its end.
type page struct {
	kind             uint16
	count, from, end uint64
}

func (v *pageVerifier) require(holds bool, violation string) bool {
	if !holds && v.err == nil {
		v.err = fmt.Errorf("%w: %s", errDamaged, violation)
	}
	return v.err == nil
}

func (v *pageVerifier) read(offset, size uint64) []byte {
	b := make([]byte, size)
	if v.err == nil {
		if _, err := v.file.ReadAt(b, int64(offset)); v.require(!errors.Is(err, io.EOF), "it is truncated") {
			v.err = err
		}
	}
	return b
}

func (v *pageVerifier) claim(id uint64) {
	if v.require(id >= 2 && id < uint64(len(v.used)) && !v.used[id], "a page is out of range or used twice") {
		v.used[id] = true
	}
}

func pageAt(header []byte, offset, size uint64) page {
	return page{native.Uint16(header[8:]), uint64(native.Uint16(header[10:])), offset + pageHeader, offset + size}
}

// page claims a page with its continuation.
func (v *pageVerifier) page(id uint64) page {
	v.claim(id)
	header := v.read(id*v.pageSize, pageHeader)
	v.require(native.Uint64(header) == id, "a page has a wrong ID")
	pages := 1 + uint64(native.Uint32(header[12:]))
	for i := uint64(1); i < pages && v.err == nil; i++ {
		v.claim(id + i)
	}
	return pageAt(header, id*v.pageSize, pages*v.pageSize)
}

func (v *pageVerifier) tree(p page, depth int) {
	valid := p.kind == leafPage || p.kind == branchPage && p.count > 0
	if !v.require(valid && depth < maxDepth && p.from+p.count*elementSize <= p.end, "a page is malformed") {
		return
	}
	elements := v.read(p.from, p.count*elementSize)
	for i := uint64(0); i < p.count && v.err == nil; i++ {
		e, at := elements[i*elementSize:], p.from+i*elementSize
		field := func(n int) uint64 { return uint64(native.Uint32(e[4*n:])) }
		if p.kind == branchPage {
			v.require(at+field(0)+field(1) <= p.end, "a key exceeds its page")
			v.tree(v.page(native.Uint64(e[8:])), depth+1)
			continue
		}
		value := at + field(1) + field(2)
		if v.require(value+field(3) <= p.end, "a value exceeds its page") && field(0)&bucketElement != 0 {
			v.bucket(value, field(3), depth)
		}
	}
}

func (v *pageVerifier) bucket(offset, size uint64, depth int) {
	v.require(size >= bucketHeader, "a bucket is malformed")
	if root := native.Uint64(v.read(offset, bucketHeader)); root != 0 {
		v.tree(v.page(root), depth+1)
		return
	}
	inline := pageAt(v.read(offset+bucketHeader, pageHeader), offset+bucketHeader, size-bucketHeader)
	v.require(inline.kind == leafPage, "a bucket is malformed")
	v.tree(inline, max(depth+1, maxDepth-1)) // it cannot contain a bucket
}

func (v *pageVerifier) freeList(p page) {
	if p.count == longFreeList {
		p.count, p.from = native.Uint64(v.read(p.from, 8)), p.from+8
	}
	if v.require(p.kind == freeListPage && p.count <= min((p.end-p.from)/8, uint64(len(v.used))), "the free list is malformed") {
		for id := range slices.Chunk(v.read(p.from, 8*p.count), 8) {
			v.claim(native.Uint64(id))
		}
	}
}
