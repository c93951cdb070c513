// Package blocking reports handlers that wait.
package blocking

import (
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
	"eddy/cmd/eddyvet/internal/reach"
)

// Analyzer is the rule "blocking".
var Analyzer = &analysis.Analyzer{
	Name: "blocking",
	Doc: `report handlers and constructors that block

While a handler blocks, its actor handles no other message, and a simulation
cannot advance. The rule reports sleeps, channel operations outside a select with
a default case, locks, actor.Call, Ref.SendWait, and file and network I/O.
It also reports a sync.Once around a call in which a task waits.
Use Context.After, actor.Ask or actor.Do, whose results arrive as messages.
Stopped and the functions for Context.Cleanup may block, to release resources.`,
	Requires:  reach.Requires,
	FactTypes: []analysis.Fact{new(blocks)},
	Run: reach.Rule{
		Root:        mustNotBlock,
		Exempt:      api.Actor + ".Context.Cleanup",
		Instruction: channelOperation,
		Call:        call,
		Fact: func() (analysis.Fact, *reach.Operation) {
			f := new(blocks)
			return f, &f.Operation
		},
	}.Run,
}

func mustNotBlock(p *program.Program, f *ssa.Function) bool {
	return p.IsHandler(f) && (f.Name() != "Stopped" || f.Signature.Params().Len() > 0)
}

// blocks is the fact that a function may wait.
type blocks struct{ reach.Operation }

func (*blocks) AFact() {}

const useDo = "run it with actor.Do, whose result arrives as a message"

// remedies holds the functions that block, by name.
var remedies = map[string]string{}

func init() {
	add := func(remedy, prefix, names string) {
		for name := range strings.FieldsSeq(names) {
			remedies[prefix+"."+name] = remedy
		}
	}

	add("use Context.After to get a message later", "time", "Sleep")
	add("use actor.Ask, whose reply arrives as a message", api.Actor, "Call CallContext")
	add("use Ref.Send and check its result, or actor.Ask", api.Actor, "Ref.SendWait Ref.SendFrom")
	add("use actor.Watch, which reports the termination as a message", api.Actor, "Ref.Await")
	add("use System.BeginStop", api.Actor, "System.Stop")
	add(useDo, api.Actor, "System.Stats")

	add(useDo, "sync", "WaitGroup.Wait Cond.Wait")
	add(useDo, "golang.org/x/sync/errgroup", "Group.Wait")
	add("use package journal, or actor.Do", api.Node+".Disk", "Read Append Sync Truncate Replace")
	add(useDo, "os", `Open OpenFile OpenRoot Create CreateTemp ReadFile WriteFile ReadDir Stat Lstat Mkdir MkdirAll
		MkdirTemp Remove RemoveAll Rename Truncate Chmod Link Symlink Readlink CopyFS Process.Wait`)
	add(useDo, "os.File", "Read ReadAt ReadFrom ReadDir Write WriteAt WriteString WriteTo Sync Truncate Stat")
	add(useDo, "io/ioutil", "ReadFile WriteFile ReadDir TempFile TempDir")
	add(useDo, "io", "PipeReader.Read PipeWriter.Write")
	add(useDo, "fmt", "Scan Scanf Scanln")
	add(useDo, "path/filepath", "Walk WalkDir Glob")
	add(useDo, "os/exec.Cmd", "Run Wait Output CombinedOutput")

	add(useDo, "net", `Dial DialTimeout DialTCP Dialer.Dial Dialer.DialContext Listener.Accept TCPListener.Accept
		Conn.Read Conn.Write conn.Read conn.Write PacketConn.ReadFrom PacketConn.WriteTo LookupHost LookupIP LookupAddr
		Resolver.LookupHost Resolver.LookupIPAddr`)
	add(useDo, "net/http", "Get Head Post PostForm ListenAndServe Serve Server.ListenAndServe Server.Serve")
	add(useDo, "net/http.Client", "Do Get Head Post PostForm")
	add(useDo, "net/rpc", "Dial Client.Call")
	add(useDo, "crypto/tls", "Dial Conn.Read Conn.Write Conn.Handshake")
	for _, receiver := range []string{"DB", "Tx", "Stmt", "Conn"} {
		add(useDo, "database/sql."+receiver, `Exec ExecContext Query QueryContext QueryRow QueryRowContext Ping
			PingContext Begin BeginTx Commit`)
	}
}

