package election

import (
	"encoding/json"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/component/hostio/pack"
)

func TestFindLeaderInAnUnfilteredTable(t *testing.T) {
	var table pack.Writer
	for _, r := range []struct {
		name       string
		node, held uint64
	}{{"e/", 2, 1}, {"e/1f/a/b", 2, 1}, {"e/2/older", 2, 1}, {"e/20/other node", 3, 1}, {"e/21/waiting", 2, 0}, {"ff/other", 2, 1}} {
		table.Bytes([]byte(r.name))
		table.Uint(1, r.node, 1, r.held)
	}
	got, err := findLeader(table, "e/")
	if text, _ := json.Marshal(got); err != nil || string(text) != `{"nodeid":2,"value":"a/b","token":"31"}` {
		t.Errorf("%s, %v", text, err)
	}
	if _, err := findLeader(table[:len(table)-1], "e/"); err == nil {
		t.Error("a truncated table was accepted")
	}
}
