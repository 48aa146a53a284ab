package envelope

import (
	"crypto/sha512"
	"errors"
	"os"
	"os/exec"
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

// On s390x the standard library's cipher modes share memory with the block cipher.
func TestEmulatedS390x(t *testing.T) {
	if testing.Short() {
		t.Skip("skip: cross-compiles the standard library")
	}
	qemu, err := exec.LookPath("qemu-s390x")
	if err != nil {
		t.Skip("skip: qemu-s390x is not installed (Debian: qemu-user)")
	}
	cmd := exec.Command("go", "test", "-v", "-vet=off", "-exec", qemu, "-tags=cpacf", "-ldflags=-checklinkname=0", "-run", "CPACF|KnownAnswer|Golden")
	cmd.Env = append(os.Environ(), "GOARCH=s390x", "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "PASS: TestCPACFGetsKey") {
		t.Fatalf("%v\n%s", err, out)
	}
}
