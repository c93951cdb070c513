package tracecmd

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"eddy/internal/test/eddytest"
	"eddy/trace"
)

func TestSpansAreSentToACollector(t *testing.T) {
	t.Parallel()
	got, respond := 0, func(w http.ResponseWriter) {}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var traces struct {
			ResourceSpans []struct {
				ScopeSpans []struct{ Spans []struct{ TraceID string } }
			}
		}
		err := json.Unmarshal(body, &traces)
		if err != nil || r.URL.Path != "/v1/traces" || r.Header.Get("Content-Type") != "application/json" {
			t.Errorf("got a request to %s of type %s with the error %v, want valid application/json at /v1/traces",
				r.URL.Path, r.Header.Get("Content-Type"), err)
		}
		for _, node := range traces.ResourceSpans {
			got += len(node.ScopeSpans[0].Spans)
		}
		respond(w)
	}))
	defer server.Close()
	run, err := trace.Held(map[string][]byte{"messages.jsonl": []byte(`{"time":1,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1}}
{"time":2,"type":"recv","id":1,"src":"c1","dest":"n1"}
`)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	sent, err := sendToCollector(server.URL, run, trace.Filter{})
	if err != nil || sent == 0 || got != sent {
		t.Errorf("%d of %d spans, %v", got, sent, err)
	}
	for want, says := range map[string]func(w http.ResponseWriter){
		"gave up after attempt 7: 503 Service Unavailable: full": func(w http.ResponseWriter) {
			w.Header().Set("Retry-After", "0")
			http.Error(w, "full", http.StatusServiceUnavailable)
		},
		"gave up after attempt 1: 429 Too Many Requests: later": func(w http.ResponseWriter) {
			w.Header().Set("Retry-After", "3600")
			http.Error(w, "later", http.StatusTooManyRequests)
		},
		"3 spans were rejected: too old": func(w http.ResponseWriter) {
			_, _ = io.WriteString(w, `{"partialSuccess":{"rejectedSpans":"3","errorMessage":"too old"}}`)
		},
	} {
		respond = says
		if _, err := sendToCollector(server.URL+"/", run, trace.Filter{}); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
	if _, err := sendToCollector("http://", run, trace.Filter{}); err == nil || !strings.Contains(err.Error(), "such as http://localhost:4318") {
		t.Errorf("got the error %v, want one with the example http://localhost:4318", err)
	}
}

func TestCollectorRetriesAndRedirectsOnlyWhenTheSpansArrive(t *testing.T) {
	t.Parallel()
	for status, arrives := range map[int]bool{
		429: true, 502: true, 503: true, 504: true, 307: true, 308: true,
		400: false, 500: false, 301: false, 302: false, 303: false,
	} {
		var bodies []string
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if bodies = append(bodies, string(body)); len(bodies) == 1 {
				w.Header().Set("Retry-After", "0")
				w.Header().Set("Location", "/elsewhere")
				w.WriteHeader(status)
			}
		}))
		_, err := (&collector{address: server.URL, client: &http.Client{CheckRedirect: keepsSpans}}).Write([]byte("spans"))
		server.Close()
		if got := strings.Join(bodies, ","); arrives != (err == nil) || arrives && got != "spans,spans" || !arrives && got != "spans" {
			t.Errorf("status %d: the server received %q, error %v", status, got, err)
		}
	}
}

func TestRetryDelayFollowsTheHeaderOrBacksOff(t *testing.T) {
	t.Parallel()
	if got := retryDelay("7", 1); got != 7*time.Second {
		t.Errorf("seconds: %v", got)
	}
	if got := retryDelay("Wed, 21 Oct 2015 07:28:00 GMT", 1); got != 0 {
		t.Errorf("a past date: %v", got)
	}
	if got := retryDelay("soon", 3); got < time.Second || got > 2*time.Second {
		t.Errorf("the third backoff: %v", got)
	}
}

func TestCollectorGetsAllBatchesDespiteHiccups(t *testing.T) {
	// Not parallel, because it sets an environment variable.
	t.Setenv("OTEL_EXPORTER_OTLP_HEADERS", "x-key=a%20b, other=c")
	replies := []string{`{"partialSuccess":{"rejectedSpans":"1","errorMessage":"too old"}}`, "disconnect", "{}",
		`{"partialSuccess":{"rejectedSpans":2,"errorMessage":"too old"}}`, `{"partialSuccess":{"errorMessage":"cut"}}`, "<html>"}
	next := make(chan string, len(replies))
	for _, reply := range replies {
		next <- reply
	}
	close(next)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("X-Key"); got != "a b" {
			t.Errorf("the header is %q", got)
		}
		reply := <-next
		if reply == "disconnect" {
			panic(http.ErrAbortHandler)
		}
		_, _ = io.WriteString(w, reply)
	}))
	defer server.Close()
	header, err := otlpHeaders()
	c := &collector{address: server.URL, client: server.Client(), header: header}
	for i := 0; i < 4 && err == nil; i++ {
		_, err = c.Write([]byte("spans"))
	}
	if err != nil || c.rejected != 3 || strings.Join(c.messages, ",") != "too old,cut" {
		t.Errorf("%v, %d rejected, messages %q", err, c.rejected, c.messages)
	}
	if _, err := c.Write([]byte("spans")); err == nil || !strings.Contains(err.Error(), "expected an OTLP response, but got") {
		t.Errorf("a web page: %v", err)
	}
	address := strings.Replace(server.URL, "://", "://me:hunter2@", 1)
	if out := eddytest.Output(t, "trace --otlp "+address, eddytest.TracedRun(t, "echo", "")); !strings.Contains(out, "spans sent") || strings.Contains(out, "hunter2") {
		t.Errorf("the success line is %q", out)
	}
	t.Setenv("OTEL_EXPORTER_OTLP_HEADERS", "hunter2")
	if _, err := otlpHeaders(); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("a malformed header: %v", err)
	}
}
