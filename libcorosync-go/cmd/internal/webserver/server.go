package webserver

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/exporter-toolkit/web"
	"github.com/urfave/cli/v2"
)

// ConfigFlag is the name that all Prometheus exporters give to the option.
const ConfigFlag = "web.config.file"

// Flag returns the option that sets [Server.ConfigFile].
func Flag() cli.Flag {
	return &cli.StringFlag{Name: ConfigFlag, Usage: "enable TLS and authentication with this Prometheus web configuration `FILE`"}
}

// Server protects all routes of a handler.
type Server struct {
	Handler    http.Handler
	ConfigFile string // empty for plain HTTP without authentication
	Log        *log.Logger
	// Ready is called once the configuration is accepted, with a URL that has no path.
	Ready func(url string)

	ReadTimeout, WriteTimeout time.Duration
	// StopTimeout is how long open requests may delay the end.
	StopTimeout time.Duration
}

// Serve responds to requests until ctx ends. It closes the listener.
func (s Server) Serve(ctx context.Context, l net.Listener) error {
	defer func() { _ = l.Close() }()
	failures := newErrorLog(s.Log, s.ConfigFile)
	server, started := s.httpServer(failures), false
	server.BaseContext = func(net.Listener) context.Context {
		started = true
		s.Ready(scheme(server) + l.Addr().String())
		return context.Background()
	}
	stopped := make(chan struct{})
	defer context.AfterFunc(ctx, func() { s.stop(server); close(stopped) })()
	err := web.Serve(l, server, &web.FlagConfig{WebConfigFile: &s.ConfigFile}, slog.New(failures))
	switch {
	case errors.Is(err, http.ErrServerClosed):
		<-stopped
		return nil
	case !started:
		return configError(s.ConfigFile, err.Error())
	}
	return err
}

func (s Server) httpServer(failures *errorLog) *http.Server {
	// Requests queue for bcrypt. With HTTP/1 each one holds a descriptor, which bounds the queue. With HTTP/2 it would
	// outlive its connection.
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	return &http.Server{
		Handler: s.Handler, ErrorLog: log.New(failures, "", 0), Protocols: &protocols, MaxHeaderBytes: 16 << 10,
		ReadHeaderTimeout: s.ReadTimeout, ReadTimeout: s.ReadTimeout, WriteTimeout: s.WriteTimeout,
		IdleTimeout: 2 * time.Minute, // longer than the usual scrape interval
	}
}

func (s Server) stop(server *http.Server) {
	ctx, cancel := context.WithTimeout(context.Background(), s.StopTimeout)
	defer cancel()
	if server.Shutdown(ctx) != nil {
		_ = server.Close()
	}
}

func scheme(server *http.Server) string {
	if server.TLSConfig != nil {
		return "https://"
	}
	return "http://"
}
