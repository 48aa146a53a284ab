package main

import (
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/packaging/internal/bundled"
)

func TestFormats(t *testing.T) {
	modules := []bundled.Module{{Path: "example.org/m", Version: "v1.0.0", Notices: []bundled.Notice{
		{Name: "LICENSE", Text: "Copyright (c) 2020 A\r\n\r\nPermission is hereby granted, free of charge, to any person obtaining a copy\r\n"},
		{Name: "NOTICE", Text: "  Copyright 2021 B\nCopyright [yyyy] [name]\n"},
	}}}
	const want = `
Files: vendor/example.org/m/*
Comment: example.org/m v1.0.0, linked statically.
Copyright: 2020 A
 2021 B
License: MIT
 [LICENSE]
 .
 Copyright (c) 2020 A
 .
 Permission is hereby granted, free of charge, to any person obtaining a copy
 .
 [NOTICE]
 .
   Copyright 2021 B
 Copyright [yyyy] [name]
`
	if got, err := paragraphs(modules); err != nil || got != want {
		t.Errorf("%v:%s\nwant:%s", err, got, want)
	}
	if got, err := expression(modules); err != nil || got != "BSD-3-Clause AND MIT\n" {
		t.Errorf("expression %q, %v", got, err)
	}
}

func TestStandardLibrary(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Skipf("needs /proc: %v", err)
	}
	modules, err := scan([]string{self, "doc.go"})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := paragraphs(modules); err != nil || strings.Count(got, "\nFiles: ") != 1 || !strings.Contains(got, "Copyright: 2009 The Go Authors.\nLicense: BSD-3-Clause\n") {
		t.Errorf("%v:%s", err, got)
	}
}
