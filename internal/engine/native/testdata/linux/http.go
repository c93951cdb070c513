package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"time"
)

// The cases in this file run on HTTP/1.1, and on HTTP/2 with TLS.
func init() {
	for _, protocol := range []string{"http1", "http2"} {
		serve := func(handler http.HandlerFunc) *httptest.Server {
			routes := http.NewServeMux()
			routes.Handle("/{$}", handler)
			s := httptest.NewUnstartedServer(routes)
			s.Config.ErrorLog = log.New(io.Discard, "", 0)
			if s.EnableHTTP2 = protocol == "http2"; s.EnableHTTP2 {
				s.StartTLS()
				connect(s)
			} else {
				s.Start()
			}
			return s
		}
		for name, run := range httpCases {
			cases[protocol+"/"+name] = func() []any { return run(serve) }
		}
	}
}

// connect opens the connection that the client's later requests reuse. On a busy machine, that may take several tries,
// because an HTTP/2 server waits only two seconds for the client's settings.
func connect(s *httptest.Server) {
	for {
		if r, err := s.Client().Head(s.URL + "/missing"); err == nil {
			r.Body.Close()
			return
		}
	}
}

type starter func(http.HandlerFunc) *httptest.Server

func get(s *httptest.Server) string {
	r := must(s.Client().Get(s.URL))
	defer r.Body.Close()
	return fmt.Sprint(r.Proto, " ", r.Status, " ", string(must(io.ReadAll(r.Body))))
}

var httpCases = map[string]func(serve starter) []any{
	"get": func(serve starter) []any {
		s := serve(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "hi") })
		return []any{get(s), get(s)}
	},
	"upload": func(serve starter) []any {
		s := serve(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, must(io.Copy(io.Discard, r.Body))) })
		r := must(s.Client().Post(s.URL, "", strings.NewReader(strings.Repeat("x", 5<<20))))
		return []any{string(must(io.ReadAll(r.Body)))}
	},
	"client-timeout": func(serve starter) []any {
		s := serve(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		s.Client().Timeout = 100 * time.Millisecond
		return []any{os.IsTimeout(errorOf(s.Client().Get(s.URL)))}
	},
	"cancel-reaches-handler": func(serve starter) []any {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		seen := make(chan error)
		s := serve(func(_ http.ResponseWriter, r *http.Request) {
			cancel()
			<-r.Context().Done()
			seen <- r.Context().Err()
		})
		return []any{errorOf(s.Client().Do(must(http.NewRequestWithContext(ctx, "GET", s.URL, nil)))), <-seen}
	},
	"shutdown-waits-for-handler": func(serve starter) []any {
		stopped := make(chan error)
		s := serve(func(w http.ResponseWriter, r *http.Request) {
			server := r.Context().Value(http.ServerContextKey).(*http.Server)
			go func() { stopped <- server.Shutdown(context.Background()) }()
			time.Sleep(50 * time.Millisecond)
			io.WriteString(w, "hi")
		})
		return []any{get(s), <-stopped}
	},
	"abort": func(serve starter) []any {
		received := make(chan bool)
		s := serve(func(w http.ResponseWriter, _ *http.Request) {
			w.(http.Flusher).Flush()
			<-received
			panic(http.ErrAbortHandler)
		})
		r := must(s.Client().Get(s.URL))
		close(received)
		return []any{errorOf(io.ReadAll(r.Body))}
	},
}
