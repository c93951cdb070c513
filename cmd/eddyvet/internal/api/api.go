// Package api describes Eddy's runtime to the analyzers, which do not look inside it.
package api

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
)

// Import paths of the runtime.
const (
	Actor = "eddy/actor"
	Node  = "eddy/actor/node"
	Task  = Node + "/task"
)

// CLI is the import path of the package whose Main runs a node.
const CLI = "eddy/cli"

// InRuntime reports whether the package is package actor or one below it.
func InRuntime(pkg *types.Package) bool {
	return pkg != nil && (pkg.Path() == Actor || strings.HasPrefix(pkg.Path(), Actor+"/"))
}

// Analyzed reports whether the analyzers follow calls into the package of the pass. They leave out the runtime, the
// standard library, and dependencies that do not import the runtime. The locks and clocks inside a library, such as a
// logger, are not mistakes of its callers.
func Analyzed(pass *analysis.Pass) bool {
	if InRuntime(pass.Pkg) {
		return false
	}
	m := pass.Module
	local := m != nil && m.Version == "" && m.Path != "" && m.Path != "std" && m.Path != "cmd"
	return local || slices.ContainsFunc(pass.Pkg.Imports(), InRuntime)
}

// Name returns the name of a function as the tables of the analyzers spell it: "time.Sleep", "sync.Mutex.Lock".
func Name(f *types.Func) string {
	if f == nil || f.Pkg() == nil {
		return ""
	}
	if receiver := f.Signature().Recv(); receiver != nil {
		return TypeName(receiver.Type()) + "." + f.Name()
	}
	return f.Pkg().Path() + "." + f.Name()
}

// WithoutTypeArguments returns the function or method that the operand of a call instantiates, or the operand itself.
// For an element of a slice or map of functions, it returns the container.
func WithoutTypeArguments(function ast.Expr) ast.Expr {
	switch e := ast.Unparen(function).(type) {
	case *ast.IndexExpr:
		return ast.Unparen(e.X)
	case *ast.IndexListExpr:
		return ast.Unparen(e.X)
	default:
		return e
	}
}

// Short removes the directories of the import path from a name.
func Short(name string) string {
	name = strings.Replace(name, "/v2.", ".", 1)
	return name[strings.LastIndex(name, "/")+1:]
}

// TypeName returns the import path and name of a named type or of a pointer to one, and "" for other types.
func TypeName(t types.Type) string {
	if n := named(t); n != nil && n.Obj().Pkg() != nil {
		return n.Obj().Pkg().Path() + "." + n.Obj().Name()
	}
	return ""
}

func named(t types.Type) *types.Named {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	n, _ := types.Unalias(t).(*types.Named)
	return n
}

// IsContext reports whether t is an actor's Context, or a Task, which has the same role in a sequential handler.
func IsContext(t types.Type) bool { return TypeName(t) == Actor+".Context" || isTask(t) }

func isTask(t types.Type) bool { return TypeName(t) == Task+".Task" }

// TakesTask reports whether f is the signature of a function that runs in a task.
func TakesTask(f *types.Signature) bool {
	context := ContextParam(f)
	return context != nil && isTask(context.Type())
}

// IsDelivery reports whether t is the result of a send. Its zero value is actor.Accepted.
func IsDelivery(t types.Type) bool { return TypeName(t) == Actor+".Delivery" }

// IsConcurrencySafe reports whether the function is a method of Context that reads only what never changes, so that
// any goroutine may call it.
func IsConcurrencySafe(name string) bool {
	if method, ok := strings.CutPrefix(name, Actor+".Context."); ok {
		return slices.Contains([]string{"Self", "Path", "System"}, method)
	}
	return name == Task+".Task.Node" || name == Task+".Task.From"
}

// ReadsClock reports whether the function is a method of Context that only reads the clock, which all actors of a
// system share.
func ReadsClock(name string) bool {
	return name == Actor+".Context.Now" || name == Actor+".Context.Elapsed"
}

// ContextParam returns the parameter that is an actor's Context or a Task, or nil.
func ContextParam(f *types.Signature) *types.Var {
	for param := range f.Params().Variables() {
		if IsContext(param.Type()) {
			return param
		}
	}
	return nil
}

// HasReceive reports whether t, or a pointer to it, implements actor.Actor.
func HasReceive(t types.Type) bool { return actorContext(t) != nil }

// actorContext returns the Context parameter of the Receive method of t, or nil.
func actorContext(t types.Type) *types.Var {
	if TypeName(t) == "" || types.IsInterface(t) {
		return nil
	}
	member, _, _ := types.LookupFieldOrMethod(t, true, nil, "Receive")
	if method, ok := member.(*types.Func); ok && !TakesTask(method.Signature()) {
		return ContextParam(method.Signature())
	}
	return nil
}

