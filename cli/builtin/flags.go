package builtin

import (
	"errors"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/cli/service"
	"eddy/internal/base/setting"
	"eddy/internal/cli/nodeflags"
)

// configuration is the interface of a service's configuration. An implementation may also have a method Unused() error,
// which returns one joined error for all the settings that have no effect.
type configuration interface {
	Settings() setting.List
	Check() error
}

// flagsOf returns the Flags function of a service with a configuration of type C. The flag --bug sets the fields that
// bugged returns.
func flagsOf[C any, P interface {
	*C
	configuration
}](build func(C) node.Service, bugs []service.Bug, bugged func(P) []*string) func(*pflag.FlagSet) service.Build {
	return func(flags *pflag.FlagSet) service.Build {
		c := P(new(C))
		check := configFlags(flags, c)
		bugFlag(flags, bugs, bugged(c)...)
		return func() (node.Service, error) { return build(*c), check() }
	}
}

// configFlags declares the settings of a configuration as flags. The returned function validates the configuration
// after the flags are parsed, and returns a [service.Warning] if any of them has no effect.
func configFlags(flags *pflag.FlagSet, c configuration) (check func() error) {
	all := c.Settings()
	for _, s := range all {
		service.DeclareFlag(flags, all.Annotated(s))
		nodeflags.Mark(flags.Lookup(s.Name))
	}

	return func() error {
		if err := checkSettings(flags, c, all); err != nil {
			return err
		}
		if err := unusedSettings(flags, c, all); err != nil {
			return service.Warning{Unused: err}
		}
		return nil
	}
}

// checkSettings validates a configuration whose settings have been parsed from flags.
func checkSettings(flags *pflag.FlagSet, c configuration, all setting.List) error {
	wrong := []error{c.Check()}
	for _, s := range all {
		if s.Default != nil && flags.Changed(s.Name) && s.IsZero() { // c.Check treats zero as the default
			wrong = append(wrong, s.Check())
		}
	}
	return errors.Join(wrong...)
}

// unusedSettings returns one joined error for all the settings that were given but have no effect.
func unusedSettings(flags *pflag.FlagSet, c configuration, all setting.List) error {
	unused := all.Unused()
	if c, ok := c.(interface{ Unused() error }); ok {
		unused = append(unused, c.Unused())
	}

	if data, _ := flags.GetString("data"); data == "" && flags.Changed("disk-latency") {
		unused = append(unused, setting.Errorf("{disk-latency} has no effect without {data}"))
	}
	return errors.Join(unused...)
}
