//go:build sharing

package main

import (
	"maps"
	"slices"
)

var everything = map[int]bool{}

func (c config) shared(_, added []int) []int {
	for _, v := range added {
		everything[v] = true
	}
	return slices.Sorted(maps.Keys(everything))
}
