package testbench

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/panicsite"
	"eddy/internal/cluster"
	"eddy/workload"
	"eddy/workload/history"
)

// worker corresponds to a worker thread in Jepsen. It is bound to one node and has at most one operation in flight.
// It runs a logical process, whose number changes after an operation with an unknown outcome.
type worker struct {
	thread  int
	process int
	node    string

	client        *cluster.Client // the process's connection
	logic         workload.Client // turns the process's operations into requests
	clientProcess int             // the process that client and logic belong to
	invocation    workload.Invocation

	request func(msgID int64) []byte              // the body of the open request
	sent    time.Duration                         // when that request was sent
	replied func(r workload.Reply, gotReply bool) // calls [workers.replied]; bound once, so that requests allocate less
}

// workers performs the operations that the workload's generator produces.
type workers struct {
	clock     Clock
	options   *Options
	workload  *workload.Workload
	cluster   *cluster.Cluster
	threads   *threads
	entries   *entries
	progress  *progress
	generator workload.Generator // nil until the nodes are set up
	random    *rand.Rand         // source of randomness for the generator
	all       []worker
	ended     func(w *worker, done workload.Completion) // called after an operation, once its worker is free
	silent    func() (over bool)                        // called when all nodes have stopped replying; may end the run
	lists     *history.Lists                            // stores long lists from reads; nil if they are stored in full

	// blocked is the total time, up to lastEvent and cutoff, during which every worker was waiting for a reply from a
	// killed node.
	blocked   time.Duration
	cutoff    time.Duration // when the time limit ends
	lastEvent time.Duration // when a request was last sent or completed
}

// Free and Process give a [workload.Assigner] access to the workers' state.
func (ws *workers) Free(from, to int) (worker int, any bool) { return ws.threads.inTurnOf(from, to) }
func (ws *workers) Process(worker int) int                   { return ws.all[worker].process }

// begin creates the workload's generator. It must be called before the first operation.
func (ws *workers) begin() (err error) {
	defer ws.recoverGenerator(&err)
	setting := workload.Setting{
		Options:  ws.options.Operations,
		Workers:  ws.threads.workers,
		Nodes:    len(ws.cluster.Nodes),
		Now:      ws.clock.Now,
		LoadTest: ws.options.LoadTest,
	}

	ws.generator = ws.workload.NewGenerator(setting, ws.random)
	if ws.generator == nil {
		return fmt.Errorf("NewGenerator of workload %s returned nil", ws.workload.Name)
	}
	return nil
}

// skipsMax limits the number of attempts to generate an operation that is not skipped. The limit is needed because
// the free workers may be able to perform only skipped operations, as can happen with the readers in lin-kv.
const skipsMax = 20

// skips reports whether an operation is one of [Options.SkipOperations].
func (ws *workers) skips(inv workload.Invocation) bool {
	return slices.Contains(ws.options.SkipOperations, inv.F)
}

// next returns the generator's next operation and the free worker that is to perform it. At least one worker must
// be free. The result is a skipped operation only if the generator offers no other.
func (ws *workers) next() (thread int, inv workload.Invocation, err error) {
	defer ws.recoverGenerator(&err)
	for range skipsMax {
		thread, inv, err = ws.draw()
		if err != nil || !ws.skips(inv) {
			break
		}
		if o, observes := ws.generator.(workload.Observer); observes {
			o.Ended(inv, workload.Completion{Type: history.Fail, Value: inv.Value})
		}
	}
	return thread, inv, err
}

func (ws *workers) draw() (thread int, inv workload.Invocation, err error) {
	if assigner, assigns := ws.generator.(workload.Assigner); assigns {
		thread, inv = assigner.Assign(ws, ws.random)
		return thread, inv, ws.workload.CheckInvocation(inv)
	}

	if ws.workload.AnyWorker {
		thread = ws.threads.anyFree(ws.random)
	} else {
		thread = ws.threads.inTurn()
	}
	inv = ws.generator.Next(ws.random)
	return thread, inv, ws.workload.CheckInvocation(inv)
}

// recoverGenerator turns a panic of the generator into an error. It must be deferred.
func (ws *workers) recoverGenerator(err *error) {
	if value := recover(); value != nil {
		*err = fmt.Errorf("the generator of workload %s panicked: %v%s", ws.workload.Name, value, panicsite.Here())
	}
}

// invoke starts an operation on a free worker.
func (ws *workers) invoke(thread int, inv workload.Invocation) {
	ws.threads.acquire(thread)
	w := &ws.all[thread]
	ws.connect(w)
	w.invocation = inv
	ws.entries.record(history.Op{
		Type:    history.Invoke,
		Process: w.process,
		F:       inv.F,
		Value:   inv.Value,
		Final:   inv.Final,
	})

	step := w.logic.Invoke(inv)
	if step.Request != nil {
		ws.follow(w, step)
		return
	}
	ws.clock.At(ws.clock.Now(), func() { // An operation must never complete synchronously, within invoke.
		if !ws.cluster.Ending.Over {
			ws.complete(w, step.Done)
		}
	})
}

// invokeUnchecked is like invoke, but for an operation whose value the workload's client may be unable to handle.
// If the client panics, the run fails with an error.
func (ws *workers) invokeUnchecked(thread int, inv workload.Invocation) {
	defer func() {
		if value := recover(); value != nil {
			ws.cluster.Ending.Fail(fmt.Errorf("the client of workload %s cannot %s %s: %v%s",
				ws.workload.Name, inv.F, jsontext.Abbreviate(inv.Value, 80), value, panicsite.Here()))
		}
	}()
	ws.invoke(thread, inv)
}

