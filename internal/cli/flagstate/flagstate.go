package flagstate

import (
	"fmt"
	"io"
	"unsafe"

	"github.com/spf13/pflag"

	"eddy/cli/service"
)

// Flags is the type of [kvservice.Service.Flags].
type Flags = func(*pflag.FlagSet) service.Build

// A Hold waits until no nodes with other flags execute, and keeps its own flags loaded until release is called. The
// caller must call release even after an error, and must not call into this package before then.
type Hold = func() (release func(), err error)

// key identifies a service and the values of its flags. The zero key identifies none.
type key struct {
	service unsafe.Pointer // the closure of its Flags function
	values  string
}

// state describes the contents of the flags' variables.
type state struct {
	loaded  key
	changed []*variable // the flags that the last load has changed
	lasting lastingFlags
	doubt   func(name string) // receives the flags that may leak; see [CollectDoubts]
}

// current holds the state while no goroutine uses it.
var current = owned(&state{lasting: make(lastingFlags), doubt: warn})

// Declare calls the Flags function of a service for a caller that only needs the flags' names, defaults and help.
func Declare(s service.Service, flags *pflag.FlagSet) (build service.Build) {
	if s.Builtin {
		return s.Flags(flags)
	}

	exclusively(func(st *state) {
		st.undo()
		build = s.Flags(flags)
	})
	return build
}

// Load calls load, which must pass a new flag set to declare, parse args with that set, and call the Build function.
// The flags keep their values only until load returns. Nodes that it has built may execute while the returned Hold is
// held, which may call load again. The Hold is nil if the nodes need none.
func Load[T any](s service.Service, args []string, load func(declare Flags) (T, error)) (result T, _ Hold, err error) {
	if s.Builtin {
		result, err = load(s.Flags)
		return result, nil, err
	}

	var loaded key
	var own []declared
	exclusively(func(st *state) {
		own, err = st.load(s, args, func(declare Flags) (err error) {
			result, err = load(declare)
			return err
		})
		loaded = st.loaded
	})
	if err != nil {
		return result, nil, err
	}

	again := func(declare Flags) error {
		_, err := load(declare)
		return err
	}
	return result, func() (release func(), err error) {
		enter(loaded)
		st := <-current
		defer func() { current <- st }()

		if st.loaded != loaded { // No holder of this turn has succeeded yet, so no nodes execute.
			_, err = st.load(s, args, again)
		}
		if err != nil {
			return leave, fmt.Errorf("the service rejects flags that it has accepted before: %w", err)
		}
		return leave, st.lasting.check(own, st.doubt)
	}, nil
}

// BeginCommand separates the commands that one process executes, as a test does. It keeps the values that the program
// has assigned to its flags' variables since the previous command.
func BeginCommand() {
	exclusively(func(st *state) {
		for _, v := range st.changed {
			v.keepIfAssigned()
		}
		st.undo()
		clear(st.lasting)
	})
}

// CollectDoubts suspends the warnings about flags that cannot be reset, for a command that reports them with its
// results. The returned function resumes them, and returns a clause for each such flag.
func CollectDoubts() (stop func() []string) {
	var clauses []string
	st := <-current
	st.doubt = func(name string) { clauses = append(clauses, doubtOf(name)) }
	current <- st

	return func() []string {
		st := <-current
		defer func() { current <- st }()

		st.doubt = warn
		return clauses
	}
}

// exclusively calls use with the state, in a turn that it shares with no other goroutine. It waits until the runs that
// hold or await a turn have finished, and holds back later ones, so use may change the variables that nodes read.
func exclusively(use func(*state)) {
	enter(key{})
	defer leave()

	st := <-current
	defer func() { current <- st }()
	use(st)
}

// undo restores the variables that the last load has changed.
func (st *state) undo() {
	for _, v := range st.changed {
		v.restore()
	}
	st.loaded = key{}
	st.changed = nil
}

// load implements [Load], and notes what the next undo must restore.
func (st *state) load(s service.Service, args []string, load func(Flags) error) (own []declared, err error) {
	st.undo()

	// The twin gets the service's flags too, but no values, so its flags change only through the variables that all
	// calls of Flags share. Restoring it leaves the local variables alone, which the nodes of earlier loads still use.
	var twin, parsed *pflag.FlagSet
	var variables []*variable
	err = load(func(flags *pflag.FlagSet) service.Build {
		twin = pflag.NewFlagSet(flags.Name(), pflag.ContinueOnError)
		twin.SetOutput(io.Discard)
		s.Flags(twin)
		twin.ParseErrorsAllowlist.UnknownFlags = true

		parsed = flags
		build := s.Flags(flags)

		own = declaredIn(twin, flags, addressOf(s.Flags), args)
		for _, d := range own {
			st.lasting.reset(d)
			variables = append(variables, newVariable(d.flag))
		}
		return build
	})

	for i, v := range variables {
		if v.noteChanges() {
			st.changed = append(st.changed, v)
		}
		st.lasting.note(own[i], v)
	}
	if err == nil {
		st.loaded = key{addressOf(s.Flags), valuesOf(parsed, twin, args)}
	}
	return own, err
}
