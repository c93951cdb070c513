package remote

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"time"

	maelstrom "github.com/jepsen-io/maelstrom/demo/go"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"eddy/actor/node/wire"
	"eddy/internal/cluster/network"
	"eddy/internal/nodekit/kvservice"
)

// The services lin-kv, seq-kv, lww-kv and lin-tso of all clusters share one bucket. Its keys have the form
// CLUSTER.SERVICE.KEY, where KEY is the base64 encoding of the key's canonical JSON. NATS limits the length of
// subjects, so for a long key, KEY is "=" followed by a hash of the JSON, and the JSON itself goes in the header
// Eddy-Key. The revision of a key is the sequence number of its last message in the bucket's stream.
//
//   - A write is one message. It takes effect once a majority of the replicas has stored it.
//   - A compare-and-set reads, compares, and then writes on condition that the revision has not changed. If it has, the
//     operation starts over.
//   - A read asks the leader of the stream. With one replica, the reply is current. In a cluster, a server may have
//     lost its leadership without knowing it, so lin-kv and seq-kv write the value back conditionally on its revision.
//     If that succeeds, the value was current. lww-kv skips this step, and may return a stale value.
//   - A timestamp is the sequence number of a message.
//
// The outcome of a write that gets no reply is unknown. It is not retried, because it could take effect twice.
const (
	storeBucket  = "eddy_nodes"
	storeStream  = "KV_" + storeBucket
	storePrefix  = "$KV." + storeBucket + "."
	operation    = "KV-Operation" // header of a message that deletes the key
	keyHeader    = "Eddy-Key"
	casTriesMax  = 50
	timestampKey = "ts"
	formatKey    = "eddy-format" // in the metadata of the stream
)

// store is a cluster's part of the bucket.
type store struct {
	stream   jetstream.Stream
	js       jetstream.JetStream
	cluster  string
	replicas int
}

// serveStore serves requests to the key-value services concurrently, until the node's input is closed.
func (b *bridge) serveStore(ctx context.Context) {
	slots := make(chan struct{}, storeConcurrency)
	var opened *store
	for {
		var m wire.Message
		select {
		case m = <-b.requests:
		case <-b.stop:
			return
		}

		if opened == nil && b.gate.admits() {
			var err error
			opened, err = b.conn.openStore(ctx, b.Cluster)
			if err != nil {
				b.conn.report(err.Error())
				b.reply(errorLine(m, maelstrom.TemporarilyUnavailable, err.Error()))
				continue
			}
			if !opened.awaitReplica(ctx) && ctx.Err() == nil {
				b.conn.report("The NATS server of this node has no current copy of the key-value services: " +
					"do not stop another server until it has.")
			}
		}

		slots <- struct{}{}
		if opened == nil || !b.gate.admits() {
			<-slots
			b.reply(errorLine(m, maelstrom.TemporarilyUnavailable, b.conn.url+" is unreachable"))
			continue
		}

		go func() {
			defer func() { <-slots }()
			attempt, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestTimeout)
			defer cancel()
			b.reply(opened.serve(attempt, m))
		}()
	}
}

// reply passes a service's reply to the node, unless the line is nil or the node's input is closed.
func (b *bridge) reply(line []byte) {
	if line == nil {
		return
	}
	select {
	case b.input <- line:
	case <-b.stop:
	}
}

// openStore opens the bucket. It is created if missing, with three replicas if the server is part of a cluster. Only
// the leader may reply to reads, because the other replicas may be behind.
func (c *Conn) openStore(ctx context.Context, cluster string) (*store, error) {
	attempt, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	config := jetstream.StreamConfig{
		Name:              storeStream,
		Subjects:          []string{storePrefix + ">"},
		MaxMsgsPerSubject: 1,
		Discard:           jetstream.DiscardNew,
		AllowRollup:       true,
		DenyDelete:        true,
		Replicas:          3,
		Metadata:          map[string]string{formatKey: fmt.Sprint(format)},
	}

	stream, err := c.stream(attempt, config)
	if hasCode(err, notClustered) {
		config.Replicas = 1
		stream, err = c.stream(attempt, config)
	}
	if err != nil {
		return nil, c.explain(err)
	}
	return &store{stream: stream, js: c.js, cluster: cluster, replicas: stream.CachedInfo().Config.Replicas}, nil
}

const (
	replicaTimeout  = 15 * time.Second
	replicaInterval = 20 * time.Millisecond
)

