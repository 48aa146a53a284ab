package editor

import (
	"strings"
	"testing"
)

func TestKeysOfAService(t *testing.T) {
	const text, key = "service {\n\tname: a\n}\nservice {\n\tname: b\n\tquota: 1\n}\n", "service.a.quota"
	edited := []byte(text)
	for _, value := range []string{"2", "3"} {
		var err error
		if edited, err = Set(edited, key, value); string(edited) != strings.Replace(text, "a\n", "a\n\tquota: "+value+"\n", 1) {
			t.Fatalf("%s: %v", edited, err)
		}
	}
	if value, _ := Get(edited, key); value != "3" {
		t.Errorf("the value is %q", value)
	}
	if edited, err := Unset(edited, key); string(edited) != text {
		t.Errorf("%s: %v", edited, err)
	}
	if _, err := Set(edited, "service.c.quota", "1"); err == nil || !strings.Contains(err.Error(), "no service section has the name c") {
		t.Error(err)
	}
}
