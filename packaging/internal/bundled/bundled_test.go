package bundled

import (
	"slices"
	"strings"
	"testing"
)

func TestLicenses(t *testing.T) {
	const (
		mit  = "Permission is hereby granted, free of charge,\n// to any person obtaining a copy"
		bsd2 = "Redistribution and use in source and binary forms, with or without"
		bsd3 = bsd2 + " ... may be used to endorse or\n   promote products"
	)
	for _, c := range []struct {
		notices []Notice
		want    string // empty for an error
	}{
		{[]Notice{{"LICENSE", mit}, {"NOTICE", "anything"}}, "MIT"},
		{[]Notice{{"LICENSE", bsd3}, {"a/LICENSE.txt", bsd3}}, "BSD-3-Clause"},
		{[]Notice{{"LICENSE", bsd2 + "\n" + bsd3}}, "BSD-2-Clause BSD-3-Clause"},
		{[]Notice{{"COPYING", mit + "\nApache License\n  Version 2.0"}}, "Apache-2.0 MIT"},
		{[]Notice{{"LICENSE", mit + " GNU General Public License"}}, ""},
		{[]Notice{{"LICENSE", bsd3 + " All advertising materials"}}, ""},
		{[]Notice{{"LICENSE", mit}, {"a/LICENSE", "All rights reserved."}}, ""},
		{[]Notice{{"NOTICE", mit}}, ""},
	} {
		ids, err := Module{Path: "m", Notices: c.notices}.Licenses()
		if got := strings.Join(ids, " "); got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%q: %q, %v; want %q", c.notices, got, err, c.want)
		}
	}
}

func TestOnlyLinkedDirectoriesCount(t *testing.T) {
	r := release{"example.org/m", "v1.0.0"}
	in := Inventory{
		available: map[release][]Notice{r: {{Name: "LICENSE"}, {Name: "a/LICENSE"}, {Name: "ab/LICENSE"}, {Name: "c/LICENSE"}}},
		used:      map[release]map[string]Notice{r: {}},
	}
	for _, binary := range []string{"example.org/m@v1.0.0/ab/x.go", "example.org/m@v1.0.0/c/d/y.go"} {
		if err := in.use(r, []byte(binary)); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := in.Modules()[0].Notices, []Notice{{Name: "LICENSE"}, {Name: "ab/LICENSE"}, {Name: "c/LICENSE"}}; !slices.Equal(got, want) {
		t.Errorf("notices %v, want %v", got, want)
	}
}
