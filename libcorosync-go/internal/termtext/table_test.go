package termtext

import (
	"io"
	"strings"
	"testing"
)

func TestTableLayouts(t *testing.T) {
	const rows = "ID\tNAME\tDETAIL\n1\t東京-node\tthe link to fd00::1:2 is down\n"
	for width, want := range map[int]string{
		0:  "ID  NAME       DETAIL\n1   東京-node  the link to fd00::1:2 is down\n",
		36: "ID  NAME       DETAIL\n1   東京-node  the link to fd00::1:2\n               is down\n",
		24: "ID  NAME\n1   東京-node\n\nID  DETAIL\n1   the link to\n    fd00::1:2 is down\n",
		22: "ID: 1\nNAME: 東京-node\nDETAIL: the link to\n  fd00::1:2 is down\n",
	} {
		var b strings.Builder
		table := NewTable(&b, width)
		_, _ = io.WriteString(table, rows)
		if err := table.Flush(); err != nil || b.String() != want {
			t.Errorf("width %d: %v\n%s\nwant\n%s", width, err, &b, want)
		}
	}
}

func TestHelp(t *testing.T) {
	const help = "OPTIONS:\n  -w  refresh every second\n"
	if got := wrapHelp(help, 20); got != "OPTIONS:\n  -w  refresh every\n      second\n" || wrapHelp(help, 0) != help {
		t.Error(got)
	}
}
