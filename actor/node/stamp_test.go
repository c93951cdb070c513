package node_test

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/actor/node/task"
	"eddy/internal/nodekit/nodestate"
)

// programVariable makes the test binary run one of [loggingPrograms]. Package log belongs to the whole process.
const programVariable = "EDDY_TEST_LOGGING_PROGRAM"

func TestMain(m *testing.M) {
	if name := os.Getenv(programVariable); name != "" {
		loggingPrograms[name]()
		os.Exit(0)
	}
	os.Exit(m.Run())
}

const workLine = `{"src":"c1","dest":"n1","body":{"type":"work","msg_id":2}}`

// working returns a service that calls work for each request.
func working(work func()) node.Service {
	return func(n *node.Node) error {
		task.Handle(n, "work", func(*task.Task, node.None) (node.None, error) {
			work()
			return node.None{}, nil
		})
		return nil
	}
}

func mustRun(service node.Service, o node.Options) {
	if err := node.Run(service, o); err != nil {
		panic(err)
	}
}

// piped returns options for a node that does not use the standard streams.
func piped() node.Options {
	return node.Options{In: strings.NewReader(initLine + "\n" + workLine + "\n"), Out: io.Discard}
}

// firstRead is standard input, but logs a line before it returns anything.
type firstRead struct{ logged bool }

func (r *firstRead) Read(p []byte) (int, error) {
	if !r.logged {
		r.logged = true
		log.Print("before init")
	}
	return os.Stdin.Read(p)
}

// burstLines exceeds the capacity of the node's asynchronous log.
const burstLines = 5000

// burstThen returns a program that logs a burst of lines, and then calls end.
func burstThen(exit func()) func() {
	return func() {
		mustRun(working(func() {
			for range burstLines {
				log.Print("burst")
			}
			exit()
		}), node.Options{})
	}
}

func logHello() { log.Print("hello") }

// marked is a program's own output for package log.
type marked struct{}

func (marked) Write(p []byte) (int, error) { return fmt.Fprintf(os.Stderr, "own: %s", p) }

var loggingPrograms = map[string]func(){
	"everywhere": func() {
		stop := make(chan struct{})
		stopped := make(chan struct{})
		go func() { // The race detector compares this goroutine with all phases of the node.
			defer close(stopped)
			for range 2000 {
				select {
				case <-stop:
					return
				default:
					log.Print("noise")
				}
			}
		}()

		mustRun(func(n *node.Node) error {
			log.Print("in the service")
			return working(func() {
				slog.Warn("in a handler", "n", 1)
				log.Print(`{"msg":"an object","n":2}`)

				done := make(chan struct{})
				go func() {
					log.Print("in a goroutine")
					close(done)
				}()
				<-done
			})(n)
		}, node.Options{In: &firstRead{}})

		log.Print("after Run")
		close(stop)
		<-stopped
	},

	"os.Exit":   burstThen(func() { os.Exit(1) }),
	"log.Fatal": burstThen(func() { log.Fatal("the end") }),
	"panic": burstThen(func() {
		go panic("the end")
		select {}
	}),
	"kill": burstThen(func() {
		self, _ := os.FindProcess(os.Getpid())
		_ = self.Kill()
		select {}
	}),

	"plain": func() { mustRun(working(logHello), node.Options{}) },
	"own output": func() {
		log.SetOutput(marked{})
		mustRun(working(logHello), node.Options{})
	},
	"own output later": func() {
		mustRun(working(func() { log.SetOutput(marked{}) }), node.Options{})
		logHello()
	},
	"own handler": func() {
		slog.SetDefault(slog.New(slog.NewTextHandler(marked{}, nil)))
		mustRun(working(logHello), node.Options{})
	},
	"pipes": func() { mustRun(working(logHello), piped()) },
	"declared pipes": func() {
		o := piped()
		o.In = nodestate.ProcessInput{Reader: o.In}
		mustRun(working(logHello), o)
	},
	"two nodes": func() {
		mustRun(func(*node.Node) error { return node.Run(working(logHello), piped()) }, node.Options{})
	},
	"untraced successor": func() {
		mustRun(working(func() {}), node.Options{})
		o := piped()
		o.Trace.Mode = node.TraceOff
		mustRun(working(logHello), o)
	},

	"instrumented": func() {
		sys := actor.NewSystem("n1", actor.Live(), node.Instrument())
		actor.Spawn(sys, "set", func(*actor.Context[int]) actor.Actor[int] {
			return actor.Func[int](func(*actor.Context[int], int) { log.Print("in an actor") })
		}).Send(1)
		logHello()
		if err := sys.Stop(time.Minute); err != nil {
			panic(err)
		}
	},
}

