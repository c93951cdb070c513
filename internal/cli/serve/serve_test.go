package serve

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/workload/echo"
)

func TestSimulatedNodeReadsItsCommandLine(t *testing.T) {
	// The service reports its flag through an error, so no node starts.
	sized := service.Service{Workload: echo.New(), Flags: func(flags *pflag.FlagSet) service.Build {
		size := flags.IntP("size", "s", 0, "")
		return func() (node.Service, error) {
			if *size != 0 {
				return nil, fmt.Errorf("the size is %d", *size)
			}
			return func(*node.Node) error { return errors.New("the node has started") }, nil
		}
	}}

	for line, want := range map[string]string{
		"serve echo --size 3":                   "the size is 3",
		"serve --size 3 echo":                   "the size is 3",
		"serve -s 3 echo":                       "the size is 3",
		"--log-level debug serve --size=3 echo": "the size is 3",
		"--record serve serve echo --size 3":    "the size is 3",
		"serve echo --siz 3":                    "did you mean --size?",
		"serve echo --size x":                   "expected a whole number",
		"serve echo stray":                      `"stray" is not a flag`,
		"serve ecko":                            `there is no service "ecko"`,
		"serve echo --help":                     "go build",
		"--size 3":                              `"--size 3" name no service`,
		"sim echo":                              `"sim echo" name no service`,
	} {
		err := Main([]service.Service{sized}, strings.Fields(line))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got the error %v, want %q", line, err, want)
		}
	}

	if err := Main([]service.Service{sized, sized}, []string{"serve", "echo"}); !strings.Contains(fmt.Sprint(err), "unique") {
		t.Errorf("got the error %v for two services of one name", err)
	}
}
