package remote

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// The bucket eddy_sweeps holds the data needed to resume an interrupted sweep. The sweep is stored under its ID, and
// the results of each range under ID.RANGE.
const sweepBucket = "eddy_sweeps"

// retention is how long a sweep can be resumed.
const retention = 7 * 24 * time.Hour

// sweepStore is the part of the bucket that belongs to a sweep.
type sweepStore struct {
	js     jetstream.JetStream
	bucket jetstream.KeyValue
	id     string
}

const (
	// notClustered is the error code that a standalone server returns if replicas are requested.
	notClustered jetstream.ErrorCode = 10074
	// noPeers is the error code that a server returns if its cluster has too few servers available to hold the
	// replicas. Servers that have just started or are busy count as unavailable for a few seconds.
	noPeers jetstream.ErrorCode = 10005
)

// openSweepStore opens the bucket. It is created if missing, with three replicas if the server is part of a cluster. A
// cluster that has no leader yet does not reply, so the call is retried until the context is done.
func (c *Conn) openSweepStore(ctx context.Context, id string) (*sweepStore, error) {
	config := jetstream.KeyValueConfig{Bucket: sweepBucket, TTL: retention, Replicas: 3}
	for {
		attempt, cancel := context.WithTimeout(ctx, 2*requestTimeout)
		bucket, err := c.js.KeyValue(attempt, sweepBucket)
		if errors.Is(err, jetstream.ErrBucketNotFound) {
			bucket, err = c.js.CreateKeyValue(attempt, config)
		}
		cancel()

		switch {
		case err == nil:
			return &sweepStore{c.js, bucket, id}, nil
		case hasCode(err, notClustered) && config.Replicas > 1:
			config.Replicas = 1
		case !hasCode(err, noPeers) && !errors.Is(err, context.DeadlineExceeded), ctx.Err() != nil:
			return nil, c.explain(err)
		default:
			time.Sleep(reconnectFirst)
		}
	}
}

func (s *sweepStore) create(ctx context.Context, sweep Sweep) error {
	text, err := json.Marshal(sweep)
	if err != nil {
		return err
	}
	return retry(ctx, func(ctx context.Context) error {
		_, err := s.bucket.Put(ctx, s.id, text)
		return err
	})
}

func (s *sweepStore) read(ctx context.Context) (sweep Sweep, err error) {
	var stored jetstream.KeyValueEntry
	err = retry(ctx, func(ctx context.Context) error {
		stored, err = s.bucket.Get(ctx, s.id)
		return err
	})
	if err == nil {
		err = json.Unmarshal(stored.Value(), &sweep)
	}
	if err != nil {
		return sweep, err
	}
	return sweep, sweep.validate()
}

// put stores the results of a range without waiting for the server. If they are lost, a resumed sweep runs the range
// again.
func (s *sweepStore) put(n int, results []json.RawMessage) {
	text, err := json.Marshal(results)
	if err == nil {
		_, _ = s.js.PublishAsync(fmt.Sprintf("$KV.%s.%s.%d", sweepBucket, s.id, n), text)
	}
}

// results calls take with the stored results of each range.
func (s *sweepStore) results(ctx context.Context, take func(n int, results []json.RawMessage)) error {
	stored, err := s.bucket.Watch(ctx, s.id+".*", jetstream.IgnoreDeletes())
	if err != nil {
		return err
	}
	defer func() { _ = stored.Stop() }()

	for {
		select {
		case entry := <-stored.Updates():
			if entry == nil {
				return nil
			}
			var results []json.RawMessage
			n, err := strconv.Atoi(strings.TrimPrefix(entry.Key(), s.id+"."))
			if err == nil && json.Unmarshal(entry.Value(), &results) == nil {
				take(n, results)
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// close waits until everything is stored, and deletes it if the sweep is complete.
func (s *sweepStore) close(ctx context.Context, complete bool) error {
	select {
	case <-s.js.PublishAsyncComplete():
	case <-ctx.Done():
		return ctx.Err()
	}
	if !complete {
		return nil
	}

	stream, err := s.js.Stream(ctx, "KV_"+sweepBucket)
	if err == nil {
		err = stream.Purge(ctx, jetstream.WithPurgeSubject(fmt.Sprintf("$KV.%s.%s.*", sweepBucket, s.id)))
	}
	return errors.Join(err, s.bucket.Purge(ctx, s.id))
}

// retry retries a request until it succeeds, fails permanently, or the context is done. This rides out a server restart
// or a leader election. An attempt is never cancelled, so that its outcome is known.
func retry(ctx context.Context, request func(context.Context) error) error {
	for pause := reconnectFirst; ; pause = min(2*pause, reconnectMax) {
		attempt, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
		err := request(attempt)
		cancel()
		if err == nil || permanent(err) {
			return err
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}

// permanent reports whether another attempt would fail, too.
func permanent(err error) bool {
	if errors.Is(err, nats.ErrMaxPayload) || errors.Is(err, nats.ErrConnectionClosed) {
		return true
	}
	if errors.Is(err, jetstream.ErrKeyNotFound) {
		return true
	}

	api := apiError(err)
	return api != nil && api.Code < 500
}

// apiError returns the error with which JetStream replied; nil if it did not.
func apiError(err error) *jetstream.APIError {
	var api *jetstream.APIError
	errors.As(err, &api)
	return api
}

func hasCode(err error, codes ...jetstream.ErrorCode) bool {
	api := apiError(err)
	return api != nil && slices.Contains(codes, api.ErrorCode)
}
