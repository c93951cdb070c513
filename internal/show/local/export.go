package local

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"eddy/internal/base/setting"
	"eddy/internal/show/play"
)

// Export writes the page for a run to a directory, from which any static file
// server can serve it. It compiles the simulator from Eddy's source in
// checkout.
func Export(dir, checkout string, start play.Start) error {
	if _, err := exec.LookPath("go"); err != nil {
		return setting.Errorf("{export} needs Go to compile the simulator, but go is not on the PATH: " +
			"install Go 1.27 or later")
	}

	if err := os.MkdirAll(dir, 0o755); err != nil {
		return setting.Errorf("{export}: %w", err)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	if err := compilePlay(checkout, filepath.Join(dir, "eddy.wasm"), start); err != nil {
		return err
	}

	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return setting.Errorf("{export}: go env GOROOT: %w", err)
	}
	runtime, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec.js"))
	if err != nil {
		return setting.Errorf("{export}: read Go's wasm_exec.js: %w", err)
	}

	files := play.Site()
	files["wasm_exec.js"] = runtime
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			return setting.Errorf("{export}: %w", err)
		}
	}
	return nil
}

func compilePlay(checkout, to string, start play.Start) error {
	text, err := json.Marshal(start)
	if err != nil {
		return err
	}

	ldflags := "-ldflags=-s -w -X main.start=" + base64.StdEncoding.EncodeToString(text)
	build := exec.Command("go", "build", "-C", checkout, "-trimpath", ldflags, "-o", to, "./cmd/eddyplay")
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0")
	var output bytes.Buffer
	build.Stdout = &output
	build.Stderr = &output

	if err := build.Run(); err != nil {
		return setting.Errorf("{export}: cannot compile the simulator: %w\n%s", err, output.String())
	}
	return nil
}
