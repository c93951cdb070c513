package timeline_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/tracetest"
	"eddy/internal/test/transcript"
	"eddy/internal/traceview/timeline"
	"eddy/trace"
)

// TestTranscripts plays the files in testdata. Their inputs describe an untraced run, with times in milliseconds, and
// then ask about it:
//
//	manifest JSON                       the content of run.json
//	net TIME KIND ID SRC DEST [BODY]    a line of the network's journal; a loss has its reason instead of a body
//	op TIME PROCESS TYPE F VALUE [ERROR]
//	fault TIME F VALUE                  an operation of the nemesis, with the value of its completion
//	follow ARGUMENT                     the output of --follow
//	conclude ARGUMENT                   the same, without the steps
//	list TYPE                           the output of --type
func TestTranscripts(t *testing.T) {
	transcript.Check(t, "testdata/*.txt", func(t *testing.T, s *transcript.Script) func(transcript.Input) {
		var journal, history []string
		var manifest string
		entry := func(time, process, kind, f, rest string) {
			history = append(history, fmt.Sprintf(`{"index":%d,"time":%s000000,"process":%s,"type":%q,"f":%q,"value":%s}`+"\n", len(history), time, process, kind, f, rest))
		}
		open := func() *trace.Run {
			dir := tracetest.Untraced(t, journal...).Dir
			for name, text := range map[string]string{trace.RunFile: manifest, trace.HistoryFile: strings.Join(history, "")} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			run, err := trace.Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			return run
		}
		return func(in transcript.Input) {
			var out strings.Builder
			var err error
			switch w := strings.Fields(in.Rest); in.Verb {
			case "manifest":
				manifest = in.Rest
			case "net":
				journal = append(journal, in.Rest)
			case "op":
				entry(w[0], w[1], w[2], w[3], strings.Join(w[4:], `,"error":`))
			case "fault":
				entry(w[0], `"nemesis"`, "info", w[1], "null")
				entry(w[0], `"nemesis"`, "info", w[1], w[2])
			case "follow", "conclude":
				var story *timeline.Timeline
				if story, err = timeline.Follow(model.Of(open()), in.Rest); err == nil {
					err = story.WriteText(&out)
				}
			case "list":
				err = timeline.List(&out, model.Of(open()), trace.Filter{Type: in.Rest}, 0, false)
			default:
				t.Fatalf("unknown input %s", in.Verb)
			}
			if err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(out.String()) {
				if line == "\n" && in.Verb == "conclude" {
					break
				} else if line != "\n" {
					s.Printf("%s", strings.TrimSuffix(line, "\n"))
				}
			}
		}
	})
}
