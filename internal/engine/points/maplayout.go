package points

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
)

// writingOffset returns the offset in WebAssembly of the flag that marks a map as being written, or 0 if it is not
// known. It reads the runtime's source among the given packages, so that it follows new versions of Go.
func writingOffset(all []goPackage) int {
	i := slices.IndexFunc(all, func(pkg goPackage) bool { return pkg.ImportPath == "internal/runtime/maps" })
	if i < 0 {
		return 0
	}
	path := filepath.Join(all[i].Dir, "map.go")
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		return 0
	}

	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.TypeSpec); ok && spec.Name.Name == "Map" {
			return offsetOfByte(spec.Type, "writing")
		}
	}
	return 0
}

// offsetOfByte returns the offset of a one-byte field in a struct type. It returns 0 if there is no such field, or if
// the size of an earlier one is not known.
func offsetOfByte(typ ast.Expr, name string) int {
	layout, ok := typ.(*ast.StructType)
	if !ok {
		return 0
	}

	offset := 0
	for _, field := range layout.Fields.List {
		size := sizeOf(field.Type)
		if size == 0 || len(field.Names) == 0 {
			return 0
		}

		offset = (offset + size - 1) / size * size // These types are aligned to their size.
		for _, ident := range field.Names {
			if ident.Name == name && size == 1 {
				return offset
			}
			offset += size
		}
	}
	return 0
}

// wasmSizes holds the sizes of predeclared types in WebAssembly.
var wasmSizes = map[string]int{
	"bool": 1, "uint8": 1, "uint16": 2, "uint32": 4, "uint64": 8, "uint": 8, "int": 8, "uintptr": 8,
}

// sizeOf returns the size in WebAssembly of a pointer or a type in wasmSizes, and 0 for any other type.
func sizeOf(typ ast.Expr) int {
	switch typ := typ.(type) {
	case *ast.Ident:
		return wasmSizes[typ.Name]
	case *ast.StarExpr:
		return wasmSizes["uintptr"]
	case *ast.SelectorExpr:
		if pkg, ok := typ.X.(*ast.Ident); ok && pkg.Name == "unsafe" && typ.Sel.Name == "Pointer" {
			return wasmSizes["uintptr"]
		}
	}
	return 0
}