// awaitReplica waits until the server of this connection has caught up with the bucket, and reports whether it has
// within replicaTimeout. A node could read through the other servers earlier, but an operator would take that as the
// signal to replace the next machine, and two empty servers can outvote the last copy.
func (k *store) awaitReplica(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, replicaTimeout)
	defer cancel()

	previous := uint64(0)  // the message that the previous attempt wrote
	timeout := time.Second // short because a change of the leader loses the request; grows for a distant leader
	for k.replicas > 1 {
		if ctx.Err() != nil {
			return false
		}

		written, info, err := k.probe(ctx, timeout)
		if err == nil && hasReplica(info, k.js.Conn().ConnectedServerName(), cmp.Or(previous, written)) {
			break
		}

		previous = written
		if errors.Is(err, context.DeadlineExceeded) {
			timeout = min(2*timeout, requestTimeout)
		}
		time.Sleep(replicaInterval)
	}
	return true
}

// probe writes a message, and returns its sequence number and the state of the stream afterwards. The write is needed
// because, until the next one, the leader reports the progress of the server's predecessor.
func (k *store) probe(ctx context.Context, timeout time.Duration) (uint64, *jetstream.StreamInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	written, err := k.timestamp(ctx)
	if err != nil {
		return written, nil, err
	}
	info, err := k.stream.Info(ctx)
	return written, info, err
}

// hasReplica reports whether a server has the bucket up to the given recent message, or is not meant to have a copy.
//
// Under steady writes, a server outside the fastest majority is never Current, which means that it has the leader's
// last commit. Its Lag counts the missing entries of the Raft log or, while it copies a snapshot, the missing messages
// of that. An entry may hold several messages, so the result can be early, but only by about as many messages as have
// followed the given one. A server that has not joined the stream's group is neither current nor lagging.
func hasReplica(info *jetstream.StreamInfo, server string, message uint64) bool {
	if info.Cluster == nil || info.Cluster.Leader == "" {
		return false
	}
	return !slices.ContainsFunc(info.Cluster.Replicas, func(p *jetstream.PeerInfo) bool {
		isBehind := p.Lag == 0 || message+p.Lag > info.State.LastSeq
		return p.Name == server && !p.Current && isBehind
	})
}

func (k *store) timestamp(ctx context.Context) (uint64, error) {
	return k.put(ctx, storeKey{subject: k.subject("lin-tso", timestampKey)}, []byte("null"), nil)
}

// stream opens or creates a stream. It rejects a stream that belongs to another version of Eddy.
func (c *Conn) stream(ctx context.Context, config jetstream.StreamConfig) (jetstream.Stream, error) {
	s, err := c.js.Stream(ctx, config.Name)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		s, err = c.js.CreateStream(ctx, config)
	}
	if err != nil {
		return nil, err
	}

	if found := s.CachedInfo().Config.Metadata[formatKey]; found != config.Metadata[formatKey] {
		return nil, fmt.Errorf("its stream %s belongs to another version of Eddy (format %q, this one has %q): "+
			"use the same version everywhere, or give this one a server of its own",
			config.Name, found, config.Metadata[formatKey])
	}
	return s, nil
}

// serve returns the reply to a request, or nil if its outcome is unknown.
func (k *store) serve(ctx context.Context, m wire.Message) []byte {
	r, err := kvservice.ParseKV(m.Body)
	if m.Dest == "lin-tso" {
		r, err = kvservice.Parse(m.Body, "ts")
	}
	if err != nil {
		return errorLine(m, maelstrom.NotSupported, fmt.Sprintf("%s does not support this request: %v", m.Dest, err))
	}

	var reply []byte
	if r.Kind == "ts" {
		var number uint64
		number, err = k.timestamp(ctx)
		reply = r.Reply("ts_ok", fmt.Sprintf(`,"ts":%d`, number))
	} else {
		reply, err = k.perform(ctx, k.key(m.Dest, r.Key), &r, m.Dest != "lww-kv")
	}

	switch {
	case err == nil:
		return serviceLine(m, reply)
	case definite(err):
		return errorLine(m, maelstrom.TemporarilyUnavailable, err.Error())
	}
	return nil
}

// errUnchanged is wrapped by errors that guarantee that nothing was or will be written.
var errUnchanged = errors.New("nothing was written")

// definite reports whether an error means that nothing was written or will be.
func definite(err error) bool {
	rejected := errors.Is(err, errUnchanged) || errors.Is(err, nats.ErrMaxPayload)
	undelivered := errors.Is(err, nats.ErrNoResponders) || errors.Is(err, jetstream.ErrNoStreamResponse)
	if rejected || undelivered {
		return true
	}

	api := apiError(err)
	return api != nil && api.Code < 500
}