// Mailbox returns the type of the messages of the actor in which a function runs, or nil if its signature does not
// show one. The function either takes a Context, or it is a method of a message that takes the actor's state.
func Mailbox(f *types.Signature) types.Type {
	if TakesTask(f) {
		return nil
	}
	if context := ContextParam(f); context != nil {
		return messageType(context)
	}

	for param := range f.Params().Variables() {
		if context := actorContext(param.Type()); context != nil && f.Recv() != nil {
			methods, ok := messageType(context).Underlying().(*types.Interface)
			if ok && methods.NumMethods() > 0 && types.Implements(f.Recv().Type(), methods) {
				return messageType(context)
			}
		}
	}
	return nil
}

func messageType(context *types.Var) types.Type { return named(context.Type()).TypeArgs().At(0) }

// TakesNode reports whether f has a parameter that is a Node.
func TakesNode(f *types.Signature) bool {
	for param := range f.Params().Variables() {
		if TypeName(param.Type()) == Node+".Node" {
			return true
		}
	}
	return false
}

// IsService reports whether f is the signature of a node.Service.
func IsService(f *types.Signature) bool {
	return f.Params().Len() == 1 && TypeName(f.Params().At(0).Type()) == Node+".Node" &&
		f.Results().Len() == 1 && f.Results().At(0).Type().String() == "error"
}

// The following tables give the index of an argument. The receiver of a method is argument 0.
var (
	// Sends are the functions that pass an argument to another actor without copying the memory that it refers to.
	Sends = map[string]int{
		Actor + ".Ref.Send": 1, Actor + ".Ref.SendWait": 1, Actor + ".Ref.SendFrom": 1,
		Actor + ".Ref.Forward": 1, Actor + ".Ref.TryForward": 1, Actor + ".Reply.Send": 1, Actor + ".SpawnTicker": 3,
	}
	// Builds are the functions that pass the result of a function argument to another actor.
	Builds = map[string]int{
		Actor + ".Ask": 3, Actor + ".AskBy": 3, Actor + ".AskFor": 3, Actor + ".Call": 2, Actor + ".CallContext": 2,
		Spawn: 2, SpawnShards: 2, Task + ".Call": 2,
	}
	// Starts are the functions that run a function argument in another goroutine.
	Starts = map[string]int{
		Actor + ".Do": 1, "time.AfterFunc": 1, "context.AfterFunc": 1, "sync.WaitGroup.Go": 1,
		"golang.org/x/sync/errgroup.Group.Go": 1,
	}
)

// These functions start one actor, or several with the same constructor.
const (
	Spawn       = Actor + ".Spawn"
	SpawnShards = Actor + ".SpawnShards"
)

// encodes are the functions that send a message to another node. They encode it before they return.
var encodes = []string{
	Node + ".Node.Send", Node + ".RPC", Node + ".Request.Reply", Node + ".Request.ReplyWith", Node + ".Request.Fail",
	Node + ".Read", Node + ".ReadFresh", Node + ".Write", Node + ".CompareAndSet", Node + ".Timestamp",
	Task + ".RPC", Task + ".Read", Task + ".ReadOr", Task + ".Write", Task + ".CompareAndSet", Task + ".Update",
	Task + ".Freshen",
}

// otherEmitters are the remaining functions that produce a message.
var otherEmitters = []string{
	Actor + ".Reply.Fail", Actor + ".Context.After", Actor + ".Do", Task + ".Each", Task + ".Spawn",
	Task + ".Task.Sleep", Ask,
}

// callsElsewhere are the functions whose function arguments run in another actor or task.
var callsElsewhere = []string{
	Spawn, SpawnShards, Node + ".Handle", Node + ".HandleByKey", Task + ".Handle", Task + ".Spawn", Own,
}

// synchronousPackages are the packages of the standard library whose function arguments run in the caller's goroutine.
var synchronousPackages = []string{"slices", "maps", "sort", "strings", "bytes", "math/rand", "math/rand/v2"}

// Waits reports whether a function that is not analyzed may suspend the calling task. It assumes so of any
// function that takes a Task.
func Waits(f *types.Func) bool {
	return Name(f) == Task+".Task.Sleep" || TakesTask(f.Signature())
}

// Emits reports whether the function produces a message of any kind, so that the order of its calls is observable.
func Emits(name string) bool {
	_, sends := Sends[name]
	_, builds := Builds[name]
	return sends || builds || slices.Contains(encodes, name) || slices.Contains(otherEmitters, name)
}

// CallsBack reports whether a function that is not analyzed calls its function argument i in the caller's goroutine,
// immediately or as a later step of the same actor.
func CallsBack(f *types.Func, i int) bool {
	if f == nil || f.Pkg() == nil {
		return false
	}

	name := Name(f)
	work, starts := Starts[name]
	startsArgument := starts && work == i
	_, takesHandler := Methods[name]
	if startsArgument || takesHandler || slices.Contains(callsElsewhere, name) {
		return false
	}
	return InRuntime(f.Pkg()) || slices.Contains(synchronousPackages, f.Pkg().Path())
}
