package main // want package:"has a node"

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"

	"github.com/rs/zerolog"
	"go.uber.org/zap"

	"eddy/actor/node"
	"example.org/testdata/helper/logging"
)

func subcommand() {
	fmt.Println("version 1")
	json.NewEncoder(os.Stdout).Encode("stdout")
	fmt.Fprintln(buffered(os.Stdout))
	fmt.Fprintln(logging.Console)
	log.Println("stdout", os.Stdout)
	slog.Info("stdout", "file", os.Stdout)
}

func runNode(stdout, stderr io.Writer) {
	log.SetOutput(buffered(stderr))
	node.Run(serve, node.Options{Out: stdout})
}

type streams struct{ out, err io.Writer }

func toStandardError() {
	runNode(os.Stdout, os.Stderr)
	s := streams{os.Stdout, os.Stderr}
	newLogger(s.err)
	logging.To(os.Stdout, os.Stderr)
	logging.With(logging.Config{Log: os.Stderr, Report: os.Stdout})
	_ = zap.Config{OutputPaths: []string{"stderr"}, InitialFields: map[string]any{"not": "stdout"}}

	console := zerolog.NewConsoleWriter()
	console.Out = os.Stderr
	zerolog.New(console)

	log.SetOutput(os.Stdout) //eddyvet:ignore stdout this command runs no node
}
