package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"eddy/trace"
)

func TestSpansAreSentToACollector(t *testing.T) {
	got, answer := 0, func(w http.ResponseWriter) {}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var traces struct {
			ResourceSpans []struct {
				ScopeSpans []struct{ Spans []struct{ TraceID string } }
			}
		}
		err := json.Unmarshal(body, &traces)
		if err != nil || r.URL.Path != "/v1/traces" || r.Header.Get("Content-Type") != "application/json" {
			t.Errorf("%s %s: %v", r.URL.Path, r.Header.Get("Content-Type"), err)
		}
		for _, node := range traces.ResourceSpans {
			got += len(node.ScopeSpans[0].Spans)
		}
		answer(w)
	}))
	defer server.Close()
	run, err := trace.Held(map[string][]byte{"messages.jsonl": []byte(`{"time":1,"type":"send","id":1,"src":"c1","dest":"n1","body":{"type":"echo","msg_id":1}}
{"time":2,"type":"recv","id":1,"src":"c1","dest":"n1"}
`)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	sent, err := sendSpans(server.URL, run, trace.Filter{})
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
		answer = says
		if _, err := sendSpans(server.URL+"/", run, trace.Filter{}); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%v, expected %s", err, want)
		}
	}
	if _, err := sendSpans("http://", run, trace.Filter{}); err == nil || !strings.Contains(err.Error(), "such as http://localhost:4318") {
		t.Error(err)
	}
}

func TestCollectorRetriesAndRedirectsOnlyWhenTheSpansArrive(t *testing.T) {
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
		_, err := collector{server.URL, &http.Client{CheckRedirect: keepsSpans}}.Write([]byte("spans"))
		server.Close()
		if got := strings.Join(bodies, ","); arrives != (err == nil) || arrives && got != "spans,spans" || !arrives && got != "spans" {
			t.Errorf("status %d: the server received %q, error %v", status, got, err)
		}
	}
}

func TestRetryDelayFollowsTheHeaderOrBacksOff(t *testing.T) {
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
