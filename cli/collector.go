package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"eddy/trace"
)

// isCollector reports whether --otlp names a collector, and not a file.
func isCollector(to string) bool {
	return strings.HasPrefix(to, "http://") || strings.HasPrefix(to, "https://")
}

// sendSpans sends a run as OpenTelemetry spans by OTLP over HTTP, and returns their number. An address without a path
// gets that of OTLP, /v1/traces.
func sendSpans(address string, r *trace.Run, f trace.Filter) (spans int, err error) {
	to, err := url.Parse(address)
	if err != nil || to.Host == "" {
		return 0, fmt.Errorf("send spans to %s: expected an address such as http://localhost:4318", address)
	}
	if strings.Trim(to.Path, "/") == "" {
		to.Path = "/v1/traces"
	}
	spans, err = trace.WriteOTLPOfMany(collector{to.String(),
		&http.Client{Timeout: collectorTimeout, CheckRedirect: keepsSpans}}, r, f)
	if err != nil {
		return spans, fmt.Errorf("send spans to %s: %w", to.Redacted(), err)
	}
	return spans, nil
}

const (
	collectorTimeout  = 30 * time.Second
	collectorReplyMax = 1 << 16
	redirectsMax      = 10

	// A batch is retried with exponential backoff until its waits would add up to more than retriesWaitMax.
	retryFirst     = 500 * time.Millisecond
	retriesWaitMax = time.Minute
	attemptsMax    = 7
)

// retryable lists the statuses after which OTLP/HTTP asks a client to retry. It forbids a retry after any other.
var retryable = []int{http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable,
	http.StatusGatewayTimeout}

// keepsSpans follows only the redirects that repeat the POST with its body, 307 and 308. After the others the client
// would send a GET without the spans, and its success would mean nothing.
func keepsSpans(next *http.Request, via []*http.Request) error {
	if next.Method != http.MethodPost || len(via) >= redirectsMax {
		return http.ErrUseLastResponse
	}
	return nil
}

// collector sends each line that is written to it.
type collector struct {
	address string
	client  *http.Client
}

func (c collector) Write(line []byte) (int, error) {
	var waited time.Duration
	for attempt := 1; ; attempt++ {
		reply, body, err := c.post(line)
		switch {
		case err != nil:
			return 0, err
		case reply.StatusCode/100 == 2:
			return len(line), rejectedSpans(body)
		case reply.StatusCode/100 == 3:
			return 0, fmt.Errorf("%s: the server redirects to %q, which would not receive the spans: use the collector's own address",
				reply.Status, reply.Header.Get("Location"))
		}
		err = fmt.Errorf("%s: %s", reply.Status, strings.TrimSpace(string(body)))
		if !slices.Contains(retryable, reply.StatusCode) {
			return 0, err
		}
		wait := retryDelay(reply.Header.Get("Retry-After"), attempt)
		if waited += wait; attempt == attemptsMax || waited > retriesWaitMax {
			return 0, fmt.Errorf("gave up after attempt %d: %w", attempt, err)
		}
		time.Sleep(wait)
	}
}

// retryDelay returns the wait that a Retry-After header asks for, in seconds or as a date. Without one it returns an
// exponential backoff with jitter.
func retryDelay(header string, attempt int) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(time.Until(at), 0), 2*retriesWaitMax)
	}
	backoff := retryFirst << (attempt - 1)
	return backoff/2 + rand.N(backoff/2)
}

func (c collector) post(line []byte) (reply *http.Response, body []byte, err error) {
	if reply, err = c.client.Post(c.address, "application/json", bytes.NewReader(line)); err != nil {
		if !errors.Is(err, syscall.ECONNREFUSED) {
			err = fmt.Errorf("%w (expected OTLP over HTTP, usually on port 4318; 4317 is for gRPC)", err)
		}
		return nil, nil, err
	}
	defer reply.Body.Close()
	body, _ = io.ReadAll(io.LimitReader(reply.Body, collectorReplyMax))
	return reply, body, nil
}

// rejectedSpans returns an error if a successful reply says that the collector rejected some of the spans.
func rejectedSpans(body []byte) error {
	var result struct {
		Partial struct {
			Rejected json.Number `json:"rejectedSpans"`
			Why      string      `json:"errorMessage"`
		} `json:"partialSuccess"`
	}
	if json.Unmarshal(body, &result) == nil && result.Partial.Rejected != "" && result.Partial.Rejected != "0" {
		return fmt.Errorf("%s spans were rejected: %s", result.Partial.Rejected, result.Partial.Why)
	}
	return nil
}
