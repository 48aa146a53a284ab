package bundled

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Own is the licence of this project.
const Own = "BSD-3-Clause"

var (
	nonWord = regexp.MustCompile(`[^a-z0-9]+`)
	// otherTerms finds conditions that a file may have beside a known licence.
	otherTerms = regexp.MustCompile(`general public license|mozilla public license|eclipse public license|all advertising materials`)
	// phrases identify the permissive licences that may be bundled.
	phrases = map[string]string{
		"Apache-2.0": "apache license version 2 0",
		"ISC":        "distribute this software for any purpose with or without fee is hereby granted",
		"MIT":        "permission is hereby granted free of charge to any person obtaining a copy",
	}
)

// Licenses returns the sorted SPDX identifiers of the module's licences, which all apply. It fails if the module has no
// licence, or one that it does not know: somebody must read that before it is distributed.
func (m Module) Licenses() ([]string, error) {
	var ids []string
	for _, n := range m.Notices {
		if name := path.Base(n.Name); !strings.HasPrefix(name, "LICENSE") && !strings.HasPrefix(name, "COPYING") {
			continue
		}
		found := identify(n.Text)
		if found == nil {
			return nil, fmt.Errorf("%s: %s is not a licence that packaging/internal/bundled knows", m.Path, n.Name)
		}
		ids = append(ids, found...)
	}
	if ids == nil {
		return nil, fmt.Errorf("%s has no licence file", m.Path)
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// identify returns the licences in a file, which may have several.
func identify(text string) (ids []string) {
	text = nonWord.ReplaceAllString(strings.ToLower(text), " ")
	if otherTerms.MatchString(text) {
		return nil
	}
	for id, phrase := range phrases {
		if strings.Contains(text, phrase) {
			ids = append(ids, id)
		}
	}
	for _, terms := range strings.Split(text, "redistribution and use in source and binary forms")[1:] {
		if strings.Contains(terms, "to endorse or promote products") {
			ids = append(ids, "BSD-3-Clause")
		} else {
			ids = append(ids, "BSD-2-Clause")
		}
	}
	return ids
}
