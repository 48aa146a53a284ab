//go:build system

package capi

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/corosync-go/corosync/tests/internal/harness"
)

// saForum are our libraries for services of the SA Forum: the version that most functions of openais 1.1.4 have, and those without any.
// Functions that openais does not have are in a version of their own.
var saForum = map[string]struct{ soname, node, plain, newer, functions string }{
	"SaAmf": {"3", "OPENAIS_AMF_B.01.01", "", "COROSYNC_AMF_LEASE_1.0", "saAmfCSITokenGet saAmfLeaseGet"},
	"SaClm": {"3", "OPENAIS_CLM_B.01.01", "", "SAFORUM_CLM_B.04.01", "saClmClusterNotificationFree saClmResponse saClmInitialize_4 " +
		"saClmClusterTrack_4 saClmClusterNodeGet_4 saClmClusterNotificationFree_4 saClmResponse_4"},
	"SaCkpt": {"3", "OPENAIS_CKPT_B.01.01", "saCkptSectionOverwrite", "SAFORUM_CKPT_B.02.02", "saCkptIOVectorElementDataFree saCkptSectionIdFree"},
	"SaEvt":  {"3", "OPENAIS_EVT_B.01.01", "saEvtEventAllocate", "SAFORUM_EVT_B.03.01", "saEvtEventPatternFree saEvtLimitGet"},
	"SaLck": {"3", "OPENAIS_LCK_B.01.01", "saLckLimitGet saLckLockPurge saLckOptionCheck saLckResourceClose saLckResourceLock",
		"COROSYNC_LCK_LEASE_1.0", "saLckLeaseGet saLckLockTokenGet"},
	"SaMsg": {"4", "OPENAIS_MSG_B.01.01", "saMsgLimitGet saMsgMessageDataFree saMsgMessageSendReceive saMsgMetadataSizeGet " +
		"saMsgQueueCapacityThresholdsGet saMsgQueueCapacityThresholdsSet saMsgQueueGroupNotificationFree saMsgQueueRetentionTimeSet",
		"COROSYNC_MSG_ACK_1.0", "saMsgMessagePeek saMsgMessageAcknowledge"},
	"SaTmr": {"3", "OPENAIS_TMR_A.01.01", "saTmrFinalize", "", ""},
}

// TestSymbolsSAForum: they have the functions of their headers, with these versions. $COROSYNC_PEERS/openais is an installation of openais 1.1.4,
// whose libraries have the same.
func TestSymbolsSAForum(t *testing.T) {
	dir := needLibraries(t)
	for name, l := range saForum {
		so := "lib" + name + ".so." + l.soname
		checkSoname(t, filepath.Join(dir, so))
		header, err := os.ReadFile(filepath.Join(ourHeaders(), "openais", "s"+name[1:]+".h"))
		if err != nil {
			t.Fatal(err)
		}
		want := map[string]string{l.node: l.node}
		for _, m := range regexp.MustCompile(`(?m)^SaAisErrorT (\w+)\(`).FindAllStringSubmatch(string(header), -1) {
			want[m[1]] = l.node
		}
		for f := range strings.FieldsSeq(l.plain) {
			want[f] = ""
		}
		if l.newer != "" {
			want[l.newer] = l.newer
		}
		for f := range strings.FieldsSeq(l.functions) {
			want[f] = l.newer
		}
		ours := exported(t, filepath.Join(dir, so))
		if !maps.Equal(ours, want) {
			t.Errorf("%s has %v, want %v", so, ours, want)
		}
		t.Run(so, func(t *testing.T) {
			theirs := filepath.Join(harness.Peer(t, "openais", "lib/"+so), "lib", so)
			for symbol, version := range exported(t, theirs) {
				if have, ok := ours[symbol]; strings.HasPrefix(symbol, "s"+name[1:]) && (!ok || version != have) {
					t.Errorf("%s of openais has %s with version %q, ours %q", so, symbol, version, have)
				}
			}
		})
	}
}
