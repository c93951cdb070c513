package builtin

import (
	"testing"

	"github.com/spf13/pflag"
)

func TestKafkaAcceptsABugThatIsNoLongerHunted(t *testing.T) {
	flags := pflag.NewFlagSet("kafka", pflag.ContinueOnError)
	build := kafkaFlags(flags)
	if err := flags.Parse([]string{"--bug", "missed-in-transfer"}); err != nil {
		t.Fatal(err)
	}
	if _, err := build(); err != nil {
		t.Error(err)
	}
}
