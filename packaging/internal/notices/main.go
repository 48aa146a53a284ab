package main

import (
	"flag"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/corosync-go/corosync/packaging/internal/bundled"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("notices: ")
	spdx := flag.Bool("spdx", false, "print only the SPDX licence expression")
	flag.Parse()
	if flag.NArg() == 0 {
		log.Fatal("usage: notices [-spdx] PATH...")
	}
	modules, err := scan(flag.Args())
	if err != nil {
		log.Fatal(err)
	}
	format := paragraphs
	if *spdx {
		format = expression
	}
	text, err := format(modules)
	if err == nil {
		_, err = fmt.Print(text)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func scan(paths []string) ([]bundled.Module, error) {
	var inventory bundled.Inventory
	for _, root := range paths {
		err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() {
				return err
			}
			content, err := os.ReadFile(path)
			if err == nil {
				_, err = inventory.Add(content)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return inventory.Modules(), nil
}

func expression(modules []bundled.Module) (string, error) {
	all := []string{bundled.Own}
	for _, m := range modules {
		ids, err := m.Licenses()
		if err != nil {
			return "", err
		}
		all = append(all, ids...)
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " AND ") + "\n", nil
}

func paragraphs(modules []bundled.Module) (string, error) {
	var out strings.Builder
	for _, m := range modules {
		ids, err := m.Licenses()
		if err != nil {
			return "", err
		}
		files, name := "vendor/"+m.Path, m.Path
		if m.Path == bundled.Standard {
			files, name = "go", "The Go runtime and standard library"
		}
		fmt.Fprintf(&out, "\nFiles: %s/*\nComment: %s %s, linked statically.\nCopyright: %s\nLicense: %s\n",
			files, name, m.Version, strings.Join(holders(m), "\n "), strings.Join(ids, " and "))
		for i, n := range m.Notices {
			if i > 0 {
				out.WriteString(" .\n")
			}
			out.WriteString(indent("[" + n.Name + "]\n\n" + strings.Trim(n.Text, "\r\n")))
		}
		if slices.Contains(ids, "Apache-2.0") {
			out.WriteString(" .\n Debian systems also have the Apache License in /usr/share/common-licenses/Apache-2.0.\n")
		}
	}
	return out.String(), nil
}

// copyrightLine needs a year, which the placeholder in the Apache License lacks.
var copyrightLine = regexp.MustCompile(`(?m)^[\s>]*Copyright\b[^\pL\d\n]*(?:[cC]\))?\s*(\d{4}.*?)\s*$`)

func holders(m bundled.Module) (list []string) {
	for _, n := range m.Notices {
		for _, match := range copyrightLine.FindAllStringSubmatch(n.Text, -1) {
			if !slices.Contains(list, match[1]) {
				list = append(list, match[1])
			}
		}
	}
	if list == nil {
		return []string{"the authors of " + m.Path}
	}
	return list
}

// indent formats the continuation lines of a field.
func indent(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		if line = strings.TrimRight(line, " \t\r\n"); line == "" {
			line = "."
		}
		out.WriteString(" " + line + "\n")
	}
	return out.String()
}
