package remote

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"eddy/internal/base/lazy"
)

// The object store eddy_programs holds programs for sweeps and tests under their SHA-256. A worker checks the hash, so
// it does not matter who uploaded a program.
const (
	programBucket = "eddy_programs"
	// programBytesMax is the maximum size of a program that workers accept.
	programBytesMax = 64 << 20
)

var hashForm = lazy.Regexp(`^[0-9a-f]{64}$`)

// programs opens the object store. It is created if missing, with three replicas if the server is part of a cluster.
func (c *Conn) programs(ctx context.Context) (jetstream.ObjectStore, error) {
	store, err := c.js.ObjectStore(ctx, programBucket)
	if !errors.Is(err, jetstream.ErrBucketNotFound) {
		return store, err
	}

	config := jetstream.ObjectStoreConfig{Bucket: programBucket, TTL: retention, Replicas: 3}
	store, err = c.js.CreateObjectStore(ctx, config)
	if hasCode(err, notClustered) {
		config.Replicas = 1
		store, err = c.js.CreateObjectStore(ctx, config)
	}
	return store, err
}

// PutProgram uploads a program unless the server already has it, and returns its hash.
func (c *Conn) PutProgram(ctx context.Context, program []byte) (hash string, err error) {
	if len(program) > programBytesMax {
		return "", fmt.Errorf("the program has %d MiB; workers accept up to %d", len(program)>>20, programBytesMax>>20)
	}

	sum := sha256.Sum256(program)
	hash = hex.EncodeToString(sum[:])

	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	store, err := c.programs(ctx)
	if err != nil {
		return "", c.explain(err)
	}

	if _, err := c.Program(ctx, hash); err == nil {
		return hash, nil
	}
	if _, err := store.PutBytes(ctx, hash, program); err != nil {
		return "", c.explain(err)
	}
	return hash, nil
}

// Program downloads a program and checks it against its hash.
func (c *Conn) Program(ctx context.Context, hash string) ([]byte, error) {
	if !hashForm().MatchString(hash) {
		return nil, fmt.Errorf("%.80q is not a SHA-256 hash", hash)
	}

	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	store, err := c.programs(ctx)
	if err != nil {
		return nil, c.explain(err)
	}

	info, err := store.GetInfo(ctx, hash)
	switch {
	case errors.Is(err, jetstream.ErrObjectNotFound):
		return nil, fmt.Errorf("the server does not have the program %.12s", hash)
	case err != nil:
		return nil, c.explain(err)
	case info.Size > programBytesMax:
		return nil, fmt.Errorf("the program %.12s has %d MiB; this worker accepts up to %d",
			hash, info.Size>>20, programBytesMax>>20)
	}

	program, err := store.GetBytes(ctx, hash)
	if err != nil {
		return nil, c.explain(err)
	}
	if sum := sha256.Sum256(program); hex.EncodeToString(sum[:]) != hash {
		return nil, fmt.Errorf("the server's copy of the program %.12s has a different hash", hash)
	}
	return program, nil
}
