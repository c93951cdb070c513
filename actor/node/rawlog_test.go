package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"eddy/actor"
	"eddy/actor/node"
	"eddy/trace"
)

// factService returns a service that records the given facts for each echo request, and one in its constructor.
func factService(facts ...actor.Fact) node.Service {
	return func(n *node.Node) error {
		type request = node.Request[node.None, node.None]
		to := actor.Spawn(n, "teller", func(c *actor.Context[request]) actor.Actor[request] {
			c.Trace(actor.RecordState, "constructed")
			return actor.Func[request](func(c *actor.Context[request], r request) {
				for _, f := range facts {
					c.Trace(actor.RecordState, f)
				}
				r.Reply(node.None{})
			})
		})
		node.Handle(n, "echo", to, func(r request) request { return r })
		return nil
	}
}

const factInput = `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}
{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2}}
`

// simulateFacts feeds factInput to a simulated node, and returns the lines that TraceOptions.To has received.
func simulateFacts(service node.Service, o node.Options) (log string) {
	w := actor.NewSimulator(1)
	o.Trace.To = func(lines []byte) { log += string(lines) }
	s := node.Simulate(w, "n1", service, func(node.Line) {}, o)
	for line := range strings.Lines(factInput) {
		s.Feed([]byte(line))
	}
	w.Run(time.Second)
	return log
}

func TestFactsHaveFieldsThatCanBeCompared(t *testing.T) {
	for _, c := range []struct{ about, value, fields string }{
		{"depth", "17", `,"number":17`}, {"depth", "0", `,"number":0`}, {"ratio", "-1.5e3", `,"number":-1.5e3`},
		{"sum", "18446744073709551616", `,"number":18446744073709551616`},
		{"+entry", "59 771", `,"key":"59","offset":771`}, {"committed", `a "b" 0`, `,"key":"a \"b\"","offset":0`},
		{"+entry", " 3", `,"key":"","offset":3`},
		{"learned", "7", ""}, {"depth", "007", ""}, {"depth", "1 2", ""}, {"depth", "-", ""},
		{"depth", "NaN", ""}, {"depth", `1,"level":2`, ""},
		{"depth", "1\n", ""}, {"committed", "n1-7", ""}, {"committed", "k 1.5", ""},
	} {
		service := factService(actor.Fact{About: c.about, Value: c.value})
		log := simulateFacts(service, node.Options{Trace: node.TraceOptions{Mode: node.TraceFull}})

		value, _ := json.Marshal(c.value)
		want := fmt.Sprintf(`"about":%q,"value":%s%s}`+"\n", c.about, value, c.fields)
		if !strings.Contains(log, want) {
			t.Errorf("no record ends with %s in\n%s", want, log)
		}
	}
}

func TestLiveTraceBeginsWithTheSettingsAlthoughActorsAreRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		records := make(gathered, 100)
		o := node.Options{
			Trace: records.options(node.TraceFull, sampleAll), LineMax: 999, Actors: []string{"teller:mailbox=8"},
		}
		run(t, func(n *node.Node) error {
			defer synctest.Wait() // The actors flush their first records.
			return factService()(n)
		}, o, factInput)

		first, rest, _ := strings.Cut(string(records.all()), "\n")
		want := `"event":"start","node":"n1","service":"eddy/actor/node_test.` + t.Name() + `.func1.1","settings":` +
			`{"actor":["teller:mailbox=8"],"line-max":999,"trace":"full","trace-body":256,"trace-sample":1},` +
			`"runtime":true}`
		if !strings.HasSuffix(first, want) {
			t.Errorf("the first record is\n%s\nwant one that ends with\n%s", first, want)
		}
		for _, want := range []string{`"type":"init"`, "constructed"} {
			if !strings.Contains(rest, want) {
				t.Errorf("the other records are\n%s\nwant one with %s", rest, want)
			}
		}
	})
}

func TestTraceGoesThroughTheGivenLoggerOnRequest(t *testing.T) {
	service := factService(actor.Fact{About: "depth", Value: "17"})
	toLog := node.TraceOptions{Mode: node.TraceFull, ToLog: true}
	for _, c := range []struct {
		level zapcore.Level
		trace node.TraceOptions
		want  int
	}{
		{zap.InfoLevel, toLog, 1}, {zap.WarnLevel, toLog, 0},
		{zap.DebugLevel, node.TraceOptions{Mode: node.TraceFull, To: func([]byte) {}}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			core, seen := observer.New(c.level)
			sampler := zapcore.NewSamplerWithOptions(core, time.Hour, 1, 0)
			log := zap.New(sampler).Named("mine").With(zap.String("zone", "a"))
			o := node.Options{In: strings.NewReader(factInput), Out: io.Discard, Log: log, Trace: c.trace}
			if err := node.Run(service, o); err != nil {
				t.Fatal(err)
			}

			facts := seen.FilterLoggerName("mine").FilterMessage("state").
				FilterField(zap.String("zone", "a")).FilterField(zap.Int64("number", 17))
			if facts.Len() != c.want {
				t.Errorf("at level %v with ToLog %v, the logger got the fact %d times, want %d: %v",
					c.level, c.trace.ToLog, facts.Len(), c.want, seen.All())
			}
		})
	}
}

func TestTraceThroughALoggerIsReadAsTheDefaultOne(t *testing.T) {
	service := factService(actor.Fact{About: "+entry", Value: "k 3"})
	read := func(log string) (records []string) {
		path := filepath.Join(t.TempDir(), "n1.log")
		if err := os.WriteFile(path, []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}

		r, err := trace.Open(path)
		if err == nil {
			_, err = r.Records(func(e *trace.Record) error {
				e.Raw = nil
				records = append(records, fmt.Sprint(*e))
				return nil
			})
		}
		if err != nil {
			t.Fatal(err)
		}
		return records
	}

	want := read(simulateFacts(service, node.Options{Trace: node.TraceOptions{Mode: node.TraceFull}}))

	if len(want) < 8 {
		t.Errorf("the default trace has the records %v, want at least 8", want)
	}
	for name, newLog := range map[string]func(io.Writer) (*zap.Logger, func()){
		"Eddy's": func(w io.Writer) (*zap.Logger, func()) { return node.NewLog(w, zap.InfoLevel) },
		"zap's": func(w io.Writer) (*zap.Logger, func()) {
			encoder := zapcore.NewJSONEncoder(zap.NewProductionEncoderConfig())
			return zap.New(zapcore.NewCore(encoder, zapcore.AddSync(w), zap.InfoLevel)), func() {}
		},
	} {
		var out bytes.Buffer
		synctest.Test(t, func(t *testing.T) {
			log, flush := newLog(&out)
			defer flush()
			o := node.Options{Log: log, Trace: node.TraceOptions{Mode: node.TraceFull, ToLog: true}}
			if bypassed := simulateFacts(service, o); bypassed != "" {
				t.Errorf("To has received %s, want nothing", bypassed)
			}
		})

		text := out.String()
		if strings.Count(text, `"time":`) != strings.Count(text, "\n") {
			t.Errorf("%s logger wrote\n%swant one time in each line", name, text)
		}
		if got := read(text); !slices.Equal(got, want) {
			t.Errorf("%s logger wrote\n%swhich is read as\n%v\nwant\n%v", name, text, got, want)
		}
	}
}
