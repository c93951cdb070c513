package maporder

import (
	"go/ast"
	"go/constant"
	"go/types"
	"reflect"
	"slices"
	"strings"
)

// This file interprets encoding/json/v2. Unlike encoding/json, it encodes a map in the order of iteration, unless it is
// given the option Deterministic.

const (
	jsonV2   = "encoding/json/v2"
	jsonText = "encoding/json/jsontext"
)

// marshals holds the functions that encode a value, with the index of that argument. The options follow it.
var marshals = map[string]int{jsonV2 + ".Marshal": 0, jsonV2 + ".MarshalWrite": 1, jsonV2 + ".MarshalEncode": 1}

// encodes are the functions whose first argument is an encoder.
var encodes = []string{jsonV2 + ".MarshalEncode", jsonText + ".Encoder.WriteToken", jsonText + ".Encoder.WriteValue"}

// noteEncoder records the call that creates the encoder in a variable, if the value is such a call.
func (w *walker) noteEncoder(variable *types.Var, value ast.Expr) {
	if call, ok := value.(*ast.CallExpr); ok && variable != nil && w.calleeName(call) == jsonText+".NewEncoder" {
		w.encoders[variable] = call
	}
}

// destination returns the expression that receives the text which a call adds to its first argument.
func (w *walker) destination(name string, first ast.Expr) ast.Expr {
	if created := w.encoders[w.location(first).variable]; created != nil && slices.Contains(encodes, name) {
		return created.Args[0]
	}
	return first
}

// marshalled returns the taint that a call gives to its output by encoding a map.
func (w *walker) marshalled(name string, call *ast.CallExpr) taint {
	i, ok := marshals[name]
	if !ok || i >= len(call.Args) || !encodesMap(w.pass.TypesInfo.TypeOf(call.Args[i]), map[types.Type]bool{}) {
		return taint{}
	}

	options := call.Args[i+1:]
	if slices.Contains(encodes, name) {
		created := w.encoders[w.location(call.Args[0]).variable]
		if created == nil { // The encoder's options are unknown.
			return taint{}
		}
		options = slices.Concat(created.Args[1:], options)
	}
	if w.maySort(options) {
		return taint{}
	}

	w.remedies[call.Pos()] = "pass the option json.Deterministic(true)"
	return w.source(call.Pos())
}

// maySort reports whether options may make the encoding deterministic. It assumes so of an option that is not written
// as a call of the standard library. A later option overrides an earlier one.
func (w *walker) maySort(options []ast.Expr) bool {
	for _, option := range slices.Backward(options) {
		call, ok := ast.Unparen(option).(*ast.CallExpr)
		if !ok {
			return true
		}

		switch name := w.calleeName(call); {
		case name == jsonV2+".Deterministic":
			value := w.pass.TypesInfo.Types[call.Args[0]].Value
			return value == nil || constant.BoolVal(value)
		case name == jsonV2+".JoinOptions":
			if w.maySort(call.Args) {
				return true
			}
		case !strings.HasPrefix(name, jsonV2+".") && !strings.HasPrefix(name, jsonText+"."):
			return true
		}
	}
	return false
}

// encodesMap reports whether the type shows that the encoding of a value includes a map. It does not look into
// interfaces, or into types that encode themselves.
func encodesMap(t types.Type, seen map[types.Type]bool) bool {
	if seen[t] || encodesItself(t) {
		return false
	}
	seen[t] = true

	switch t := t.Underlying().(type) {
	case interface{ Elem() types.Type }: // a map, a pointer, a slice or an array
		_, isMap := t.(*types.Map)
		return isMap || encodesMap(t.Elem(), seen)
	case *types.Struct:
		for i := range t.NumFields() {
			field := t.Field(i)
			isEncoded := (field.Exported() || field.Embedded()) && reflect.StructTag(t.Tag(i)).Get("json") != "-"
			if isEncoded && encodesMap(field.Type(), seen) {
				return true
			}
		}
	}
	return false
}

func encodesItself(t types.Type) bool {
	for _, name := range []string{"MarshalJSONTo", "MarshalJSON", "AppendText", "MarshalText"} {
		if member, _, _ := types.LookupFieldOrMethod(t, true, nil, name); member != nil {
			return true
		}
	}
	return false
}