// stderrOf runs one of [loggingPrograms] with a trace mode, and returns its standard error and its exit status.
func stderrOf(t *testing.T, program string, mode node.TraceMode) (stderr string, status int) {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	command := exec.CommandContext(t.Context(), self)
	command.Env = append(os.Environ(), programVariable+"="+program, node.TraceVariable+"="+string(mode),
		"GORACE=atexit_sleep_ms=0")
	command.Stdin = strings.NewReader(initLine + "\n" + workLine + "\n")
	command.Stderr = &out
	if err := command.Run(); command.ProcessState == nil {
		t.Fatal(err)
	}
	return out.String(), command.ProcessState.ExitCode()
}

// expectLines checks that a program succeeds, and that each pattern matches a whole line of its standard error.
func expectLines(t *testing.T, program string, mode node.TraceMode, patterns ...string) (stderr string) {
	t.Helper()
	stderr, status := stderrOf(t, program, mode)
	shown := regexp.MustCompile(`(?m)^.*noise.*\n`).ReplaceAllString(stderr, "")
	if status != 0 {
		t.Fatalf("%s: exit status %d, want 0\n%s", program, status, shown)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(`(?m)^` + pattern + `$`).MatchString(stderr) {
			t.Errorf("%s: no line matches %s\n%s", program, pattern, shown)
		}
	}
	return stderr
}

// stampedText returns the pattern of a stamped line. origin holds its fields after the text.
func stampedText(level, text, origin string) string {
	return `\{"level":"` + level + `","time":\d+,"logger":"log","event":"` + text + `"` + origin + `,"eddy":"plain"\}`
}

const (
	ofNode    = `,"node":"n1"`
	ofHandler = ofNode + `,"actor":"handlers","cause":"c1/2"`
	dated     = `[\d/]{10} [\d:]{8} `
)

func TestTracedProcessStampsItsLogLines(t *testing.T) {
	t.Parallel()
	for mode, inHandler := range map[node.TraceMode]string{node.TraceFull: ofHandler, node.TraceMessages: ofNode} {
		stderr := expectLines(t, "everywhere", mode,
			stampedText("info", "before init", ""),
			stampedText("info", "in the service", ofNode),
			stampedText("warn", "WARN in a handler n=1", inHandler),
			`\{"msg":"an object","n":2,"eddy":\{"time":\d+`+inHandler+`\}\}`,
			stampedText("info", "in a goroutine", ofNode),
			stampedText("info", "after Run", ofNode))

		var received, logged, sent int64
		for text := range strings.Lines(stderr) {
			var line struct {
				Time        int64
				Event, Type string
			}
			_ = json.Unmarshal([]byte(text), &line) // Lines before Run are plain.
			switch {
			case line.Event == "receive" && line.Type == "work":
				received = max(received, line.Time)
			case line.Event == "WARN in a handler n=1":
				logged = line.Time
			case line.Event == "send" && line.Type == "work_ok":
				sent = line.Time
			}
		}
		if received == 0 || logged < received || sent < logged {
			t.Errorf("%s: the request has the time %d, the line %d, and the reply %d, want them in this order",
				mode, received, logged, sent)
		}
	}
}

func TestNoStampedLineIsLostWhenTheProcessDies(t *testing.T) {
	t.Parallel()
	for _, exit := range []string{"os.Exit", "log.Fatal", "panic", "kill"} {
		stderr, status := stderrOf(t, exit, node.TraceFull)
		if status == 0 {
			t.Errorf("%s: the program has succeeded, want a failure", exit)
		}
		if got := strings.Count(stderr, `"event":"burst"`+ofHandler); got != burstLines {
			t.Errorf("%s: the log has %d lines, want %d", exit, got, burstLines)
		}
		if exit == "log.Fatal" && !regexp.MustCompile(stampedText("fatal", "the end", ofHandler)).MatchString(stderr) {
			t.Error("the fatal line is missing")
		}
	}
}

func TestUntracedProcessWritesPlainLines(t *testing.T) {
	t.Parallel()
	stderr := expectLines(t, "plain", node.TraceOff, dated+"hello")
	if strings.Count(stderr, "\n") != 1 {
		t.Errorf("want one line, got\n%s", stderr)
	}
}

func TestStampsLeaveAProgramsOwnOutputAlone(t *testing.T) {
	t.Parallel()
	expectLines(t, "own output", node.TraceFull, "own: "+dated+"hello")
	expectLines(t, "own output later", node.TraceFull, "own: "+dated+"hello")
	expectLines(t, "own handler", node.TraceFull, `own: time=\S+ level=INFO msg=hello`)
}

func TestOnlyTheOneNodeOfAProcessStampsLines(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"pipes", "two nodes", "untraced successor"} {
		expectLines(t, program, node.TraceFull, dated+"hello")
	}
	expectLines(t, "declared pipes", node.TraceFull, stampedText("info", "hello", ofHandler))
}

func TestInstrumentStampsOnlyTheLinesOfActors(t *testing.T) {
	t.Parallel()
	expectLines(t, "instrumented", node.TraceFull,
		stampedText("info", "in an actor", ofNode+`,"actor":"set","cause":"n1[^"]+"`), dated+"hello")
	expectLines(t, "instrumented", node.TraceOff, dated+"in an actor")
}
