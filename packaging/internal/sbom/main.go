package main

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"debug/elf"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"

	"github.com/corosync-go/corosync/libcorosync-go/version"
	"github.com/corosync-go/corosync/packaging/internal/bundled"
)

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: sbom DIRECTORY")
	}
	bom, err := describe(os.DirFS(os.Args[1]))
	if err != nil {
		log.Fatalf("%s: %v", os.Args[1], err)
	}
	if seconds, err := strconv.ParseInt(os.Getenv("SOURCE_DATE_EPOCH"), 10, 64); err == nil {
		bom.Metadata.Timestamp = time.Unix(seconds, 0).UTC().Format(time.RFC3339)
	}
	if err := cdx.NewBOMEncoder(os.Stdout, cdx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cdx.SpecVersion1_5); err != nil {
		log.Fatal(err)
	}
}

func describe(dir fs.FS) (*cdx.BOM, error) {
	var inventory bundled.Inventory
	var files []string
	var graph []cdx.Dependency
	components := map[string]cdx.Component{}
	err := fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := fs.ReadFile(dir, path)
		if err != nil || !bytes.HasPrefix(content, []byte(elf.ELFMAG)) {
			return err
		}
		hash := cdx.Hash{Algorithm: cdx.HashAlgoSHA256, Value: fmt.Sprintf("%x", sha256.Sum256(content))}
		components[path] = cdx.Component{BOMRef: path, Type: cdx.ComponentTypeFile, Name: path, Hashes: &[]cdx.Hash{hash}}
		refs := []string{}
		linked, err := inventory.Add(content)
		for _, m := range linked {
			refs = append(refs, module(m.Path, m.Version).BOMRef)
		}
		files, graph = append(files, path), append(graph, cdx.Dependency{Ref: path, Dependencies: &refs})
		return err
	})
	if err != nil {
		return nil, err
	}
	for _, m := range inventory.Modules() {
		ids, err := m.Licenses()
		if err != nil {
			return nil, err
		}
		c := module(m.Path, m.Version)
		c.Licenses = licenses(ids...)
		components[c.BOMRef] = c
	}

	product := module("github.com/corosync-go/corosync", "v"+version.Number())
	product.Type, product.Licenses = cdx.ComponentTypeApplication, licenses(bundled.Own)
	bom := cdx.NewBOM()
	bom.Metadata = &cdx.Metadata{Component: &product}
	bom.Dependencies = new(append(graph, cdx.Dependency{Ref: product.BOMRef, Dependencies: &files}))
	bom.Components = new(slices.SortedFunc(maps.Values(components), func(a, b cdx.Component) int { return cmp.Compare(a.BOMRef, b.BOMRef) }))
	return bom, nil
}

// licenses uses an expression for several, because a list does not say whether all apply.
func licenses(ids ...string) *cdx.Licenses {
	if len(ids) == 1 {
		return &cdx.Licenses{{License: &cdx.License{ID: ids[0]}}}
	}
	return &cdx.Licenses{{Expression: strings.Join(ids, " AND ")}}
}

func module(path, number string) cdx.Component {
	purl := "pkg:golang/" + path + "@" + url.QueryEscape(number)
	return cdx.Component{BOMRef: purl, Type: cdx.ComponentTypeLibrary, Name: path, Version: number, PackageURL: purl}
}
