package envelope

import (
	"crypto/sha512"
	"errors"
	"strings"
	"testing"
)

func TestKnownAnswersOfPortableCipher(t *testing.T) {
	for size := range cbcAnswers {
		if err := checkCBC(func(key []byte) cbc { return newStdCBC(key) }, size); err != nil {
			t.Error(err)
		}
	}
}

type noDecryption struct{ cbc }

func (noDecryption) decrypt(_, _ []byte) {}

func TestKnownAnswersRejectBrokenCipher(t *testing.T) {
	for want, create := range map[string]func([]byte) cbc{
		"aes256 encryption": func(key []byte) cbc { return newCBC(make([]byte, len(key))) },
		"aes256 decryption": func(key []byte) cbc { return noDecryption{newCBC(key)} },
	} {
		if err := checkCBC(create, 32); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a failure of %s", err, want)
		}
	}
}

func TestNewRunsKnownAnswerTests(t *testing.T) {
	hash, answer := hashes["sha384"], cbcAnswers[24]
	defer func() { hashes["sha384"], cbcAnswers[24] = hash, answer }()
	hashes["sha384"], cbcAnswers[24] = sha512.New, cbcAnswers[16]
	for _, c := range []Config{{Cipher: "none", Hash: "sha384"}, {Cipher: "aes192", Hash: "sha256"}} {
		c.Key = testKey(MinKey)
		if _, err := New(c); !errors.Is(err, ErrConfig) || !strings.Contains(err.Error(), "known-answer") {
			t.Errorf("%s/%s: got %v, want a failed known-answer test", c.Cipher, c.Hash, err)
		}
	}
}
