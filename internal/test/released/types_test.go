package released

import (
	"fmt"
	"go/types"
	"slices"
)

// decompose returns the types that t consists of, and a description of how it combines them. The parts of a defined
// type are its type arguments.
func decompose(t types.Type) (shape string, parts []types.Type) {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return types.Typ[t.Kind()].Name(), nil
	case *types.Named:
		return "defined", slices.Collect(instance(t).TypeArgs().Types())
	case *types.TypeParam:
		return fmt.Sprint("parameter ", t.Index()), nil
	case *types.Pointer:
		return "pointer", []types.Type{t.Elem()}
	case *types.Slice:
		return "slice", []types.Type{t.Elem()}
	case *types.Array:
		return fmt.Sprint("array ", t.Len()), []types.Type{t.Elem()}
	case *types.Chan:
		return fmt.Sprint("chan ", t.Dir()), []types.Type{t.Elem()}
	case *types.Map:
		return "map", []types.Type{t.Key(), t.Elem()}
	case *types.Signature:
		return fmt.Sprint("func ", t.Variadic()), append(constraints(t), t.Params(), t.Results())
	case *types.Tuple:
		for v := range t.Variables() {
			parts = append(parts, v.Type())
		}
		return "tuple", parts
	case *types.Struct:
		for i := range t.NumFields() {
			shape += fmt.Sprintln(t.Field(i).Name(), t.Field(i).Embedded(), t.Tag(i))
			parts = append(parts, t.Field(i).Type())
		}
		return "struct " + shape, parts
	case *types.Interface:
		for method := range t.Methods() {
			shape += " " + method.Name()
			parts = append(parts, method.Type())
		}
		return "interface" + shape, append(parts, typeTerms(t)...)
	case *types.Union:
		for term := range t.Terms() {
			shape += fmt.Sprint(" ", term.Tilde())
			parts = append(parts, term.Type())
		}
		return "union" + shape, parts
	}
	panic(fmt.Sprintf("unknown kind of type: %T", t))
}

// instance instantiates a generic type with its own parameters, and returns any other type unchanged.
func instance(t *types.Named) *types.Named {
	if t.TypeParams().Len() == t.TypeArgs().Len() {
		return t
	}
	var arguments []types.Type
	for parameter := range t.TypeParams().TypeParams() {
		arguments = append(arguments, parameter)
	}
	instantiated, _ := types.Instantiate(nil, t, arguments, false) // Only validation can fail.
	return instantiated.(*types.Named)
}

// constraints returns the constraints of the type parameters of a function, an alias or a defined type.
func constraints(t types.Type) (all []types.Type) {
	for parameter := range t.(interface{ TypeParams() *types.TypeParamList }).TypeParams().TypeParams() {
		all = append(all, parameter.Constraint())
	}
	return all
}

// typeTerms returns the embedded types of an interface that can only be a constraint.
func typeTerms(t *types.Interface) []types.Type {
	if t.IsMethodSet() {
		return nil
	}
	return slices.Collect(t.EmbeddedTypes())
}

// exportedMethods returns the signatures of the exported methods of t, including promoted ones.
func exportedMethods(t types.Type) map[string]types.Type {
	methods := map[string]types.Type{}
	for method := range types.NewMethodSet(t).Methods() {
		if method.Obj().Exported() {
			methods[method.Obj().Name()] = method.Type()
		}
	}
	return methods
}

// exportedFields returns the types of the exported fields of t, including promoted ones.
func exportedFields(t types.Type) map[string]types.Type {
	fields := map[string]types.Type{}
	embedded := []types.Type{t}
	for i := 0; i < len(embedded); i++ {
		underlying := embedded[i].Underlying()
		if pointer, ok := underlying.(*types.Pointer); ok {
			underlying = pointer.Elem().Underlying()
		}
		s, ok := underlying.(*types.Struct)
		if !ok {
			continue
		}
		for field := range s.Fields() {
			selected, _, _ := types.LookupFieldOrMethod(t, true, nil, field.Name())
			if field.Exported() && selected == field {
				fields[field.Name()] = field.Type()
			}
			if field.Embedded() && !slices.Contains(embedded, field.Type()) {
				embedded = append(embedded, field.Type())
			}
		}
	}
	return fields
}
