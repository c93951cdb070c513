package service

import (
	"reflect"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"eddy/internal/base/setting"
)

// DeclareFlag declares a flag for a setting. The flag's default is the current value of the setting's field.
func DeclareFlag(flags *pflag.FlagSet, s setting.Setting) {
	switch field := s.Field.(type) {
	case *int:
		flags.IntVar(field, s.Name, *field, s.Usage())
	case *uint64:
		flags.Uint64Var(field, s.Name, *field, s.Usage())
	case *float64:
		flags.Float64Var(field, s.Name, *field, s.Usage())
	case *bool:
		flags.BoolVar(field, s.Name, *field, s.Usage())
	case *time.Duration:
		flags.DurationVar(field, s.Name, *field, s.Usage())
	case *[]string:
		flags.StringSliceVar(field, s.Name, *field, s.Usage())
		flag := flags.Lookup(s.Name)
		flag.Value = names{flag.Value.(listValue)}
	default:
		// The field may be of any string type.
		text := reflect.ValueOf(field).Convert(reflect.TypeFor[*string]()).Interface().(*string)
		flags.StringVar(text, s.Name, *text, s.Usage())
	}
}

type listValue interface {
	pflag.Value
	pflag.SliceValue
}

// names is a list flag that accepts spaces around its commas, and a trailing comma.
type names struct{ listValue }

func (n names) Set(text string) error {
	var all []string
	for name := range strings.SplitSeq(text, ",") {
		name = strings.TrimSpace(name)
		if name != "" {
			all = append(all, name)
		}
	}
	return n.listValue.Set(strings.Join(all, ","))
}
