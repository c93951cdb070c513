package tracecmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unicode"

	"eddy/internal/base/redact"
	"eddy/internal/cli/command"
	"eddy/trace"
	"eddy/workload/report"
)

// This file sends the spans of a run to an OpenTelemetry collector, for eddy trace --otlp. It owns the HTTP side of
// the protocol: headers, redirects, retries and partial successes. Package trace encodes the spans.

// isCollector reports whether the value of --otlp is the URL of a collector rather than a file name.
func isCollector(to string) bool {
	return strings.HasPrefix(to, "http://") || strings.HasPrefix(to, "https://")
}

// sendToCollector sends a run to a collector as OpenTelemetry spans, using OTLP over HTTP, and returns the number of
// spans. If the address has no path, OTLP's default path /v1/traces is used.
func sendToCollector(address string, r *trace.Run, f trace.Filter) (spans int, err error) {
	shown := redact.Args([]string{address})[0]
	to, err := url.Parse(address)
	if err != nil || to.Host == "" {
		return 0, fmt.Errorf("send spans to %s: expected an address such as http://localhost:4318", shown)
	}
	if strings.Trim(to.Path, "/") == "" {
		to.Path = "/v1/traces"
	}

	header, err := otlpHeaders()
	if err != nil {
		return 0, err
	}
	client := &http.Client{Timeout: collectorTimeout, CheckRedirect: keepsSpans}
	c := &collector{address: to.String(), client: client, header: header}

	spans, err = trace.WriteOTLPOfMany(c, r, f)
	switch {
	case err != nil:
		return spans, fmt.Errorf("send spans to %s: %w", shown, err)
	case c.rejected > 0:
		return spans, fmt.Errorf("sent %d spans to %s, but %s: %s", spans, shown,
			report.Plural(int(c.rejected), "span was rejected", "spans were rejected"), strings.Join(c.messages, "; "))
	}

	for _, text := range c.messages {
		command.Warn([]string{"The collector replied: " + text})
	}
	return spans, nil
}

// otlpHeaders returns the HTTP headers that are configured in OpenTelemetry's environment variables. The variables have
// the format key=value,key=value, with percent-encoded values.
func otlpHeaders() (http.Header, error) {
	variable := "OTEL_EXPORTER_OTLP_TRACES_HEADERS"
	if os.Getenv(variable) == "" {
		variable = "OTEL_EXPORTER_OTLP_HEADERS"
	}

	header := make(http.Header)
	for i, pair := range strings.Split(os.Getenv(variable), ",") {
		if strings.TrimSpace(pair) == "" {
			continue
		}

		key, encoded, found := strings.Cut(pair, "=")
		key = strings.TrimSpace(key)
		value, err := url.PathUnescape(strings.TrimSpace(encoded))
		isName := key != "" && !strings.ContainsAny(key, " :")
		if !found || err != nil || !isName || strings.ContainsFunc(key+value, unicode.IsControl) {
			// The entry is not quoted, because it may be a credential.
			return nil, fmt.Errorf("%s: entry %d is malformed: expected key=value, with a percent-encoded value",
				variable, i+1)
		}
		header.Add(key, value)
	}
	return header, nil
}

const (
	collectorTimeout  = 30 * time.Second
	collectorReplyMax = 1 << 16
	redirectsMax      = 10

	// A batch is retried with exponential backoff until the total waiting time would exceed retriesWaitMax.
	retryFirst     = 500 * time.Millisecond
	retriesWaitMax = time.Minute
	attemptsMax    = 7
)

// retryable lists the HTTP status codes after which OTLP/HTTP requires a client to retry. The specification forbids
// retrying after any other status.
var retryable = []int{
	http.StatusTooManyRequests,
	http.StatusBadGateway,
	http.StatusServiceUnavailable,
	http.StatusGatewayTimeout,
}

// keepsSpans is a redirect policy that follows only 307 and 308 redirects, which resend the POST with its body. After
// any other redirect the client would send a GET without the spans, so a successful reply would be meaningless. The
// headers may hold credentials and are not forwarded to another host.
func keepsSpans(next *http.Request, via []*http.Request) error {
	if next.Method != http.MethodPost || len(via) >= redirectsMax {
		return http.ErrUseLastResponse
	}
	if next.URL.Host != via[0].URL.Host {
		next.Header = http.Header{"Content-Type": next.Header["Content-Type"]}
	}
	return nil
}