// locks are the methods that take a lock.
var locks = []string{"sync.Mutex.Lock", "sync.RWMutex.Lock", "sync.RWMutex.RLock", "sync.Locker.Lock"}

// streams are functions that block if they are given a file or a connection.
var streams = strings.Fields(`fmt.Fprint fmt.Fprintf fmt.Fprintln fmt.Fscan fmt.Fscanf fmt.Fscanln io.Copy io.CopyN
	io.ReadAll io.ReadFull io.WriteString bufio.NewScanner bufio.NewReader encoding/json.NewEncoder
	encoding/json.NewDecoder encoding/binary.Read encoding/binary.Write encoding/json/v2.MarshalWrite
	encoding/json/v2.UnmarshalRead encoding/json/jsontext.NewEncoder encoding/json/jsontext.NewDecoder`)

func call(f *types.Func, call *ssa.CallCommon) *reach.Operation {
	name := api.Name(f)
	if slices.Contains(locks, name) {
		return &reach.Operation{
			Category: "lock",
			Problem:  name + " blocks the actor",
			Remedy:   "remove the lock, and keep the state in a field of one actor, which needs no lock",
			InTask:   "remove the lock, keep the state in an actor, and reach it with task.Call",
		}
	}

	if remedy := remedies[name]; remedy != "" && !prints(call) {
		return operation(api.Short(name), remedy)
	}
	if slices.Contains(streams, name) && slices.ContainsFunc(call.Args, isStream) {
		return operation(api.Short(name)+" on a file or connection", useDo)
	}
	return once(name, call)
}

func operation(what, remedy string) *reach.Operation {
	const inTask = "wait with Task.Sleep, task.Call or task.Each, and leave state and I/O to an actor"
	return &reach.Operation{Problem: what + " blocks the actor", Remedy: remedy, InTask: inTask}
}

func isStream(v ssa.Value) bool {
	switch conversion := v.(type) {
	case *ssa.MakeInterface:
		v = conversion.X
	case *ssa.ChangeInterface:
		v = conversion.X
	}
	name := api.TypeName(v.Type())
	return (name == "os.File" || name == "net.Conn" || name == "net.TCPConn") && !isStandardOutput(v)
}

// prints reports whether the receiver or the first argument of a call is os.Stdout or os.Stderr.
func prints(call *ssa.CallCommon) bool {
	return len(call.Args) > 0 && isStandardOutput(call.Args[0])
}

// isStandardOutput reports whether v is os.Stdout or os.Stderr. Printing is treated like logging.
func isStandardOutput(v ssa.Value) bool {
	load, ok := v.(*ssa.UnOp)
	return ok && (load.X.String() == "os.Stdout" || load.X.String() == "os.Stderr")
}

func channelOperation(instruction ssa.Instruction) *reach.Operation {
	const remedy = "use a message (actor.Ask, Context.After, actor.Do), or a select with a default case"
	switch i := instruction.(type) {
	case *ssa.Send:
		if !isLocalBuffer(i.Chan) && !isGuarded(i) {
			return operation("a channel send", remedy)
		}
	case *ssa.UnOp:
		if i.Op == token.ARROW && !isLocalBuffer(i.X) && !isGuarded(i) {
			return operation("a channel receive", remedy)
		}
	case *ssa.Select:
		if i.Blocking {
			return operation("a select without a default case", remedy)
		}
	}
	return nil
}

// isLocalBuffer reports whether v is a buffered channel that its function uses as a queue: the function makes it,
// sends to it, and passes it to no other function.
func isLocalBuffer(v ssa.Value) bool {
	made, ok := v.(*ssa.MakeChan)
	if !ok {
		return false
	}
	if size, constant := made.Size.(*ssa.Const); constant && size.Int64() == 0 {
		return false
	}

	sends := false
	for _, use := range *made.Referrers() {
		switch use := use.(type) {
		case *ssa.Send:
			sends = true
		case ssa.CallInstruction:
			if _, builtin := use.Common().Value.(*ssa.Builtin); !builtin {
				return false
			}
		}
	}
	return sends
}

// isGuarded reports whether a channel operation follows a test of the length of a channel.
func isGuarded(operation ssa.Instruction) bool {
	for block := operation.Block().Idom(); block != nil; block = block.Idom() {
		for _, instruction := range block.Instrs {
			if call, ok := instruction.(*ssa.Call); ok && call.Call.Value.Name() == "len" {
				if _, channel := call.Call.Args[0].Type().Underlying().(*types.Chan); channel {
					return true
				}
			}
		}
	}
	return false
}
