package ipcserver

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"

	"github.com/corosync-go/corosync/daemon/internal/process/fdlimit"
)

// usage counts the descriptors and mappings of connections. The process has a limited number of both.
type usage struct {
	descriptors int `handover:"descriptors"`
	mappings    int `handover:"mappings"`
}

// Descriptors and mappings of a connection, by protocol.
var (
	ringUsage    = usage{descriptors: 2, mappings: 6} // socket and directory; header and data of three rings
	socketUsage  = usage{descriptors: 5, mappings: 1}
	coroipcUsage = usage{descriptors: 5, mappings: 4} // socket and four buffers
)

const (
	// reservedDescriptors are kept free of clients for the rest of the daemon.
	reservedDescriptors = 50
	// reservedMappings are kept free for the runtime, which ends the daemon if it gets no memory. An administrator may have
	// lowered the limit of the kernel. Then half of it is kept.
	reservedMappings = 8192
	// defaultMappings is vm.max_map_count where nobody has changed it.
	defaultMappings = 65530
	// rootShare of everything is left to root, whose tools must work when others have taken the rest.
	rootShare = 16
)

// processLimits is the bound for all clients together.
func processLimits() usage {
	u := usage{descriptors: max(1, fdlimit.Total()-fdlimit.ZeroCopy()-reservedDescriptors), mappings: defaultMappings}
	if b, err := os.ReadFile("/proc/sys/vm/max_map_count"); err == nil {
		if n, err := strconv.Atoi(string(bytes.TrimSpace(b))); err == nil {
			u.mappings = n
		}
	}
	u.mappings -= min(reservedMappings, u.mappings/2)
	return u
}

func (s *Server) limitFor(forRoot bool) usage {
	limit := s.limit
	if !forRoot {
		limit.descriptors -= limit.descriptors / rootShare
		limit.mappings -= limit.mappings / rootShare
	}
	return limit
}

// fits says whether there is room for more, for root or for others.
func (s *Server) fits(more usage, forRoot bool) bool {
	limit := s.limitFor(forRoot)
	return s.used.descriptors+len(s.crowd.list)+more.descriptors <= limit.descriptors &&
		s.used.mappings+more.mappings <= limit.mappings
}

func (s *Server) take(u usage) {
	s.used.descriptors += u.descriptors
	s.used.mappings += u.mappings
}

func (s *Server) giveBack(u usage) {
	s.used.descriptors -= u.descriptors
	s.used.mappings -= u.mappings
}

// freeMemory disconnects clients that do not read, when too much waits for all together. The user with most loses, his longest
// queues first: nobody gets clients of others disconnected by stopping many of his own.
func (s *Server) freeMemory() {
	if s.blocks.used <= s.cfg.MaxTotalBytes {
		return
	}
	enough := s.cfg.MaxTotalBytes - s.cfg.MaxTotalBytes/8 // or the next event would be one too many again
	why := fmt.Sprintf("the queue limit for all clients is exceeded (%d bytes)", s.cfg.MaxTotalBytes)
	users := make(map[uint32][]*conn)
	sums := make(map[uint32]int)
	for _, c := range s.conns {
		if c.isClosing {
			c.out.clear()
		} else if n := c.held(); n > 0 && c.readOnly {
			c.overrun(why)
		} else if n > 0 {
			users[c.creds.UID] = append(users[c.creds.UID], c)
			sums[c.creds.UID] += n
		}
	}
	for s.blocks.used > enough && len(users) > 0 {
		var most uint32
		for uid, n := range sums {
			if n > sums[most] || n == sums[most] && uid > most {
				most = uid
			}
		}
		list := users[most]
		delete(users, most)
		delete(sums, most)
		slices.SortFunc(list, func(a, b *conn) int { return b.held() - a.held() })
		for _, c := range list {
			if s.blocks.used <= enough {
				return
			}
			c.overrun(why)
		}
	}
}

// held is the memory of the events that wait for the client.
func (c *conn) held() int {
	n := c.out.held()
	if c.coro != nil {
		n += c.coro.unfinished()
	}
	return n
}

// overrun disconnects a client that does not read, and frees what waits for it.
func (c *conn) overrun(why string) {
	s := c.server
	s.overrun++
	s.log.Errorf("client %s (pid %d) on %s is not reading its events: %d queued, %d bytes; disconnecting it: %s",
		c.procname, c.creds.PID, c.e.s.Short, c.out.count, c.out.bytes, why)
	c.Close()
	c.out.clear()
	if c.coro != nil {
		c.coro.dropUnfinished()
	}
}
