package cmdline

import (
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"eddy/internal/base/lazy"
	"eddy/internal/base/prose"
	"eddy/internal/base/textfile"
	"eddy/internal/cli/flagset"
	"eddy/testbench"
	"eddy/workload"
)

// MaelstromTest is a parsed `maelstrom test` command line.
type MaelstromTest struct {
	Options  testbench.Options
	Flags    *pflag.FlagSet
	Count    int // the value of --test-count
	Help     bool
	Warnings []string
}

// withoutJVM lists the flags that configure Jepsen's SSH connections, databases and logger. Eddy accepts and ignores
// them.
var withoutJVM = []struct {
	name string
	bool
}{
	{"username", false}, {"password", false}, {"ssh-private-key", false}, {"strict-host-key-checking", true},
	{"no-ssh", true}, {"leave-db-running", true}, {"logging-json", true},
}

// defaultMaelstromWorkload is the workload that Maelstrom runs if -w is not given.
const defaultMaelstromWorkload = "lin-kv"

// ParseMaelstromTest parses the arguments that follow `maelstrom test`. It accepts both Maelstrom's flags and the flags
// of eddy test.
func ParseMaelstromTest(all workload.Workloads, args []string) (*MaelstromTest, error) {
	t := &MaelstromTest{Options: testbench.Defaults(all), Flags: flagset.New("test")}
	o := &t.Options
	flags := t.Flags
	Declare(flags, o)
	if slices.Contains(all.Names(), defaultMaelstromWorkload) {
		o.Workload = defaultMaelstromWorkload
	}

	flags.StringVarP(&o.Workload, "workload", "w", o.Workload, "`workload` to run: "+strings.Join(all.Names(), ", "))
	flags.IntVar(&t.Count, "test-count", 1, "number of runs; stops at the first failure")
	flags.BoolVarP(&t.Help, "help", "h", false, "print this help")
	each := flags.StringArrayP("node", "n", nil, "`name` of a node; repeatable")
	file := flags.String("nodes-file", "", "`file` with one node name per line")
	declareWithoutJVM(flags)
	acceptMaelstromSyntax(flags)

	err := flags.Parse(args)
	// --help works even if other arguments are invalid.
	helpDespiteError := err != nil && slices.Contains(args, "--help")
	switch {
	case t.Help || errors.Is(err, pflag.ErrHelp) || helpDespiteError:
		t.Help = true
		return t, nil
	case err != nil:
		err = flagset.ExplainUnknown(err, flags)
		var unknown *pflag.NotExistError
		if errors.As(err, &unknown) && !strings.HasSuffix(err.Error(), "?") {
			err = fmt.Errorf("%w; put the node's flags after --", err)
		}
		return t, err
	case o.Bin == "":
		return t, errors.New("--bin is missing: specify the node's program, such as --bin ./node")
	case !slices.Contains(all.Names(), o.Workload):
		return t, fmt.Errorf("-w %s: there is no such workload%s", o.Workload, prose.Suggest(o.Workload, all.Names()))
	}

	o.Args = flags.Args()
	if err := t.nameNodes(*each, *file); err != nil {
		return t, err
	}
	FitConcurrency(flags, o)
	if err := t.check(); err != nil {
		return t, err
	}

	t.skipRecovery()
	t.Warnings = append(t.unusedWithoutJVM(), Unused(all, flags, o)...)
	if err := CheckDashes(args); err != nil {
		t.Warnings = append(t.Warnings, err.Error()+". As in Maelstrom, it is passed to the node.")
	}
	return t, nil
}

// declareWithoutJVM declares the flags in withoutJVM.
func declareWithoutJVM(flags *pflag.FlagSet) {
	for _, f := range withoutJVM {
		if f.bool {
			flags.Bool(f.name, false, "")
		} else {
			flags.String(f.name, "", "")
		}
	}
}

