package cmdline

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"eddy/cli/service"
	"eddy/internal/actorkit/stalls"
	"eddy/internal/cli/flagstate"
	"eddy/internal/nodekit/overrides"
	"eddy/testbench"
	"eddy/workload"
)

// Check validates a service that is being added to a program that already has the workloads in others. The error is
// meant for the author of the service.
func Check(s service.Service, others workload.Workloads) error {
	w := s.Workload
	if err := w.Validate(); err != nil {
		return err
	}
	if slices.Contains(others.Names(), w.Name) {
		return fmt.Errorf("two services have a workload named %q: workload names must be unique", w.Name)
	}

	for number := range s.Best {
		if !slices.ContainsFunc(w.Challenges, func(c workload.Challenge) bool { return c.Number == number }) {
			return fmt.Errorf("service %s: Best names the challenge %s, which its workload does not have",
				w.Name, number)
		}
	}
	return nil
}

// CheckFlags validates the flags of a service. The function more declares any additional flags that all services share.
func CheckFlags(s service.Service, more func(*pflag.FlagSet)) error {
	if s.Flags == nil {
		return nil
	}

	_, _, err := flagstate.Load(s, nil, func(declare flagstate.Flags) (struct{}, error) {
		return struct{}{}, checkDefaults(s.Workload, declare, more)
	})
	return err
}

// checkDefaults builds the service of a workload without arguments.
func checkDefaults(w workload.Workload, declare flagstate.Flags, more func(*pflag.FlagSet)) error {
	flags := NewFlagSet(w.Name)
	build, err := declared(w.Name, declare, flags)
	if err != nil {
		return err
	}
	if build == nil {
		return fmt.Errorf("service %s: Flags returned nil: it must return the function that builds the service", w.Name)
	}

	DeclareNode(flags)
	more(flags)
	made, err := watched(w.Name, build)()
	switch {
	case err != nil:
		return fmt.Errorf("service %s does not accept its own defaults: %w", w.Name, err)
	case made == nil:
		return fmt.Errorf("service %s: the function returned by Flags returned a nil service", w.Name)
	}
	return nil
}

// declared calls the Flags function of a service. If that panics, as pflag does when a flag is declared twice, declared
// returns an error.
func declared(name string, declare flagstate.Flags, flags *pflag.FlagSet) (build service.Build, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("service %s cannot declare its flags: %v", name, value)
		}
	}()
	return declare(flags), nil
}

// CheckDashes rejects flags that begin with a typographic dash, which web pages often substitute for hyphens. Arguments
// after "--" belong to the nodes and are not checked.
func CheckDashes(args []string) error {
	for _, arg := range args {
		if arg == "--" {
			return nil
		}

		dashes := arg[:len(arg)-len(strings.TrimLeft(arg, "-\u2010\u2011\u2012\u2013\u2014\u2212"))]
		if dashes != strings.Repeat("-", len(dashes)) {
			return fmt.Errorf("%s begins with a typographic dash, perhaps copied from a web page: write --%s",
				arg, arg[len(dashes):])
		}
	}
	return nil
}

// CheckProcesses rejects options that only the simulator supports.
func CheckProcesses(o *testbench.Options) error {
	switch {
	case o.ServiceTime != 0:
		return errors.New("--service-time works only in eddy sim: it cannot change how long real handlers take")
	case len(o.Actions) > 0:
		return errors.New("--actions works only in eddy sim: the timing of real processes is not reproducible")
	case o.Preempt != 0 || o.IndependentStreams || len(o.Branches) > 0:
		return errors.New("--preempt, --apart and --branch work only in eddy sim: " +
			"the test bench cannot control the order of messages between processes")
	case o.Stalls != "" && o.Stalls != stalls.Off:
		return errors.New("--stalls works only in eddy sim: the operating system decides when real actors run")
	case o.Ordered() || len(o.Order) > 0:
		return errors.New("--operations and --order work only in eddy sim: " +
			"the test bench cannot control the order of messages between processes")
	}
	return overrides.CheckLive(o.Overrides)
}
