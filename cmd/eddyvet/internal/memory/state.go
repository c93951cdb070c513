package memory

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
)

// checkState compares the memory that handlers give away with the memory that the handlers of both actors write.
func (p *pkg) checkState(handlers []*ssa.Function) {
	entries := slices.DeleteFunc(slices.Clone(handlers), func(f *ssa.Function) bool { return !p.isEntry(f) })
	p.checkTaskReads(entries)

	writes := p.stateWrites(entries)
	p.checkInherited(writes)

	receiverWrites := slices.Concat(writes, p.messageWrites(entries, writes))
	checkReceiver := func(s Share, problem string) {
		s.Path = s.As
		if w, ok := firstConflict(s, receiverWrites); ok && s.As != "" {
			problem = fmt.Sprintf("%s refers to %s, and the receiver modifies it (%s)", s.By, problem, p.where(w))
			p.report(s.Rule(), s.Access, problem, remedyOfMessage)
		}
	}

	for _, f := range entries {
		for _, s := range p.sharedState(f) {
			if s.Written {
				p.modifiesState(s)
			} else if w, ok := firstConflict(s, writes); ok {
				p.conflict(f, s, s.Path, w)
			} else {
				checkReceiver(s, stateText(s.Path)+", which the sender keeps")
			}
		}
	}

	for _, s := range p.sentTwice {
		checkReceiver(s, "memory that is shared with another actor")
	}
}

// isEntry reports whether a handler is checked on its own. A handler that other functions call is instead part of their
// summaries, because they may hand over the memory that it has kept. A method of a message is always checked.
func (p *pkg) isEntry(f *ssa.Function) bool {
	if p.summaries[f] == nil {
		return false
	}
	if !p.called[f] || p.program.IsMethod(f) {
		return true
	}
	return f.Signature.Recv() != nil && isMessage(f, f.Params[0].Type())
}

// sharedState returns the parts of the actor's state that handler f gives away but keeps, named as in [pkg.stateName].
// It reports the Contexts that f gives away.
func (p *pkg) sharedState(f *ssa.Function) (shares []Share) {
	for _, s := range p.summaries[f].Kept {
		used := !s.Task || strings.HasSuffix(string(s.Path), scopeStep)
		if used && isContextOf(f, s.Path) {
			p.contextLeaves(f, s)
		}

		s.Path = p.stateName(f, s.Path)
		if s.Path != "" {
			shares = append(shares, s)
		}
	}

	for _, c := range p.summaries[f].Callbacks {
		shares = append(shares, p.storedTask(f, c)...)
	}
	return shares
}

func firstConflict(s Share, writes []Access) (Access, bool) {
	for _, w := range writes {
		if s.conflicts(w.Path) && !s.guards(w) {
			return w, true
		}
	}
	return Access{}, false
}

// stateWrites returns the writes to the states of actors after their construction.
func (p *pkg) stateWrites(entries []*ssa.Function) (writes []Access) {
	for _, f := range entries {
		for _, w := range p.summaries[f].Writes {
			w.Path = p.stateName(f, w.Path)
			if w.Path != "" && !p.isConstructor(f) {
				writes = append(writes, w)
			}
		}
	}
	return writes
}

// messageWrites returns the writes to the memory of messages: by their handlers, or after these have stored it.
func (p *pkg) messageWrites(entries []*ssa.Function, stateWrites []Access) (writes []Access) {
	receivers := map[string]int{}
	for _, f := range entries {
		mailbox := api.Mailbox(f.Signature)
		if mailbox != nil && api.TypeName(mailbox) == "" && !p.isConstructor(f) {
			receivers[typeRoot(mailbox)]++
		}
	}

	for _, f := range entries {
		// If several actors take a plain slice or map of the same type, it is unknown which of them gets a message.
		mailbox := api.Mailbox(f.Signature)
		severalReceivers := mailbox != nil && typeRoot(mailbox) != "" && receivers[typeRoot(mailbox)] > 1
		ambiguous := (mailbox == nil || severalReceivers) && !p.program.IsMethod(f)
		if ambiguous && !api.TakesTask(f.Signature) { // The messages of a task are the replies to its calls.
			continue
		}

		for _, w := range p.summaries[f].Writes {
			w.Path = p.messageName(f, w.Path)
			if w.Path != "" {
				writes = append(writes, w)
			}
		}
		writes = append(writes, p.storedMessageWrites(f, stateWrites)...)
	}
	return writes
}

