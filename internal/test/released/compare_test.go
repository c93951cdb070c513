package released

import (
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// comparison finds the changes between two versions of a module that can keep a program from compiling.
//
// It follows the rules of golang.org/x/exp/apidiff, except that a type may move to any package and get any name, as
// long as aliases hide that from programs. So each defined type of the old version is paired with its successor: the
// type that its exported name denotes now or, if it has no such name, the type that first appears in its position. The
// successor must replace the old type everywhere, and must have its exported fields and methods.
type comparison struct {
	paths      map[*types.Package]string // relative paths of the old version's packages
	promised   func(path string) bool
	successors map[*types.Named]*types.Named
	pairs      []pair            // the types whose members are promised
	changes    map[string]string // by name, such as actor/node.(*Node).ID
}

// pair is an old type with its successor, and the package and name under which its changes are reported.
type pair struct {
	path, name string
	old, now   *types.Named
}

// removed is the change of a name that no longer exists.
const removed = "removed"

// incompatible describes the incompatible changes in the promised packages, by the name that each affects.
func incompatible(old, now module, promised func(path string) bool) map[string]string {
	c := comparison{
		paths:      map[*types.Package]string{},
		promised:   promised,
		successors: map[*types.Named]*types.Named{},
		changes:    map[string]string{},
	}
	var names []types.Object
	for _, path := range slices.Sorted(maps.Keys(old)) {
		pkg := old[path]
		c.paths[pkg] = path
		if isInternal(path) || pkg.Name() == "main" || !promised(path) {
			continue
		}
		if now[path] == nil {
			c.changes[path] = removed
			continue
		}
		for _, name := range pkg.Scope().Names() {
			if token.IsExported(name) {
				names = append(names, pkg.Scope().Lookup(name))
			}
		}
	}
	slices.SortStableFunc(names, func(a, b types.Object) int { return rank(a) - rank(b) })
	for _, object := range names {
		path := c.paths[object.Pkg()]
		c.compareObjects(path, object, now[path].Scope().Lookup(object.Name()))
	}
	for i := 0; i < len(c.pairs); i++ { // Members can add pairs.
		c.compareMembers(c.pairs[i])
	}
	c.compareImplementations()
	return c.changes
}

// added returns the sorted names of the new packages, declarations, fields and methods that programs can use. They are
// the names that a return to the old version would remove.
func added(old, now module) []string {
	changes := incompatible(now, old, func(string) bool { return true })
	maps.DeleteFunc(changes, func(_, change string) bool { return change != removed })
	return slices.Sorted(maps.Keys(changes))
}

func isInternal(path string) bool { return slices.Contains(strings.Split(path, "/"), "internal") }

// rank orders defined types before aliases, and these before all other names. The first name decides a successor.
func rank(object types.Object) int {
	name, isType := object.(*types.TypeName)
	switch {
	case !isType:
		return 2
	case name.IsAlias():
		return 1
	}
	return 0
}

// compareObjects compares the two declarations of a package-level name.
func (c *comparison) compareObjects(path string, old, now types.Object) {
	name := path + "." + old.Name()
	if now == nil {
		c.changes[name] = removed
		return
	}
	_, wasFunc := old.(*types.Func)
	_, isVar := now.(*types.Var)
	if fmt.Sprintf("%T", old) != fmt.Sprintf("%T", now) && !(wasFunc && isVar) {
		c.changed(name, old, now)
		return
	}
	switch old := old.(type) {
	case *types.Const:
		value := now.(*types.Const).Val()
		if c.same(old.Type(), now.Type()) && !constant.Compare(old.Val(), token.EQL, value) {
			c.changed(name, old.Val(), value)
		}
	case *types.TypeName:
		before, _ := types.Unalias(old.Type()).(*types.Named)
		after, _ := types.Unalias(now.Type()).(*types.Named)
		if before != nil && after != nil && c.unpaired(before) {
			c.successors[before.Origin()] = after.Origin()
			c.pairs = append(c.pairs, pair{path, old.Name(), before.Origin(), after.Origin()})
		}
		if !c.sameAll(constraints(old.Type()), constraints(now.Type())) {
			c.changed(name, old.Type(), now.Type())
		}
	}
	c.compareTypes(name, old.Type(), now.Type())
}

func (c *comparison) changed(name string, old, now any) {
	c.changes[name] = fmt.Sprintf("changed from %v to %v", old, now)
}

func (c *comparison) compareTypes(name string, old, now types.Type) {
	if !c.same(old, now) {
		c.changed(name, old, now)
	}
}

// compareMembers compares the fields, the methods and the underlying types of a pair.
func (c *comparison) compareMembers(p pair) {
	name := p.path + "." + p.name
	switch old := p.old.Underlying().(type) {
	case *types.Struct:
		if _, ok := p.now.Underlying().(*types.Struct); !ok {
			c.changed(name, "a struct", p.now.Underlying())
			return
		}
		c.compareFields(name, p)
		if types.Comparable(p.old) && !types.Comparable(p.now) {
			c.changes[name] = "no longer comparable"
		}
	case *types.Interface:
		now, ok := p.now.Underlying().(*types.Interface)
		if !ok || !c.sameAll(typeTerms(old), typeTerms(now)) {
			c.changed(name, old, p.now.Underlying())
			return
		}
		methods := exportedMethods(old)
		implementable := len(methods) == old.NumMethods()
		for method := range now.Methods() {
			if implementable && methods[method.Name()] == nil {
				c.changes[name+"."+method.Name()] = "added to an interface that programs can implement"
			}
		}
	default:
		c.compareTypes(name, old, p.now.Underlying())
	}

	ofValue := exportedMethods(p.old)
	ofPointer := exportedMethods(types.NewPointer(p.old))
	maps.DeleteFunc(ofPointer, func(method string, _ types.Type) bool { return ofValue[method] != nil })
	c.compareSets(name, ofValue, exportedMethods(p.now))
	c.compareSets(p.path+".(*"+p.name+")", ofPointer, exportedMethods(types.NewPointer(p.now)))
}

func (c *comparison) compareFields(name string, p pair) {
	c.compareSets(name, exportedFields(p.old), exportedFields(p.now))
	for field := range p.old.Underlying().(*types.Struct).Fields() {
		_, index, _ := types.LookupFieldOrMethod(p.now, true, nil, field.Name())
		if len(index) > 1 {
			c.changes[name+"."+field.Name()] = "moved to an embedded struct, so a literal cannot set it"
		}
	}
}

// compareSets compares the fields or the methods of a type.
func (c *comparison) compareSets(name string, old, now map[string]types.Type) {
	for _, member := range slices.Sorted(maps.Keys(old)) {
		if now[member] == nil {
			c.changes[name+"."+member] = removed
			continue
		}
		c.compareTypes(name+"."+member, old[member], now[member])
	}
}

// compareImplementations checks that types still implement the interfaces with unexported methods. For the other
// interfaces, that follows from the comparison of exported methods.
func (c *comparison) compareImplementations() {
	for _, i := range c.pairs {
		old, wasInterface := i.old.Underlying().(*types.Interface)
		now, isInterface := i.now.Underlying().(*types.Interface)
		if !wasInterface || !isInterface || len(exportedMethods(old)) == old.NumMethods() {
			continue
		}
		lost := func(a, b types.Type) bool { return types.Implements(a, old) && !types.Implements(b, now) }
		for _, p := range c.pairs {
			before, after := instance(p.old), instance(p.now)
			if lost(before, after) || lost(types.NewPointer(before), types.NewPointer(after)) {
				c.changes[p.path+"."+p.name] = "no longer implements " + i.path + "." + i.name
			}
		}
	}
}

// same reports whether two types are identical once the old defined types are replaced by their successors.
func (c *comparison) same(old, now types.Type) bool {
	oldShape, oldParts := decompose(old)
	nowShape, nowParts := decompose(now)
	if oldShape != nowShape || !c.sameAll(oldParts, nowParts) {
		return false
	}
	before, defined := types.Unalias(old).(*types.Named)
	if !defined {
		return true
	}
	before = before.Origin()
	after := types.Unalias(now).(*types.Named).Origin()
	path, own := c.paths[before.Obj().Pkg()]
	if !own {
		return before.String() == after.String()
	}
	if c.unpaired(before) {
		c.successors[before] = after
		if isInternal(path) || c.promised(path) {
			c.pairs = append(c.pairs, pair{path, before.Obj().Name(), before, after})
		}
	}
	return c.successors[before] == after
}

func (c *comparison) sameAll(old, now []types.Type) bool { return slices.EqualFunc(old, now, c.same) }

// unpaired reports whether a type belongs to the old version of the module, and has no successor yet.
func (c *comparison) unpaired(old *types.Named) bool {
	_, own := c.paths[old.Obj().Pkg()]
	return own && c.successors[old.Origin()] == nil
}
