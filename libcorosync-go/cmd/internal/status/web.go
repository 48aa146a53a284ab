package status

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"log"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/webserver"
	"github.com/corosync-go/corosync/libcorosync-go/internal/call"
)

//go:embed page
var page embed.FS

// kept is how many views the page gets for its charts: ten minutes.
const kept = 600

// staleAfter is the age from which the page marks its data, even if the query has not timed out yet.
const staleAfter = 4 * time.Second

// board has the last view, and numbers of those before.
type board struct {
	mu      sync.Mutex
	last    *Cluster
	shown   []Finding // those of last, condensed
	takenAt time.Time
	problem string
	history []sample
}

// sample is what charts show of one view.
type sample struct {
	Time    int64              `json:"time"` // milliseconds since 1970
	Latency map[string]float64 `json:"latency"`
	Sent    map[string]float64 `json:"sent"`
	// See linkQuality.
	MeanLatency map[string]float64 `json:"mean_latency"`
	Loss        map[string]float64 `json:"loss"`
}

// serve answers requests until ctx ends. Nothing can be changed through it.
func (r *runner) serve(ctx context.Context, l net.Listener, webConfig string, look func(context.Context) (*Cluster, error)) error {
	b := &board{}
	const patience = 10 * time.Second
	return webserver.Server{
		Handler: guard(b.handler(), l.Addr()), ConfigFile: webConfig, Log: log.New(r.stderr, "", 0),
		ReadTimeout: patience, WriteTimeout: patience,
		Ready: func(url string) {
			go b.watch(ctx, look)
			fmt.Fprintf(r.stdout, "%s/ serves the status page. Press Ctrl-C to stop.\n", url)
		},
	}.Serve(ctx, l)
}

func (b *board) handler() http.Handler {
	static, err := fs.Sub(page, "page")
	if err != nil {
		panic(err) // the directory is embedded above
	}
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(static))
	mux.HandleFunc("GET /status.json", b.status)
	mux.HandleFunc("GET /history.json", b.past)
	return mux
}

// guard lets the browser load nothing from elsewhere. On the loopback interface it refuses names of other
// machines: a page there could have its name point to this address, and read the cluster's state. With TLS,
// the browser checks the name against the certificate.
func guard(h http.Handler, at net.Addr) http.Handler {
	tcp, _ := at.(*net.TCPAddr)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := r.Host
		if name, _, err := net.SplitHostPort(host); err == nil {
			host = name
		}
		ip := net.ParseIP(strings.Trim(host, "[]"))
		if r.TLS == nil && tcp != nil && tcp.IP.IsLoopback() && host != "localhost" && (ip == nil || !ip.IsLoopback()) {
			http.Error(w, "unknown host", http.StatusMisdirectedRequest)
			return
		}
		w.Header().Set("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		h.ServeHTTP(w, r)
	})
}

// watch looks at the cluster once a second.
func (b *board) watch(ctx context.Context, look func(context.Context) (*Cluster, error)) {
	for {
		c, err := look(ctx)
		b.take(c, err)
		if call.Pause(ctx, second) != nil {
			return
		}
	}
}

func (b *board) take(c *Cluster, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.problem = err.Error()
		return
	}
	b.last, b.problem, b.takenAt = c, "", time.Now()
	b.shown = c.condense(c.Findings)
	s := sample{Time: c.Time.UnixMilli(), Latency: map[string]float64{}, Sent: map[string]float64{},
		MeanLatency: map[string]float64{}, Loss: map[string]float64{}}
	for _, n := range c.Nodes {
		if !n.Answers {
			continue
		}
		name := c.name(n.ID)
		s.Sent[name] = n.Sent
		if millis, percent, ok := n.linkQuality(); ok {
			s.MeanLatency[name], s.Loss[name] = millis, percent
		}
		for _, l := range n.Links {
			if l.Up {
				s.Latency[name] = max(s.Latency[name], float64(l.Latency)/1000)
			}
		}
	}
	if b.history = append(b.history, s); len(b.history) > kept {
		b.history = b.history[1:]
	}
}

func (b *board) status(w http.ResponseWriter, _ *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	problem := b.problem
	if problem == "" && b.last != nil && time.Since(b.takenAt) > staleAfter {
		problem = errNoResponse.Error()
	}
	answer(w, struct {
		Problem string    `json:"problem"`
		Cluster *Cluster  `json:"cluster"`
		Shown   []Finding `json:"condensed_findings"`
	}{problem, b.last, b.shown})
}

// past returns the samples. If one has the time in the parameter from, it omits those before.
func (b *board) past(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	from := int64(number(r.URL.Query().Get("from")))
	answer(w, b.history[max(slices.IndexFunc(b.history, func(s sample) bool { return s.Time == from }), 0):])
}

func answer(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v) // the browser has gone
}
