package census

import (
	"slices"
	"testing"

	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
	"github.com/corosync-go/corosync/libcorosync-go/view"
)

func TestVacant(t *testing.T) {
	type keys = map[string]string
	const key, legacy = ipcmsg.CensusKey, `{"legacy":[2]}`
	for name, tc := range map[string]struct {
		own    string
		alone  bool
		peer   *view.View
		vacant bool
	}{
		"blank":                   {own: "{}", peer: &view.View{Keys: keys{key: "{}"}}, vacant: true},
		"another service":         {own: "{}", peer: &view.View{Keys: keys{key: `{"stored":["kv2"]}`, loadedKey("kv2"): ""}}, vacant: true},
		"files":                   {own: "{}", peer: &view.View{Keys: keys{key: `{"stored":["kv"]}`}}},
		"configured":              {own: "{}", peer: &view.View{Keys: keys{key: "{}", configuredKey("kv"): ""}}},
		"hung disk":               {own: "{}", peer: &view.View{Keys: keys{key: `{"unreadable":true}`}}},
		"malformed":               {own: "{}", peer: &view.View{Keys: keys{key: "{"}}},
		"truncated":               {own: "{}", peer: &view.View{Cut: true}},
		"another ring":            {own: "{}", peer: &view.View{Ring: "2.8", Keys: keys{key: "{}"}}},
		"no response":             {own: "{}"},
		"C daemon":                {own: legacy, vacant: true},
		"stalled ring":            {own: legacy, alone: true},
		"earlier release":         {own: legacy, peer: &view.View{}, vacant: true},
		"earlier release, loaded": {own: legacy, peer: &view.View{Keys: keys{loadedKey("kv"): "crashed"}}},
	} {
		views := []view.View{{Node: 1, Members: []uint32{1, 2}, Alone: tc.alone, Keys: keys{key: tc.own, loadedKey("kv"): "running"}}}
		if tc.peer != nil {
			tc.peer.Node, tc.peer.Members = 2, views[0].Members
			views = append(views, *tc.peer)
		}
		var want []uint32
		if tc.vacant {
			want = []uint32{2}
		}
		if got := vacant(views, "kv"); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
