package api

import "go/types"

// This file describes the actors whose messages are the methods of their state.

// These functions create such an actor, its messages, and the calls of a method with a result.
const (
	Own   = Actor + ".Own"
	To    = Actor + ".To"
	With  = Actor + ".With"
	Tick  = Actor + ".Tick"
	Serve = Node + ".Serve"
	Ask   = Task + ".Ask"
)

// Methods are the functions that make a function argument a handler of such an actor, with the index of that argument.
var Methods = map[string]int{To: 0, With: 0, Tick: 0, Serve: 3, Node + ".Accept": 3, Ask: 2}

// ReturnsBuilder reports whether the function returns one that turns an argument into a message.
func ReturnsBuilder(name string) bool { return name == To || name == With }

// MessageOfRef returns M if t is an actor.Ref[M], and otherwise nil.
func MessageOfRef(t types.Type) types.Type { return typeArgument(t, Actor+".Ref") }

// StateOfMessage returns S if t is an actor.Method[S], and otherwise nil.
func StateOfMessage(t types.Type) types.Type { return typeArgument(t, Actor+".Method") }

// StateOfContext returns S if t is an actor.Self[S], and otherwise nil.
func StateOfContext(t types.Type) types.Type {
	return StateOfMessage(typeArgument(t, Actor+".Context"))
}

// StateOfConstructor returns S if t is the result of actor.Own for an S, and otherwise nil.
func StateOfConstructor(t types.Type) types.Type {
	return StateOfMessage(typeArgument(t, Actor+".Constructor"))
}

// typeArgument returns the argument of t if t instantiates the generic type with the given name, and otherwise nil.
// t may be nil.
func typeArgument(t types.Type, generic string) types.Type {
	if t == nil || TypeName(t) != generic {
		return nil
	}
	return named(t).TypeArgs().At(0)
}

// SelfField returns the field in which a state, or a pointer to one, stores its own Context, or nil.
func SelfField(state types.Type) *types.Var {
	if named(state) == nil {
		return nil
	}
	fields, ok := named(state).Underlying().(*types.Struct)
	if !ok {
		return nil
	}

	for field := range fields.Fields() {
		if owner := StateOfContext(field.Type()); owner != nil && TypeName(owner) == TypeName(state) {
			return field
		}
	}
	return nil
}
