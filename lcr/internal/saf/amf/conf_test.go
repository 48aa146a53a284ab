package amf

import (
	"fmt"
	"strings"
	"testing"
)

func TestFileLimits(t *testing.T) {
	cluster := func(line string, n int) string { return "safAmfCluster = a {\n" + strings.Repeat(line, n) + "}\n" }
	if _, err := Parse(cluster("# a comment\n", MaxText/10)); err != nil {
		t.Errorf("comments count as text: %v", err)
	}
	if _, err := Parse(cluster("unknown_key\n", MaxText/10)); !strings.Contains(fmt.Sprint(err), "longer than 262144 bytes") {
		t.Errorf("past the limit: %v", err)
	}
	if _, err := Parse(cluster("x\n", 100)); strings.Count(fmt.Sprint(err), "unknown key") != maxProblems {
		t.Errorf("want %d errors: %v", maxProblems, err)
	}
}

// Nodes of different releases compare these bytes.
func TestNormalIsStable(t *testing.T) {
	if got := Normal("\ufeff# c\r\n a = b  {\r\n\tx y\r\n\r\n}"); got != "a=b  {\nx y\n}\n" {
		t.Errorf("%q", got)
	}
}

func TestErrorsQuoteNoSecret(t *testing.T) {
	for _, lines := range []string{
		"SECRET", "--password SECRET", "PASSWORD=SECRET", "saAmfCompInstantiateCmdArgv -p SECRET", "saAmfCompCmdEnv:SECRET",
		"saAmfCompInstantiateCmd = run SECRET", "saAmfCompCategory = sa_aware # SECRET", "saAmfCompCleanupTimeout = 1 # SECRET",
		"saAmfCompCmdEnv {\nA=SECRET{\n}\n}", "safHealthcheckKey = a # SECRET {\nx\n}", strings.Repeat("A=SECRET{\n", 9),
	} {
		text := strings.Replace(conf("", 1, "x"), "safComp = A {", "safComp = A {\n"+lines, 1)
		if _, err := Parse(text); err == nil || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("%q: %v", lines, err)
		}
	}
}
