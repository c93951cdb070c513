// Package local serves the dashboard of stored runs and the `eddy play` page to
// browsers on this machine only.
package local

import (
	"cmp"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"eddy/internal/engine/realtime"
)

// Server serves pages to browsers on this machine that have its address, which
// contains a token. It rejects cross-origin requests, except for a link to that
// address.
type Server struct {
	listener net.Listener
	hosts    []string // accepted values of the Host header
	token    string   // required first segment of each path
	pages    http.Handler
}

// Listen listens on the given port of the loopback interface. If port is 0, it
// chooses a free port.
func Listen(port int) (net.Listener, error) {
	l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("port %d is in use by another program: choose another --port, or 0 for any free port",
			port)
	case err != nil:
		return nil, fmt.Errorf("--port %d: %w; choose another, from 1024 to 65535, or 0 for any free port", port, err)
	}
	return l, nil
}

// New returns a server whose paths begin with the token, or with a random one if
// it is empty. The pages get each path without the token.
func New(l net.Listener, token string, pages http.Handler) *Server {
	token = cmp.Or(token, rand.Text())
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return &Server{listener: l, hosts: []string{"127.0.0.1:" + port, "localhost:" + port}, token: token, pages: pages}
}

// Address returns the URL of the start page.
func (s *Server) Address() string {
	return "http://" + s.hosts[0] + "/" + s.token + "/"
}

// Serve serves requests until it is interrupted by Ctrl-C. It then calls the
// page handler's Close method, if there is one.
func (s *Server) Serve() error {
	interrupts, release := realtime.Interrupts()
	defer release()
	if pages, ok := s.pages.(interface{ Close() }); ok {
		defer pages.Close()
	}

	failed := make(chan error, 1)
	go func() {
		server := &http.Server{Handler: s, ReadHeaderTimeout: 10 * time.Second}
		failed <- server.Serve(s.listener)
	}()
	select {
	case err := <-failed:
		return fmt.Errorf("serve the page: %w", err)
	case <-interrupts:
		return nil
	}
}

// ServeHTTP implements [http.Handler].
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'") // Pages override this default.
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")

	if why := s.rejectionReason(r); why != "" {
		http.Error(w, why, http.StatusForbidden)
		return
	}

	if r.URL.Path == "/"+s.token {
		http.Redirect(w, r, "/"+s.token+"/", http.StatusMovedPermanently)
		return
	}
	http.StripPrefix("/"+s.token, s.pages).ServeHTTP(redirector{w, "/" + s.token}, r)
}

// redirector restores the token in the redirects of the pages, such as the one
// with which [http.ServeMux] adds a missing slash.
type redirector struct {
	http.ResponseWriter
	prefix string
}

func (w redirector) WriteHeader(status int) {
	if to := w.Header().Get("Location"); strings.HasPrefix(to, "/") {
		w.Header().Set("Location", w.prefix+to)
	}
	w.ResponseWriter.WriteHeader(status)
}

// rejectionReason returns the reason for rejecting a request, or "" if the request is
// allowed. The host must be a loopback name, which prevents DNS rebinding. The
// Origin header, which browsers add to requests from other pages, must match
// this server.
func (s *Server) rejectionReason(r *http.Request) string {
	token, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	origin := r.Header.Get("Origin")
	site := r.Header.Get("Sec-Fetch-Site")
	otherOrigin := origin != "" && origin != "http://"+r.Host
	otherSite := site != "" && site != "same-origin" && site != "none"

	isEmbedded := otherSite && !isTopLevelNavigation(r) // Another site may link to a page, but not load it.
	switch {
	case !slices.Contains(s.hosts, r.Host):
		return "this page is served only to this machine: open the address that eddy printed"
	case otherOrigin || isEmbedded:
		return "cross-origin requests are not allowed: open the address that eddy printed"
	case subtle.ConstantTimeCompare([]byte(token), []byte(s.token)) != 1:
		return "the token in the address is missing, or belongs to an eddy process that has exited: " +
			"open the address that eddy printed"
	}
	return ""
}

// isTopLevelNavigation reports whether a browser has sent a request to show its reply in a tab, as it does for a click
// on a link. The page with the link cannot read that reply, and it must know the token. Frames have another
// destination, and prefetches state their purpose.
func isTopLevelNavigation(r *http.Request) bool {
	isDocument := r.Header.Get("Sec-Fetch-Mode") == "navigate" && r.Header.Get("Sec-Fetch-Dest") == "document"
	return r.Method == http.MethodGet && isDocument && r.Header.Get("Sec-Purpose") == ""
}
