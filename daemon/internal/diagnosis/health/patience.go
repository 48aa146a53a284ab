package health

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/corosync-go/corosync/daemon/config"
)

// Where sbd has its settings, by distribution, and what shows that it is in use.
var (
	sbdSettings = []string{"/etc/default/sbd", "/etc/sysconfig/sbd"}
	sbdSigns    = []string{
		"/run/sbd.pid",
		"/etc/systemd/system/corosync.service.requires/sbd.service",
		"/etc/systemd/system/pacemaker.service.requires/sbd.service",
	}
)

// sbdDefault is sbd's timeout where its settings name none.
const sbdDefault = 5 * time.Second

// watchdog returns when sbd lets the machine be reset after it has lost sight of a healthy cluster, and the file that says so. 0 is
// never: sbd is not in use. root is the root directory.
func watchdog(root string) (timeout time.Duration, file string) {
	there := func(path string) bool {
		_, err := os.Lstat(filepath.Join(root, path))
		return err == nil
	}
	used := false
	for _, sign := range sbdSigns {
		used = used || there(sign)
	}
	if !used {
		return 0, ""
	}
	for _, path := range sbdSettings {
		f, err := os.Open(filepath.Join(root, path))
		if err != nil {
			continue
		}
		defer f.Close()
		timeout = sbdDefault
		for s := bufio.NewScanner(f); s.Scan(); {
			if v, ok := strings.CutPrefix(strings.TrimSpace(s.Text()), "SBD_WATCHDOG_TIMEOUT="); ok {
				if n, err := strconv.Atoi(strings.Trim(v, `"'`)); err == nil && n > 0 {
					timeout = time.Duration(n) * time.Second
				}
			}
		}
		return timeout, path
	}
	return sbdDefault, sbdSettings[0]
}

// patience says how long a death can stay unnoticed, and why.
func patience(p *config.Params) string {
	why := fmt.Sprintf("token %v + consensus %v", p.Token(), p.Consensus())
	if p.Notice() < p.Token()+p.Consensus() {
		why = "silence_timeout"
	}
	return fmt.Sprintf("A node failure is detected within %v (%s).", p.Notice(), why)
}
