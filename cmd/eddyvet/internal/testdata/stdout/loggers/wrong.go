package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"

	"github.com/rs/zerolog"
	"github.com/sirupsen/logrus"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"eddy/actor/node"
	_ "example.org/testdata/helper/early" // want `a logger writes to standard output.*in early.init at early.go:9: log to standard error`
	"example.org/testdata/helper/logging"
)

var (
	logger             = log.New(os.Stdout, "", 0) // want `a logger writes.*in init:`
	output   io.Writer = os.Stdout                 // want `a logger writes`
	example            = zap.NewExample()          // want `a logger writes`
	variable           = slog.New(slog.NewTextHandler(output, nil))
)

func init() { log.SetOutput(os.Stdout) } // want `a logger writes`

func main() {
	slog.SetDefault(slog.New(slog.NewJSONHandler(os.Stdout, nil)))       // want `a logger writes.*in main:`
	log.SetOutput(io.MultiWriter(os.Stderr, bufio.NewWriter(os.Stdout))) // want `a logger writes`
	log.SetOutput(&prefixed{os.Stdout})                                  // want `a logger writes`
	log.SetOutput(printer{})                                             // want `a logger writes`
	newLogger(os.Stdout)                                                 // want `a logger writes`
	log.SetOutput(buffered(os.Stdout))                                   // want `a logger writes`

	chosen := os.Stderr
	if len(os.Args) > 1 {
		chosen = os.Stdout // want `a logger writes`
	}
	func() { log.SetOutput(chosen) }()
}

func serve(*node.Node) error {
	log.SetOutput(os.Stdout) // want `os.Stdout is used`
	zap.NewExample()         // want `a logger writes`
	return nil
}

func newLogger(w io.Writer) *log.Logger { return log.New(w, "", 0) }

func buffered(w io.Writer) io.Writer { return bufio.NewWriter(w) }

type prefixed struct{ io.Writer }

type printer struct{}

func (printer) Write(line []byte) (int, error) { return fmt.Print(string(line)) } // want Write:"fmt.Print"

func withZap() {
	config := zap.Config{OutputPaths: []string{"stderr", "stdout"}}               // want `a logger writes`
	config.OutputPaths = append(config.OutputPaths, "/dev/stdout")                // want `a logger writes`
	config.OutputPaths[0] = "stdout"                                              // want `a logger writes`
	json.Unmarshal([]byte(`{"outputPaths": ["stdout"]}`), &config)                // want `a logger writes`
	zap.Open("stdout")                                                            // want `a logger writes`
	zapcore.NewCore(nil, zapcore.Lock(zapcore.AddSync(os.Stdout)), zap.InfoLevel) // want `a logger writes`
}

func withOtherLibraries() {
	logrus.SetOutput(os.Stdout)                        // want `a logger writes`
	_ = &logrus.Logger{Out: os.Stdout}                 // want `a logger writes`
	zerolog.New(zerolog.ConsoleWriter{Out: os.Stdout}) // want `a logger writes`
}

func withDefault() { zerolog.New(zerolog.NewConsoleWriter()) } // want `a logger writes`

func inAnotherPackage() {
	logging.ToStdout()                           // want `a logger writes.*logging.ToStdout at logging.go:16`
	logging.To(os.Stderr, os.Stdout)             // want `a logger writes`
	logging.With(logging.Config{Log: os.Stdout}) // want `a logger writes`
	log.SetOutput(logging.Console)               // want `a logger writes`
	log.SetOutput(logging.Screen())              // want `a logger writes`
}
