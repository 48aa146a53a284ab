package config

import (
	"strings"
	"testing"
)

func TestClusterConfEncodings(t *testing.T) {
	file := func(charset, name string) string {
		return `<?xml version="1.0" encoding="` + charset + `"?>` + "\n" + `<cluster name="` + name +
			`" config_version="1"><clusternodes><clusternode name="a" nodeid="1"/></clusternodes></cluster>`
	}
	wide := strings.Join(strings.Split(file("UTF-16", "\xe9"), ""), "\x00")
	for text, want := range map[string]string{
		file("ISO-8859-1", "\xe9"): "é", file("latin1", "\xe9"): "é", file("ISO8859-15", "\xa4"): "€", file("CP1252", "\x80"): "€",
		file("KOI8-R", "\xd1"): "я", file("US-ASCII", "a"): "a", file("other", "a"): "a", file("utf8", "é"): "é",
		"\ufeff" + file("UTF-8", "é"): "é", file("UTF-16", "é"): "é",
		"\xff\xfe" + wide + "\x00": "é", "\xfe\xff\x00" + wide: "é", wide + "\x00": "é",
	} {
		_, top, err := ScanClusterConf("f", []byte(text))
		if got := Last(top, "totem.cluster_name"); err != nil || got.Value != want || got.Line != 2 || !IsClusterConf([]byte(text)) {
			t.Errorf("%q: %+v, %v; want %s in line 2", text, got, err, want)
		}
	}
}
