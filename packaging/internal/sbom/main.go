package main

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"debug/buildinfo"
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
		for _, m := range linkedModules(content) {
			components[m.BOMRef], refs = m, append(refs, m.BOMRef)
		}
		files, graph = append(files, path), append(graph, cdx.Dependency{Ref: path, Dependencies: &refs})
		return nil
	})

	product := module("github.com/corosync-go/corosync", "v"+version.Number())
	product.Type, product.Licenses = cdx.ComponentTypeApplication, &cdx.Licenses{{License: &cdx.License{ID: "BSD-3-Clause"}}}
	bom := cdx.NewBOM()
	bom.Metadata = &cdx.Metadata{Component: &product}
	bom.Dependencies = new(append(graph, cdx.Dependency{Ref: product.BOMRef, Dependencies: &files}))
	bom.Components = new(slices.SortedFunc(maps.Values(components), func(a, b cdx.Component) int { return cmp.Compare(a.BOMRef, b.BOMRef) }))
	return bom, err
}

// linkedModules returns none for a file that was compiled from C.
func linkedModules(content []byte) []cdx.Component {
	info, err := buildinfo.Read(bytes.NewReader(content))
	if err != nil {
		return nil
	}
	modules := []cdx.Component{module("stdlib", "v"+strings.TrimPrefix(info.GoVersion, "go"))}
	for _, dep := range info.Deps {
		dep = cmp.Or(dep.Replace, dep)
		modules = append(modules, module(dep.Path, dep.Version))
	}
	return modules
}

func module(path, number string) cdx.Component {
	purl := "pkg:golang/" + path + "@" + url.QueryEscape(number)
	return cdx.Component{BOMRef: purl, Type: cdx.ComponentTypeLibrary, Name: path, Version: number, PackageURL: purl}
}
