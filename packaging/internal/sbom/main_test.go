package main

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestDescribe(t *testing.T) {
	self, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Skipf("needs /proc: %v", err)
	}
	bom, err := describe(fstest.MapFS{"bin/a": {Data: self}, "bin/b": {Data: self}, "lib/c.so": {Data: self[:64]}, "README": {}})
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, c := range *bom.Components {
		names = append(names, c.Name)
	}
	if want := []string{"bin/a", "bin/b", "lib/c.so", "github.com/CycloneDX/cyclonedx-go", "stdlib"}; !slices.Equal(names, want) {
		t.Errorf("components %v, want %v", names, want)
	}
	for i, want := range []string{"Apache-2.0", "BSD-3-Clause"} {
		if c := (*bom.Components)[3+i]; c.Licenses == nil || (*c.Licenses)[0].License.ID != want {
			t.Errorf("%s has the licences %v, want %s", c.Name, c.Licenses, want)
		}
	}
	var counts []int
	for _, d := range *bom.Dependencies {
		counts = append(counts, len(*d.Dependencies))
	}
	if want := []int{2, 2, 0, 3}; !slices.Equal(counts, want) {
		t.Errorf("the files and the product have %v dependencies, want %v", counts, want)
	}
}
