// Package nodestate holds the state that package node shares with Eddy's services, its test bench and package task, but
// does not export to users.
//
// Each of node.Node, node.Simulated and node.KV embeds a type of this package that has only unexported members. That
// adds nothing to its API, and only the functions of this package can call the promoted method.
package nodestate

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"time"

	"go.uber.org/zap"

	"eddy/actor"
	"eddy/internal/actorkit/describe"
	"eddy/internal/base/setting"
	"eddy/internal/nodekit/overrides"
)

// State is the shared part of a node. Only its service may change it, before it spawns an actor.
type State struct {
	// LineMax is the maximum length of the node's input lines. Its peers are assumed to have the same limit.
	LineMax int
	// Margin returns how long before its sender's timeout a request has its deadline.
	Margin func(timeout time.Duration) time.Duration
	// OpenMax is the number of requests of all types that the service can have in progress, or 0 if it has no such
	// limit. A node that does not reject overload slows down its input at that number.
	OpenMax int
	// RetriesReads reports whether the service retries the reads that its journal rejects. The mailbox of the journal's
	// reader then does not grow.
	RetriesReads bool
	// Log is the logger of the runtime, whose warnings appear in the report of a run.
	Log *zap.Logger
	// CheckReply warns if a reply, which has been decoded into *into, shows that a field has a wrong JSON tag.
	CheckReply func(data []byte, into any)
	// TraceDecision writes a decision to the trace. It is nil if the node is not traced.
	TraceDecision func(describe.Decision)

	// LogInfo makes the node's logger accept the program's lines at the level info. It is nil unless the trace is full.
	// The command calls it before the service runs, unless the user has chosen a level.
	LogInfo func()

	// BeginTrace writes the first line of the trace, with Service and Settings. It is nil once it has been called, and
	// if the node is not traced. The node calls it at the latest when the service returns.
	BeginTrace func()
	Service    string
	Settings   map[string]any // by the names of their flags

	Terms       Terms  // what the peers must agree on; see package peers
	NodesHash   string // the fingerprint of the list of nodes
	Fingerprint string // the fingerprint of the strategy and that list, as JSON; empty if no terms were declared
	Suffix      []byte // the end of a body whose last field is Fingerprint

	Handlers interface{ Path() string } // the Ref of the actor that runs the handlers of package task, or nil
	Started  bool                       // the service has returned
	Journal  string                     // the name of the journal that the service has loaded, if any

	// Killed is set when a simulated node is killed. Its actors still stop afterwards, but must leave no trace.
	Killed bool

	// DefaultDir prepares and returns the directory for a journal whose options name none. It is nil if such a journal
	// stays in memory. The command sets it for a node of a cluster, before the service runs.
	DefaultDir func() (string, error)

	// Finishing is closed when the node begins an exit that is meant to serve all open requests: at the end of its
	// input, or if no client is waiting. Other stops cut off waiting requests on purpose.
	Finishing chan struct{}
}

// OwesReplies reports whether Finishing is closed, so that a request which the exit fails needs a warning. Any
// goroutine may call it.
func (s *State) OwesReplies() bool {
	select {
	case <-s.Finishing:
		return true
	default:
		return false
	}
}

// JournalDir returns the directory for the node's journal, given the one in the service's configuration. It returns ""
// if the node has no journal.
func (s *State) JournalDir(configured string) (string, error) {
	if configured != "" || s.DefaultDir == nil {
		return configured, nil
	}
	return s.DefaultDir()
}

// Terms describes what the nodes of a cluster must agree on, in addition to the list of nodes.
type Terms struct {
	// Strategy names the service and the flags that select its protocol, such as "kafka --strategy owner". Nodes of
	// different versions compare it, so its spelling must not change.
	Strategy string
	// Compatible reports whether two nodes with the same strategy and different lists of nodes can safely work
	// together. The node ignores the messages of all other peers that disagree with it. If Compatible is nil, a
	// disagreement cannot corrupt data, and the node ignores no messages.
	Compatible func(a, b []string) bool
	// Stored reports whether the records of the journal depend on the list of nodes. The journal then records the list,
	// and can be opened only with a compatible one.
	Stored bool
}

// Node is a *node.Node, which embeds a [Shared]. This package cannot name that type, because package node imports it.
type Node interface {
	ID() string
	IDs() []string
	Log() *zap.Logger
	holder
}

type holder interface{ shared() *State }

// Shared is the field through which a node and its copies refer to their [State].
type Shared struct{ state *State }

func (s Shared) shared() *State { return s.state }

// Share returns the field for a new node.
func Share(s *State) Shared { return Shared{s} }

// Of returns the state of a node.
func Of(n Node) *State { return n.shared() }

// Announce begins the trace of a node with the name of its service, and with settings whose defaults have been filled
// in. A service calls it before it logs anything. Only the first call counts, so one service may build on another.
func Announce(n Node, service string, settings func() setting.List) {
	if s := Of(n); s.BeginTrace != nil {
		s.Service = service
		maps.Copy(s.Settings, settings().InEffect())
		s.BeginTrace()
	}
}

// Decisions returns a new log of decisions for an actor of a node, or nil if nobody would read it.
func Decisions(n Node) *describe.Decisions {
	write := Of(n).TraceDecision
	log := n.Log()
	if write == nil && !log.Core().Enabled(zap.InfoLevel) {
		return nil
	}

	if write == nil {
		write = func(d describe.Decision) {
			peer := zap.Skip()
			if d.Peer != "" {
				peer = zap.String("peer", d.Peer)
			}
			log.Info(describe.DecisionType, zap.String("type", describe.DecisionType), zap.String("about", d.About),
				peer, zap.String("old", d.Old), zap.String("new", d.New))
		}
	}
	return &describe.Decisions{Nodes: n.IDs(), Write: write}
}

// ProcessInput marks a node's input that takes the place of standard input, in a process that runs only this node.
type ProcessInput struct{ io.Reader }

// Observers lets the test bench observe a simulated node, whether or not the node has a log. The functions may be nil.
type Observers struct {
	Event  func(*actor.Record) // receives the life cycle events of the node's actors, until it is killed
	Fatal  func(line string)   // receives the log line if the logger's Fatal method or log.Fatal terminates the node
	Logged func()              // called for each line that the node writes with package log

	Effects overrides.Effects // set by the node; nil unless its actors have overrides
}

// Observed is embedded in a node.Simulated.
type Observed struct{ observers Observers }

func (o *Observed) observed() *Observers { return &o.observers }

// ObserversOf returns the observers of a *node.Simulated.
func ObserversOf(simulated interface{ observed() *Observers }) *Observers {
	return simulated.observed()
}

// Store is embedded in a node.KV.
type Store struct{ service string }

func (s Store) serviceName() string { return s.service }

// NewStore returns the field for a client of a Maelstrom service, such as lin-kv.
func NewStore(service string) Store { return Store{service} }

// ServiceOf returns the name of the service that a node.KV calls.
func ServiceOf(kv interface{ serviceName() string }) string { return kv.serviceName() }

// ErrInputEnded is the error of calls that cannot get a reply because the node's input has ended. The outcome is
// indefinite: the request may have taken effect.
var ErrInputEnded = fmt.Errorf("the input has ended: %w", actor.ErrTimeout)

// ErrUnsendable is the error of a message that has no destination, or whose fields cannot be encoded.
var ErrUnsendable = errors.New("the message cannot be sent")