// acceptMaelstromSyntax makes the flags parse their values as Maelstrom does: the last occurrence of a list replaces
// the earlier ones, and numbers may be in Clojure's syntax.
func acceptMaelstromSyntax(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		if list, isList := f.Value.(pflag.SliceValue); isList && f.Name != "node" {
			f.Value = lastList{f.Value, list}
		}
	})

	numbers := []string{
		"rate", "time-limit", "nemesis-interval", "latency", "availability", "node-count", "key-count",
		"max-txn-length", "max-writes-per-key", "test-count",
	}
	for _, name := range numbers {
		f := flags.Lookup(name)
		f.Value = clojureNumber{f.Value}
	}
}

// check validates the parsed options for a run with real processes.
func (t *MaelstromTest) check() error {
	if err := CheckValues(t.Flags, &t.Options); err != nil {
		return err
	}
	if err := CheckProcesses(&t.Options); err != nil {
		return err
	}
	return t.Options.Validate()
}

// skipRecovery removes the final phase from the transaction workloads, because Maelstrom has no such phase and the
// messages sent during it would count towards the run. The phase is kept if --strict or --recovery is given.
func (t *MaelstromTest) skipRecovery() {
	o := &t.Options
	hasTransactions := o.Workload == "txn-list-append" || o.Workload == "txn-rw-register"
	if o.Strict || t.Flags.Changed("recovery") || !hasTransactions {
		return
	}

	o.Workloads = slices.Clone(o.Workloads)
	for i, w := range o.Workloads {
		if w.Name == o.Workload {
			o.Workloads[i].Final = nil
		}
	}
}

// nameNodes combines the flags that name nodes, in the same way as Jepsen. --node-count overrides all of them.
func (t *MaelstromTest) nameNodes(each []string, file string) error {
	o := &t.Options
	var listed []string
	if file != "" {
		text, err := textfile.ReadFile(file, textfile.ReportBytesMax)
		if err != nil {
			return fmt.Errorf("--nodes-file: %w", err)
		}
		listed = strings.Fields(string(text))
	}

	o.NodeNames = slices.Concat(listed, o.NodeNames, each)
	if t.Flags.Changed("node-count") {
		o.NodeNames = nil
		t.Flags.Lookup("nodes").Changed = false
	}
	return nil
}

// HideJVM removes the flags that only Jepsen needs from the help.
func (t *MaelstromTest) HideJVM() {
	for _, f := range withoutJVM {
		t.Flags.Lookup(f.name).Hidden = true
	}
}

// unusedWithoutJVM returns a warning that names the Jepsen-only flags that were set, or nil if there are none.
func (t *MaelstromTest) unusedWithoutJVM() []string {
	var given []string
	for _, f := range withoutJVM {
		if t.Flags.Changed(f.name) {
			given = append(given, "--"+f.name)
		}
	}

	if len(given) == 0 {
		return nil
	}
	return []string{strings.Join(given, ", ") + " has no effect: Eddy does not use SSH, a database or a JVM."}
}

// lastList is a list flag in which each occurrence replaces the previous one, as in Maelstrom.
type lastList struct {
	pflag.Value
	list pflag.SliceValue
}

func (l lastList) Set(text string) error {
	if err := l.list.Replace(nil); err != nil {
		return err
	}
	return l.Value.Set(text)
}

// clojureNumber is a flag value that also accepts numbers in Clojure's syntax, such as 1/2, 10N and 0.5M.
type clojureNumber struct{ pflag.Value }

var clojureForm = lazy.Regexp(`^([+-]?[0-9]+/[0-9]+|[+-]?[0-9.]+(?:[eE][+-]?[0-9]+)?)([NM]?)$`)

func (n clojureNumber) Set(text string) error {
	text = strings.TrimSpace(text)
	if parts := clojureForm().FindStringSubmatch(text); parts != nil {
		text = parts[1]
		if ratio, ok := new(big.Rat).SetString(text); ok && strings.Contains(text, "/") {
			value, _ := ratio.Float64()
			text = strconv.FormatFloat(value, 'g', -1, 64)
		}
	}
	return n.Value.Set(text)
}
