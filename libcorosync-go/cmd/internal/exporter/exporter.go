package exporter

import (
	"context"
	"errors"
	"fmt"
	"html/template"
	"log"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/tool"
	"github.com/corosync-go/corosync/libcorosync-go/cmd/internal/webserver"
)

const (
	// usualFresh is how long a reading serves further scrapes.
	usualFresh = time.Second
	// maxScrapes is how many scrapes may wait at a time. More are refused.
	maxScrapes = 32
	// slack is what a client has for its request, and for taking the answer.
	slack = 5 * time.Second
)

// Exporter makes metrics of the daemon. Its methods may be called from any goroutine.
type Exporter struct {
	timeout, fresh time.Duration
	log            *log.Logger
	source         source // belongs to the reading under way

	mu     sync.Mutex
	latest *result // nil before the first
}

// result is a reading that others may wait for.
type result struct {
	done chan struct{} // closed when the rest is there
	*reading
	err error
	at  time.Time
}

// New returns an exporter for a daemon, which need not run yet. No scrape takes longer than the
// timeout.
func New(services tool.Services, timeout time.Duration, log *log.Logger) *Exporter {
	return &Exporter{timeout: timeout, fresh: usualFresh, log: log, source: source{services: services}}
}

var errLate = errors.New("the request timed out; the daemon may be stalled or short of CPU time")

// read returns the latest reading if it is fresh, or else a new one.
func (e *Exporter) read() (*reading, error) {
	e.mu.Lock()
	r := e.latest
	if r == nil || r.finished() && time.Since(r.at) >= e.fresh {
		r = &result{done: make(chan struct{})}
		go e.run(r, e.latest)
		e.latest = r
	}
	e.mu.Unlock()

	late := time.NewTimer(e.timeout)
	defer late.Stop()
	select {
	case <-r.done:
		return r.reading, r.err
	case <-late.C:
		return nil, errLate
	}
}

func (r *result) finished() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

// run reads the daemon, and logs when it comes and goes.
func (e *Exporter) run(r, before *result) {
	// The rest of the time is for what scrapers do with it.
	ctx, cancel := context.WithTimeout(context.Background(), e.timeout*3/4)
	defer cancel()
	r.reading, r.err = e.source.read(ctx)
	if errors.Is(r.err, context.DeadlineExceeded) {
		r.err = errLate
	}
	news := before == nil || fmt.Sprint(before.err) != fmt.Sprint(r.err)
	if news && r.err != nil {
		e.log.Printf("cannot scrape the daemon: %v", r.err)
	} else if news {
		e.log.Printf("connected to the daemon: node %d of cluster %q", r.local, r.cluster)
	}
	r.at = time.Now()
	close(r.done)
}

// Describe announces nothing: what there is depends on the daemon.
func (e *Exporter) Describe(chan<- *prometheus.Desc) {}

// Collect sends all metrics.
func (e *Exporter) Collect(out chan<- prometheus.Metric) {
	r, err := e.read()
	if err != nil {
		out <- prometheus.MustNewConstMetric(up.desc, up.kind, 0)
		return
	}
	out <- prometheus.MustNewConstMetric(up.desc, up.kind, 1)
	for _, m := range r.metrics {
		out <- m
	}
}

// Handler serves the metrics, and a page for people.
func (e *Exporter) Handler() http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(e)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{
		ErrorLog:            e.log,
		ErrorHandling:       promhttp.ContinueOnError,
		EnableOpenMetrics:   true,
		MaxRequestsInFlight: maxScrapes,
	}))
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		_, trouble := e.read()
		w.Header().Set("Content-Security-Policy", "default-src 'none'")
		if err := page.Execute(w, trouble); err != nil {
			e.log.Printf("page: %v", err) // the client has gone
		}
	})
	return mux
}

var page = template.Must(template.New("").Parse(`<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>corosync-exporter</title>
<h1>corosync-exporter</h1>
{{if .}}<p><strong>Cannot scrape the daemon:</strong> {{.}}.
{{else}}<p>The local daemon is responding.
{{end}}<p><a href="metrics">Metrics</a> for Prometheus.
<p>Anyone with access to this page can read the names, addresses and votes of the nodes, the state of
their links, and the names of IPC clients. The exporter is read-only.
<p>See corosync-exporter(8) for the dashboard and alert rules.
</html>
`))

// Serve answers on the listener until ctx ends. webConfig is the file for TLS and authentication, or empty.
func (e *Exporter) Serve(ctx context.Context, l net.Listener, webConfig string) error {
	return webserver.Server{
		Handler: e.Handler(), ConfigFile: webConfig, Log: e.log,
		ReadTimeout: slack, WriteTimeout: e.timeout + slack, StopTimeout: slack,
		Ready: func(url string) {
			e.log.Printf("metrics are at %s/metrics", url)
			_, _ = daemon.SdNotify(false, daemon.SdNotifyReady) // nobody asked, or nobody listens
		},
	}.Serve(ctx, l)
}
