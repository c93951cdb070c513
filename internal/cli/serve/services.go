package serve

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/pflag"

	"eddy/cli/service"
	"eddy/internal/base/prose"
	"eddy/internal/cli/flagset"
	"eddy/internal/cli/flagstate"
	"eddy/workload"
)

// This file finds and checks the services of a program.

// Names returns the names of the runnable services, omitting workloads that have no service.
func Names(all []service.Service) (names []string) {
	for _, s := range all {
		if s.Flags != nil {
			names = append(names, s.Workload.Name)
		}
	}
	return names
}

// Named returns the service for a workload.
func Named(all []service.Service, name string) (service.Service, error) {
	for _, s := range all {
		switch {
		case s.Workload.Name != name:
		case s.Flags == nil:
			return s, fmt.Errorf("eddy has no service for the workload %s", name)
		default:
			return s, nil
		}
	}
	return service.Service{}, fmt.Errorf("there is no service %q%s", name, prose.Suggest(name, Names(all)))
}

// Check returns an error that describes the invalid services of a program. If serves names a service, the program only
// runs a node of that service and must start quickly, so Check looks at no other service's flags. The function more
// declares any additional flags that all services share.
func Check(all []service.Service, serves string, more func(*pflag.FlagSet)) error {
	if len(all) == 0 {
		return errors.New("cli.Main needs at least one service")
	}
	flagstate.BeginCommand()

	checksAll := !slices.ContainsFunc(all, func(s service.Service) bool { return s.Workload.Name == serves })
	var valid []service.Service
	var wrong []error
	for _, s := range all {
		err := checkWorkload(s, valid)
		if err == nil && (checksAll || s.Workload.Name == serves) {
			err = checkFlags(s, more)
		}
		if err != nil {
			wrong = append(wrong, err)
			continue
		}
		valid = append(valid, s)
	}
	return errors.Join(wrong...)
}

// checkWorkload validates a service that is being added to a program that already has the others. The error is
// meant for the author of the service.
func checkWorkload(s service.Service, others []service.Service) error {
	w := s.Workload
	if err := w.Validate(); err != nil {
		return err
	}
	if slices.ContainsFunc(others, func(other service.Service) bool { return other.Workload.Name == w.Name }) {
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

// checkFlags validates the flags of a service. The function more declares any additional flags that all services share.
func checkFlags(s service.Service, more func(*pflag.FlagSet)) error {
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
	flags := flagset.New(w.Name)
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
