package docs

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/constants"
	"github.com/corosync-go/corosync/tests/internal/harness"
)

var update = flag.Bool("update", false, "rewrite the tables of docs/constants.md")

func TestConstantsPageIsCurrent(t *testing.T) {
	const path = root + "/docs/constants.md"
	table, err := constants.Read(root + "/" + constants.File)
	harness.Must(t, err)
	page, err := os.ReadFile(path)
	harness.Must(t, err)
	want, _, _ := strings.Cut(string(page), "\n## ")
	for i, c := range table {
		if i == 0 || c.Group != table[i-1].Group {
			want += "\n## " + c.Group + "\n\n| value | constant |\n|--:|---|\n"
		}
		want += fmt.Sprintf("| %v | `%s`%s |\n", c, c.Name, strings.TrimPrefix(c.Reason, c.Name))
	}
	if *update {
		harness.Must(t, os.WriteFile(path, []byte(want), 0o600))
	} else if string(page) != want {
		t.Error("docs/constants.md is outdated: go test ./tests/docs -run Constants -update")
	}
}
