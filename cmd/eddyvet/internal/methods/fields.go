package methods

import (
	"cmp"
	"fmt"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/ssa"

	"eddy/cmd/eddyvet/internal/api"
	"eddy/cmd/eddyvet/internal/program"
)

// A need is an instruction that works only if a field of an actor has been set.
type need struct {
	field  *types.Var
	state  types.Type
	at     ssa.Instruction
	remedy string
}

// checkFields reports the fields of actors that are used, but never set.
func (c *checker) checkFields() {
	var needs []need
	skipped := map[*types.Var]bool{}
	for _, f := range c.program.Funcs {
		for instruction := range program.Instructions(f) {
			address, ok := instruction.(*ssa.FieldAddr)
			if !ok {
				continue
			}
			field := program.Field(address.X.Type(), address.Field)
			// Another package, or a decoder, may set an exported field.
			if field == nil || field.Exported() || field.Pkg() != c.pass.Pkg {
				continue
			}

			field = field.Origin()
			users, mayBeSet := usersOf(address)
			skipped[field] = skipped[field] || mayBeSet
			for _, u := range users {
				if remedy := remedyOfZero(u.value, u.at); remedy != "" && c.program.IsActor(address.X.Type()) {
					needs = append(needs, need{field, address.X.Type(), u.at, remedy})
				}
			}
		}
	}

	for _, n := range needs {
		if skipped[n.field] {
			continue
		}
		skipped[n.field] = true

		use := cmp.Or(n.at.Pos(), n.at.Parent().Pos())
		problem := fmt.Sprintf("the constructor does not set the field %s, which %s uses (%s)",
			n.field.Name(), program.Label(n.at.Parent()), program.Where(c.pass.Fset, use))
		c.report(cmp.Or(c.creation(n.state), use), problem, n.remedy)
	}
}

// A user is an instruction with a value that was loaded from a field.
type user struct {
	value ssa.Value
	at    ssa.Instruction
}

// usersOf returns the users of the value at an address. mayBeSet is true if the address is used for anything but a
// load, or if the value is compared, which suggests that the field is optional.
func usersOf(address *ssa.FieldAddr) (users []user, mayBeSet bool) {
	for _, referrer := range *address.Referrers() {
		load, ok := referrer.(*ssa.UnOp)
		if !ok {
			return nil, true
		}

		for _, at := range *load.Referrers() {
			if _, compares := at.(*ssa.BinOp); compares {
				return nil, true
			}
			users = append(users, user{load, at})
		}
	}
	return users, false
}

// remedyOfZero returns the remedy if an instruction cannot work with the zero value for v, and otherwise "".
func remedyOfZero(v ssa.Value, at ssa.Instruction) string {
	if update, ok := at.(*ssa.MapUpdate); ok && update.Map == v {
		return "make the map there"
	}
	call, isCall := at.(*ssa.Call)
	_, isConversion := at.(*ssa.MakeInterface) // as for the Scope of actor.Spawn
	if !isCall && !isConversion {
		return ""
	}

	switch {
	case api.StateOfContext(v.Type()) != nil:
		return "store the constructor's actor.Self in it"
	case api.TypeName(v.Type()) == api.Node+".Node":
		return "store the service's node in it"
	case api.MessageOfRef(v.Type()) != nil && isCall:
		if _, sends := api.Sends[api.Name(program.Callee(&call.Call))]; sends && call.Call.Args[0] == v {
			return "store the result of actor.Spawn in it"
		}
	}
	return ""
}

// creation returns the position at which the package first allocates a state, or no position.
func (c *checker) creation(state types.Type) token.Pos {
	for _, f := range c.program.Funcs {
		for instruction := range program.Instructions(f) {
			a, ok := instruction.(*ssa.Alloc)
			isLiteral := ok && (a.Comment == "complit" || a.Comment == "new")
			if isLiteral && api.TypeName(a.Type()) == api.TypeName(state) {
				return a.Pos()
			}
		}
	}
	return token.NoPos
}
