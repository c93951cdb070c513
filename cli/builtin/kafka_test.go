package builtin

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestKafkaRejectsTheFlagsOfOtherStrategies(t *testing.T) {
	for line, want := range map[string]string{
		"--strategy raft --data d --retention 5 --poll-count 1 --refresh 1s --members n0,n1 --read lease": "",

		"--strategy raft --acks all":         "acks all cannot be used with strategy raft",
		"--strategy raft --window 1s":        "window 1s cannot be used with strategy raft",
		"--strategy raft --bug blind-append": "it breaks another strategy",
		"--strategy raft --retention -1":     "retention -1",
		"--strategy raft --election 3":       "election 3",
		"--members n0":                       "members can be used only with strategy raft",
	} {
		flags := pflag.NewFlagSet("kafka", pflag.ContinueOnError)
		build := kafkaFlags(flags)
		if err := flags.Parse(strings.Fields(line)); err != nil {
			t.Fatal(err)
		}
		_, err := build()
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got the error %v, want %q", line, err, want)
		}
	}
}
