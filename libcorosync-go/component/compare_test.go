package component

import (
	"errors"
	"fmt"
	"testing"
)

type saver struct {
	Service
	save func() ([]byte, error)
}

func (s saver) Save() ([]byte, error) { return s.save() }

func TestThoroughDigest(t *testing.T) {
	reused := []byte{0}
	for want, save := range map[string]func() ([]byte, error){
		"e3069283 9":               func() ([]byte, error) { return []byte("123456789"), nil }, // the check value of CRC-32C
		errUnstable.Error():        func() ([]byte, error) { reused[0]++; return reused, nil },
		"NaN":                      func() ([]byte, error) { return nil, errors.New("NaN") },
		"panic in a snapshot: nil": func() ([]byte, error) { panic("nil") },
	} {
		snapshots, err := takeSnapshots(saver{save: save}, true)
		sum, size, unstable := checksum(snapshots)
		got := fmt.Sprintf("%x %d", sum, size)
		if err = errors.Join(err, unstable); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
