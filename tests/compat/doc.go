// Package compat checks that the working tree still provides the public interfaces of every release.
//
// A surface is one kind of interface, such as flags or C symbols. Its extractor derives a list of entries from a source
// tree. testdata/releases holds these lists for each release, so the comparison needs no git history.
//
// Several extractors recognize patterns in the source. If a refactoring hides an entry from one, the entry is reported
// as missing: extend the extractor and leave the baseline alone. See docs/compatibility.md.
package compat
