package prerequisites

import (
	"strings"
	"testing"
)

func TestAdviceNamesThePackageManagerOfTheSystem(t *testing.T) {
	for system, want := range map[string]string{"linux": "apt install graphviz", "darwin": "brew install graphviz", "windows": "add it to the PATH"} {
		if got := tools[len(tools)-1].remedyOn(system); !strings.Contains(got, want) {
			t.Errorf("%s: %q does not contain %q", system, got, want)
		}
	}
}
