package points

import (
	"testing"

	"eddy/internal/base/modpath"
)

func TestServicesGetPausePointsAsWebAssembly(t *testing.T) {
	for dir, want := range map[string]bool{
		"gossip":                               false,
		"internal/services/lock":               false,
		"internal/services/kv/internal/varint": false,
		"actor/node":                           true,
		"internal/cli/serve":                   true,
	} {
		if got := isFramework(goPackage{ImportPath: modpath.Module + "/" + dir}); got != want {
			t.Errorf("%s is part of the framework: %v, want %v", dir, got, want)
		}
	}
}
