package lint

import (
	"fmt"
	"strings"
	"testing"
)

func TestLongCipherName(t *testing.T) {
	for cipher, want := range map[string]bool{"aes-128-cbc": true, "aes-256-cbc": true, "aes128": false} {
		problems := fmt.Sprint(Check("f", []byte("totem {\ncrypto_cipher: "+cipher+"\n}\n"), nil))
		if strings.Contains(problems, "upstream 3.2") != want {
			t.Errorf("%s: %s", cipher, problems)
		}
	}
}