// collector is an [io.Writer] that posts each line written to it to an OpenTelemetry collector.
type collector struct {
	address string
	client  *http.Client
	header  http.Header

	replied  bool     // the server has replied to at least one request
	rejected int64    // number of spans that the server has rejected
	messages []string // the first few distinct messages from the server's partial-success replies
}

// Write posts a line, and retries as OTLP/HTTP requires.
func (c *collector) Write(line []byte) (int, error) {
	var waited time.Duration
	for attempt := 1; ; attempt++ {
		reply, body, err := c.post(line)
		retryAfter := ""
		isFirstDisconnect := attempt == 1 && isDisconnect(err)
		switch {
		case err != nil && !c.replied && !isFirstDisconnect: // The address is probably wrong.
			if !errors.Is(err, syscall.ECONNREFUSED) {
				err = fmt.Errorf("%w (expected OTLP over HTTP, usually on port 4318; 4317 is for gRPC)", err)
			}
			return 0, err
		case err != nil: // OTLP/HTTP requires a retry after a disconnect.
		case reply.StatusCode/100 == 2:
			return len(line), c.accepted(reply, body)
		case reply.StatusCode/100 == 3:
			return 0, fmt.Errorf("%s: the server redirects to %q, which would not receive the spans: "+
				"use the collector's own address",
				reply.Status, reply.Header.Get("Location"))
		default:
			err = fmt.Errorf("%s: %s", reply.Status, strings.TrimSpace(string(body)))
			retryAfter = reply.Header.Get("Retry-After")
			if !slices.Contains(retryable, reply.StatusCode) {
				return 0, err
			}
		}

		wait := retryDelay(retryAfter, attempt)
		waited += wait
		if attempt == attemptsMax || waited > retriesWaitMax {
			return 0, fmt.Errorf("gave up after attempt %d: %w", attempt, err)
		}
		time.Sleep(wait)
	}
}

// retryDelay returns the delay that a Retry-After header specifies, either in seconds or as a date. If the header is
// missing or invalid, retryDelay returns an exponential backoff with jitter.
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

func isDisconnect(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET)
}

// post makes one request, and returns the reply with the beginning of its body.
func (c *collector) post(line []byte) (reply *http.Response, body []byte, err error) {
	request, err := http.NewRequest(http.MethodPost, c.address, bytes.NewReader(line))
	if err != nil {
		return nil, nil, err
	}

	maps.Copy(request.Header, c.header)
	request.Header.Set("Content-Type", "application/json")

	reply, err = c.client.Do(request)
	if err != nil {
		return nil, nil, cmp.Or(errors.Unwrap(err), err) // Omit the URL, whose user name may be a token.
	}
	defer reply.Body.Close()

	c.replied = true
	body, _ = io.ReadAll(io.LimitReader(reply.Body, collectorReplyMax))
	return reply, body, nil
}

// messagesMax is the maximum number of distinct collector messages that are shown.
const messagesMax = 3

// accepted processes a successful reply, which may still report that some spans were rejected. It returns an error if
// the reply does not come from a collector.
func (c *collector) accepted(reply *http.Response, body []byte) error {
	var result struct {
		Partial struct {
			Rejected json.Number `json:"rejectedSpans"`
			Why      string      `json:"errorMessage"`
		} `json:"partialSuccess"`
	}

	kind := reply.Header.Get("Content-Type")
	// Some collectors reply with an empty body, or in Protocol Buffers.
	if json.Unmarshal(body, &result) != nil && len(bytes.TrimSpace(body)) > 0 && !strings.Contains(kind, "protobuf") {
		return fmt.Errorf("expected an OTLP response, but got %q: use the collector's own address",
			report.Clip(string(body)))
	}

	rejected, _ := result.Partial.Rejected.Int64() // The field is usually absent.
	c.rejected += max(rejected, 0)
	why := report.ClipRunes(result.Partial.Why, 200)
	if why != "" && len(c.messages) < messagesMax && !slices.Contains(c.messages, why) {
		c.messages = append(c.messages, why)
	}
	return nil
}