// perform performs a request to a key-value service and returns the body of the reply. Unless current is true, the
// service creates no key in a compare-and-set, and may use an old value.
func (k *store) perform(
	ctx context.Context, key storeKey, r *kvservice.Request, current bool,
) (reply []byte, err error) {
	if r.Kind == "write" { // a write does not depend on the current value
		out := r.CarryOut(kvservice.Value{}, false, current)
		_, err := k.put(ctx, key, out.Value.Text, nil)
		return out.Reply, err
	}

	for range casTriesMax {
		value, revision, err := k.get(ctx, key)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", errUnchanged, err)
		}

		out := r.CarryOut(kvservice.ValueOf(value), value != nil, current)
		if out.Write {
			_, err = k.put(ctx, key, out.Value.Text, &revision)
		} else if current {
			err = k.checkCurrent(ctx, key, value, revision)
			if err != nil && !changed(err) {
				err = fmt.Errorf("%w: %w", errUnchanged, err)
			}
		}

		if !changed(err) {
			return out.Reply, err
		}
	}
	return nil, fmt.Errorf("%w: too many concurrent updates to the key", errUnchanged)
}

func (k *store) subject(service, key string) string {
	return storePrefix + k.cluster + "." + service + "." + key
}

// subjectMax is the maximum length of a subject. A server accepts 4,096 bytes in the first line of a message, which
// also holds the reply subject and two sizes.
const subjectMax = 4096 - 64

// storeKey is the location of a key in the bucket.
type storeKey struct {
	subject string
	long    string // the unhashed subject, if it exceeds subjectMax
	text    string // the key's JSON, if its subject is hashed
}

func (k *store) key(service, canonical string) storeKey {
	subject := k.subject(service, base64.RawURLEncoding.EncodeToString([]byte(canonical)))
	if len(subject) <= subjectMax {
		return storeKey{subject: subject}
	}

	hash := sha256.Sum256([]byte(canonical))
	hashed := k.subject(service, "="+base64.RawURLEncoding.EncodeToString(hash[:]))
	return storeKey{subject: hashed, long: subject, text: canonical}
}

// get returns the value and the revision of a key. The value is nil if the key does not exist, and the revision is 0 if
// it never existed.
func (k *store) get(ctx context.Context, key storeKey) (value []byte, revision uint64, err error) {
	m, err := k.stream.GetLastMsgForSubject(ctx, key.subject)
	if errors.Is(err, jetstream.ErrMsgNotFound) && key.long != "" {
		// An earlier version may have stored the key unhashed, on a server with a higher limit.
		value, _, err = k.get(ctx, storeKey{subject: key.long})
		return value, 0, err
	}

	switch {
	case errors.Is(err, jetstream.ErrMsgNotFound):
		return nil, 0, nil
	case err != nil:
		return nil, 0, err
	case m.Header.Get(operation) != "":
		return nil, m.Sequence, nil
	case !wire.Valid(m.Data):
		return nil, 0, errors.New("another program wrote a value that is not JSON")
	}
	return m.Data, m.Sequence, nil
}

// put writes a value, or deletes the key if the value is nil. If revision is not nil, it fails unless the key has that
// revision.
func (k *store) put(ctx context.Context, key storeKey, value []byte, revision *uint64) (uint64, error) {
	m := &nats.Msg{Subject: key.subject, Data: value, Header: nats.Header{}}
	if key.text != "" {
		m.Header.Set(keyHeader, key.text)
	}
	if value == nil {
		m.Header.Set(operation, "DEL")
	}

	var options []jetstream.PublishOpt
	if revision != nil {
		options = append(options, jetstream.WithExpectLastSequencePerSubject(*revision))
	}

	ack, err := k.js.PublishMsg(ctx, m, options...)
	if errors.Is(err, nats.ErrMaxPayload) {
		err = fmt.Errorf("a value of %d bytes is too long: the server accepts %d (its max_payload): %w",
			len(value), k.js.Conn().MaxPayload(), err)
	}
	if err != nil {
		return 0, err
	}
	return ack.Sequence, nil
}

// checkCurrent writes a value back to check that it is still current. With one replica it always is.
func (k *store) checkCurrent(ctx context.Context, key storeKey, value []byte, revision uint64) error {
	if k.replicas == 1 {
		return nil
	}
	_, err := k.put(ctx, key, value, &revision)
	return err
}

// changed reports whether a put failed because the key has another revision.
func changed(err error) bool {
	return hasCode(err, jetstream.JSErrCodeStreamWrongLastSequence, jetstream.JSErrCodeStreamWrongLastSequenceConstant)
}

// serviceLine returns the line with a service's reply; nil if the request has no msg_id.
func serviceLine(m wire.Message, reply []byte) []byte {
	if !m.HasMsgID {
		return nil
	}
	return network.Line(&network.Message{Src: m.Dest, Dest: m.Src, Body: reply})
}

func errorLine(m wire.Message, code int, text string) []byte {
	r, _ := kvservice.Parse(m.Body) // only its msg_id is needed
	return serviceLine(m, r.Fail(code, text))
}
