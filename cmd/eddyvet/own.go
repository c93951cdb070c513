package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"

	"eddy/cmd/eddyvet/internal/ignore"
)

// finding is an element of the output of -own.
type finding struct {
	Rule     string
	Category string
	File     string
	Line     int
	Message  string
}

// checkOwn applies all rules to the packages that args name after any build flags, and writes the findings as JSON.
func checkOwn(out io.Writer, args []string) error {
	first := slices.IndexFunc(args, func(arg string) bool { return !strings.HasPrefix(arg, "-") })
	if first < 0 {
		return errors.New("no package is named: use eddyvet -own [BUILDFLAG...] PACKAGE")
	}

	own, err := loadWithStubs(args[:first], args[first:])
	if err != nil { // The stubs only save time. They need a temporary directory, and a source outside the module cache.
		own, err = load(args[:first], args[first:])
	}
	if err != nil {
		return err
	}

	graph, err := checker.Analyze(append(rules, ignore.Analyzer), own, nil)
	if err != nil {
		return err
	}

	findings := []finding{}
	for _, action := range graph.Roots {
		if action.Err != nil {
			return fmt.Errorf("analyze %s: %w", action.Package, action.Err)
		}
		for _, d := range action.Diagnostics {
			at := action.Package.Fset.Position(d.Pos)
			findings = append(findings, finding{action.Analyzer.Name, d.Category, at.Filename, at.Line, d.Message})
		}
	}

	slices.SortFunc(findings, func(a, b finding) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Message, b.Message))
	})

	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(slices.Compact(findings))
}

// load parses the packages that match the patterns, and takes the types of all others from the build cache. It removes
// those others from the graph of imports, so that they are not analyzed.
func load(buildFlags, patterns []string) ([]*packages.Package, error) {
	config := &packages.Config{Mode: packages.LoadSyntax | packages.NeedModule, BuildFlags: buildFlags}
	own, err := packages.Load(config, patterns...)
	if err != nil {
		// The message of the go command follows its exit status.
		_, message, _ := strings.Cut(err.Error(), "stderr: ")
		return nil, errors.New(strings.TrimSpace(cmp.Or(message, err.Error())))
	}
	if len(own) == 0 {
		return nil, fmt.Errorf("no package matches %s", strings.Join(patterns, " "))
	}

	for p := range packages.Postorder(own) {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("cannot load package %s\n%w", p, p.Errors[0])
		}
	}

	for _, p := range own {
		maps.DeleteFunc(p.Imports, func(_ string, imported *packages.Package) bool {
			return !slices.Contains(own, imported)
		})
	}
	return own, nil
}