// follow performs the next step of a worker's operation.
func (ws *workers) follow(w *worker, step workload.Step) {
	if step.Request == nil {
		ws.complete(w, step.Done)
		return
	}

	w.request = step.Request
	w.sent = ws.clock.Now()
	ws.lastEvent = w.sent
	if w.replied == nil {
		w.replied = func(r workload.Reply, gotReply bool) { ws.replied(w, r, gotReply) }
	}
	w.client.Request(w.node, w.request, ws.cluster.Silence.Timeout, w.replied)
}

// replied continues a worker's operation after its request has got a reply, or has timed out.
func (ws *workers) replied(w *worker, r workload.Reply, gotReply bool) {
	ws.progress.observe(w.node, w.invocation.F, w.request, w.sent, r, gotReply)
	ws.measureBlocking(w.client)

	switch {
	case gotReply:
		ws.follow(w, ws.nextStep(w, r))
		return
	case w.client.WasReset():
		ws.follow(w, asReset(w.logic.TimedOut()))
		return
	}

	ws.cluster.Unanswered.TimedOut(ws.cluster.ByID[w.node], w.client, w.requestType())
	if !ws.cluster.Silence.TimedOut(ws.cluster.ByID[w.node]) || !ws.silent() {
		ws.follow(w, w.logic.TimedOut())
	}
}

// requestType returns the type of the worker's latest request. It may differ from the name of the operation, which
// may also consist of requests of several types, as a poll and its commit do.
func (w *worker) requestType() string {
	if w.request == nil { // A workload's client may complete an operation without a request.
		return w.invocation.F
	}
	return workload.ParseReply(w.request(0)).Type
}

// measureBlocking is called when cl's request has finished. If cl and all other clients were waiting for killed
// nodes, the run has been blocked since the previous event, and that time is added to ws.blocked.
func (ws *workers) measureBlocking(cl *cluster.Client) {
	now := ws.clock.Now()
	if cl.NodeWasKilled() && ws.cluster.Clients.WaitingForKilled() >= len(ws.all)-1 {
		ws.blocked += max(0, min(now, ws.cutoff)-ws.lastEvent)
	}
	ws.lastEvent = now
}

// asReset rewrites the timeout error in step for an operation that actually ended with a connection reset.
func asReset(step workload.Step) workload.Step {
	step.Done.Error = bytes.Replace(step.Done.Error, []byte("net-timeout"), []byte("connection-reset"), 1)
	step.Done.Error = bytes.Replace(step.Done.Error,
		[]byte("no reply within the client's timeout"), []byte("connection reset"), 1)
	return step
}

// nextStep passes a reply to the worker's client logic. If the operation read a long list, the list is stored as a
// [history.List].
func (ws *workers) nextStep(w *worker, r workload.Reply) workload.Step {
	step := w.logic.Answered(r)
	if ws.lists == nil {
		return step
	}

	done := &step.Done
	if r.Lacks.Bytes > 0 && !r.Lacks.Misses(done.Value) { // The shared list is not the value that was read.
		r = r.Whole()
		step = w.logic.Answered(r)
	}

	read := done.Type == history.OK && ws.workload.Call(w.invocation.F).Reply.Field != ""
	if read && len(done.Value)+r.Lacks.Bytes >= ws.lists.BytesMin && done.Value[0] == '[' {
		done.List = ws.lists.Add(w.node, r.Lacks.First, done.Value)
		if !done.List.IsZero() {
			done.Value = nil
		}
	}
	return step
}

// RequestTimeout returns how long the clients of the run's workload wait for a reply. Nodes are told this time, so that
// they can reject the requests that they cannot serve in it.
func (o *Options) RequestTimeout() time.Duration {
	w, err := o.Workloads.Named(o.Workload)
	if err != nil {
		return o.ClientTimeout
	}
	return o.clientTimeout(w)
}

// clientTimeout returns how long clients wait for a reply. A timeout set in the options overrides the workload's.
func (o *Options) clientTimeout(w *workload.Workload) time.Duration {
	if w.Timeout == nil || o.ClientTimeout != clientTimeoutDefault {
		return o.ClientTimeout
	}
	return w.Timeout(o.LatencyMs)
}

// connect ensures that the worker's current process has its own client. As in Jepsen, the previous process's client
// is not closed until the next operation begins.
func (ws *workers) connect(w *worker) {
	if w.client != nil && (w.clientProcess == w.process || ws.workload.KeepsClients) {
		return
	}
	if w.client != nil {
		w.client.Close()
	}

	w.client = ws.cluster.Clients.Add()
	w.logic = ws.workload.Client()
	w.clientProcess = w.process
	if client, ok := w.logic.(interface{ Configure(workload.Options) }); ok {
		client.Configure(ws.options.Operations)
	}
}

// complete records the completion of a worker's operation. After an unknown outcome the worker continues as a new
// process, as in Jepsen, because the operation may still take effect.
func (ws *workers) complete(w *worker, done workload.Completion) {
	ws.entries.record(history.Op{
		Type:    done.Type,
		Process: w.process,
		F:       w.invocation.F,
		Value:   done.Value,
		List:    done.List,
		Final:   w.invocation.Final,
		Error:   done.Error,
		Extra:   done.Extra,
	})
	if done.Remark != "" || done.Malformed != nil {
		ws.cluster.Findings.AddReply(cmp.Or(w.client.Replier(), ws.cluster.ByID[w.node]), w.requestType(), done)
	}

	if done.Type == history.Info {
		w.process += ws.threads.workers
	}
	ws.threads.release(w.thread)
	ws.ended(w, done)
}