// storedMessageWrites returns those of stateWrites that modify a part of a message which handler f has stored in the
// actor's state. Their paths are as in [pkg.messageName].
func (p *pkg) storedMessageWrites(f *ssa.Function, stateWrites []Access) (writes []Access) {
	cells := p.summaries[f].Cells
	for _, cell := range slices.Sorted(maps.Keys(cells)) {
		for _, r := range cells[cell] {
			state := p.stateName(f, cell)
			message := p.messageName(f, r.To)
			if state == "" || message == "" {
				continue
			}

			for _, w := range stateWrites {
				if steps, ok := w.Path.below(state + deref); ok {
					w.Path = message + Path(steps)
					writes = append(writes, w)
				}
			}
		}
	}
	return writes
}

// messageName is like [pkg.stateName], for a part of the message that f handles.
func (p *pkg) messageName(f *ssa.Function, path Path) Path {
	if path[0] == received {
		return path.typed()
	}

	v, ok := input(f, path).(*ssa.Parameter)
	_, steps := path.split()
	if ok && v == p.program.Argument(f) {
		return Path(argumentRoot(f) + steps)
	}
	if !ok || !isMessage(f, v.Type()) || types.IsInterface(v.Type()) || typeRoot(v.Type()) == "" {
		return ""
	}

	if isReference(v.Type()) {
		steps = strings.TrimPrefix(steps, deref)
	}
	return Path(typeRoot(v.Type()) + steps)
}

// input returns the parameter or captured variable of f at which a path starts, or nil.
func input(f *ssa.Function, p Path) ssa.Value {
	root := p.root()
	for i, v := range f.Params {
		if root == inputRoot(param, i) {
			return v
		}
	}
	for i, v := range f.FreeVars {
		if root == inputRoot(captured, i) {
			return v
		}
	}
	return nil
}

// stateName returns a name for a part of an actor's state that is the same in all handlers, or "" for other memory.
// Its root is the name of a type, or of a variable that a function literal captures.
func (p *pkg) stateName(f *ssa.Function, path Path) Path {
	if path[0] == newActor {
		return path.typed()
	}

	_, steps := path.split()
	switch v := input(f, path).(type) {
	case *ssa.FreeVar:
		if !p.isConstructor(f) && v.Pos().IsValid() {
			return Path(fmt.Sprintf("%d.%s%s", v.Pos(), v.Name(), strings.TrimPrefix(steps, deref)))
		}
	case *ssa.Parameter:
		if v == p.program.Argument(f) {
			return ""
		}

		_, pointer := v.Type().Underlying().(*types.Pointer)
		name := typeRoot(v.Type())
		if pointer {
			steps = strings.TrimPrefix(steps, deref)
		}

		mayBeState := pointer && name != "" && !api.IsContext(v.Type()) && !isMessage(f, v.Type())
		if p.program.IsActor(v.Type()) || mayBeState {
			return Path(name + steps)
		}
	}
	return ""
}

// stateText returns a name from stateName for a report.
func stateText(p Path) string {
	_, text, _ := strings.Cut(p.String(), ".")
	return strings.TrimSuffix(text, "[…]")
}

// isMessage reports whether a value of type t is a message for the actor of a handler.
func isMessage(handler *ssa.Function, t types.Type) bool {
	mailbox := api.Mailbox(handler.Signature)
	return mailbox != nil && !api.HasReceive(t) && types.AssignableTo(t, mailbox)
}

func (p *pkg) isConstructor(f *ssa.Function) bool {
	results := f.Signature.Results()
	if results.Len() == 0 || p.program.IsMethod(f) {
		return false
	}

	first := results.At(0).Type()
	return api.TypeName(first) == api.Actor+".Actor" || p.program.IsActor(first)
}
