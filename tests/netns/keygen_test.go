//go:build system

package netns

import "testing"

func TestKeygenOnAFullDisk(t *testing.T) {
	t.Parallel()
	o := newOperator(t, 1, GoDaemon(t).Path)
	const script = `mkdir /run/keys && mount -t tmpfs -o size=256k none /run/keys && cd /run/keys || exit
		"$0" -k key && cp key /run/before
		head -c 1M /dev/zero >filler 2>/dev/null
		"$0" -k key; echo status $? files * .
		cmp key /run/before`
	o.expect(0, "it is unchanged: No space left|status 2 files filler key .", "sh", "-c", script,
		BuildGo(t, "libcorosync-go/cmd/corosync-keygen"))
}
