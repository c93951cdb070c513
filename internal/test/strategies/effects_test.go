package strategies

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"eddy/cli/builtin"
	"eddy/cli/service"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/flagset"
	"eddy/internal/services/txn"
	"eddy/internal/services/txn/serial"
	"eddy/internal/services/uniqueids"
	"eddy/internal/test/testscale"
	"eddy/workload/report"
)

// probe says how to show that a flag has an effect.
type probe struct {
	values string   // two or more values, of which a strategy gets the first two that it accepts; = is the empty value
	with   []string // other flags of the node, of which the test uses the first set that the strategy accepts
	run    string   // flags of a run to try before the [scenarios]
}

// probes has an entry for each flag of a service.
var probes = map[string]probe{
	"ack":             {values: "each cumulative"},
	"ack-delay":       {values: "10ms 900ms", with: []string{"--ack cumulative", ""}},
	"acks":            {values: "1 all"},
	"batch":           {values: "1ms 50ms"},
	"batch-bytes":     {values: "1 65536", run: "--actions 1s_kill_n1;_2s_restart_n1"},
	"cache-chunks":    {values: "16 4096", with: []string{"--chunk-bytes 16"}, run: "--rate 200 --key-count 100 --concurrency 4n"},
	"chunk-bytes":     {values: "16 4096"},
	"client-timeout":  {values: "300ms 5s"},
	"data":            {values: "= x", with: []string{"--write behind", ""}},
	"disk-latency":    {values: "1ms 50ms", with: []string{"--write behind --data x", "--data x", ""}},
	"election":        {values: "10 40"},
	"heartbeat":       {values: "1 10"},
	"hub-interval":    {values: "10ms 900ms", with: []string{"--topology clusters:2"}, run: "--node-count 6"},
	"interval":        {values: "50ms 700ms", with: []string{"--write behind", ""}},
	"latency":         {values: "5ms 50ms"},
	"latency-target":  {values: "200ms 2s"},
	"leaf-interval":   {values: "50ms 700ms"},
	"mailbox":         {values: "1 256", run: overload},
	"max-age":         {values: "0s 2s"},
	"members":         {values: "n0 n0,n1,n2"},
	"overflow":        {values: "drop-oldest grow", with: []string{"--mailbox 1 --data x", "--mailbox 1"}, run: overload},
	"patience":        {values: "20ms 2s", with: []string{"--read owners", ""}},
	"pause":           {values: "1ms 500ms"},
	"poll-bytes":      {values: "1 65536"},
	"poll-count":      {values: "1 10000"},
	"queue-max":       {values: "1 65536"},
	"read":            {values: "store owners index log"},
	"recover":         {values: "false true", with: []string{"--data x"}, run: "--actions 1s_replace_n0,n1"},
	"refresh":         {values: "1ms 2s"},
	"retention":       {values: "1 10000", run: "--rate 300 --key-count 1 --max-writes-per-key 10000"},
	"retry":           {values: "300ms 3s", with: []string{"--ack-delay 100ms", ""}},
	"retry-max":       {values: "300ms 9s", with: []string{"--retry 300ms --ack-delay 100ms", "--retry 300ms"}},
	"silence":         {values: "5 100", run: "--rate 1"},
	"snapshot-behind": {values: "1 10000", with: []string{"--snapshot-every 5"}},
	"snapshot-every":  {values: "5 10000", with: []string{"--snapshot-behind 1"}},
	"topology":        {values: "star line mesh clusters:2", run: "--node-count 5"},
	"waiting-max":     {values: "1 4096", run: "--concurrency 8n --rate 500 --actions 0s_cut_n1_n0,n2"},
	"window":          {values: "5ms 300ms"},
	"write":           {values: "through behind"},
}

// oneValue lists the flags of which a strategy accepts only the value that it has anyway. All others are errors.
var oneValue = []string{
	"broadcast origin topology", "broadcast paced ack",
	"kafka owner acks", "kafka cas acks", "kafka fallback acks", "kafka local acks", "kafka raft acks",
}

// scenarios are the flags of the runs in which the test looks for an effect. An underscore stands for a space.
var scenarios = []string{
	"",
	"--actions 0.5s_cut_n1_n0,n2;_2.5s_heal",
	"--actions 0.5s_cut_n0_n1,n2;_2.5s_heal --p-loss 0.2",
	"--service-time 5ms --concurrency 8n --rate 300 --time-limit 1",
}

// overload fills the mailboxes for so long that a node rejects requests.
const overload = "--service-time 100ms --concurrency 60n --rate 200 --time-limit 6"

const everyRun = "--seed 1 --node-count 3 --time-limit 3 --recovery 3s --rate 40 --latency 10 --concurrency 2n --no-actor-checks"

// strategiesOf returns the values of a service's --strategy, or one empty name if it has no such flag.
func strategiesOf(s service.Service) (names []string) {
	for _, r := range All() {
		if r.Workload == s.Workload.Name {
			names = append(names, r.Name)
		}
	}
	switch s.Workload.Name {
	case "txn-rw-register":
		return new(txn.Config).Settings()[0].Choices
	case "txn-list-append":
		return new(serial.Config).Settings()[0].Choices
	case "unique-ids":
		return new(uniqueids.Config).Settings()[0].Choices
	case "lin-kv", "lock":
		return []string{""}
	}
	return names // The services g-set and pn-counter have the flags of broadcast and g-counter.
}

// Each flag of each strategy is rejected, or has a warning and no effect, or has an effect and no warning.
func TestEveryFlagActsOrWarns(t *testing.T) {
	services := cmdline.Services(builtin.Services())
	for _, s := range services {
		for _, strategy := range strategiesOf(s) {
			flags := flagset.New("")
			s.Flags(flags)
			flags.VisitAll(func(f *pflag.Flag) {
				if f.Name == "strategy" || f.Name == "bug" {
					return
				}
				t.Run(s.Workload.Name+"/"+strategy+"/"+f.Name, func(t *testing.T) {
					t.Parallel()
					checkFlag(t, services, s.Workload.Name, strategy, f.Name, f.Usage)
				})
			})
		}
	}
}

func checkFlag(t *testing.T, services cmdline.Services, workload, strategy, flag, help string) {
	p, known := probes[flag]
	if !known {
		t.Fatal("the flag needs an entry in probes")
	}
	pair, warned := accepted(services, workload, strategy, flag, p)
	if isOff := strings.HasPrefix(p.values, "= ") || strings.HasPrefix(p.values, "false "); len(pair) == 0 || isOff && len(pair) == 1 {
		if regexp.MustCompile(`\(([^()]* )?` + strategy + `,? [^()]*only\)`).MatchString(help) {
			t.Errorf("the strategy rejects the flag, although its help is %q", help)
		}
		return // The strategy rejects the flag.
	}
	if isListed := slices.Contains(oneValue, workload+" "+strategy+" "+flag); isListed || len(pair) == 1 {
		if !isListed || len(pair) != 1 {
			t.Errorf("of %q, the strategy accepts %q: correct probes or oneValue", p.values, pair)
		}
		return
	}
	if testscale.CheckOnly(t); !slices.ContainsFunc(All(), func(r Row) bool { return r.Workload == workload && r.Name == strategy && !r.IsRaft() }) {
		testscale.DeepOnly(t) // The runs of Raft and of transactions are slow.
	}
	tried := slices.Compact(append([]string{p.run}, scenarios...))
	if warned { // To confirm a warning, all scenarios would have to run.
		tried = tried[:testscale.Size(1, 1, 1, uint64(len(tried)))]
	}
	acts := slices.ContainsFunc(tried, func(scenario string) bool {
		return digest(t, services, workload, scenario, pair[0]) != digest(t, services, workload, scenario, pair[1])
	})
	if acts == warned {
		t.Errorf("%q and %q: different runs: %v, a warning: %v", pair[0], pair[1], acts, warned)
	}
}

// accepted returns the arguments of the nodes for the first two values that a strategy accepts, and reports whether the
// second one gets a warning.
func accepted(services cmdline.Services, workload, strategy, flag string, p probe) (pair [][]string, warned bool) {
	for _, with := range append(slices.Clone(p.with), "") {
		pair = nil
		for value := range strings.FieldsSeq(p.values) {
			args := append(strings.Fields(with), "--"+flag+"="+strings.TrimPrefix(value, "="))
			if strategy != "" {
				args = append(args, "--strategy", strategy)
			}
			if nodes, err := services.Parse(workload, args); err == nil {
				if pair = append(pair, args); len(pair) == 2 {
					return pair, slices.ContainsFunc(nodes.Warnings, func(text string) bool { return strings.HasPrefix(text, "--"+flag+" has no effect") })
				}
			}
		}
	}
	return pair, false
}

// digest returns a checksum of the messages of a run, and of their times.
func digest(t *testing.T, services cmdline.Services, workload, scenario string, nodeArgs []string) uint64 {
	args := strings.Fields(workload + " " + everyRun + " " + scenario)
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], "_", " ")
	}
	o, _, err := cmdline.Parse(services.Workloads(), args)
	if err != nil {
		t.Fatal(err)
	}
	if workload == "lin-kv" {
		o.Concurrency = "8n"
	}
	if workload == "kafka" && slices.Contains(nodeArgs, "local") {
		o.NodeCount, o.Actions = 1, nil
	}
	s, err := services.Simulation("eddy", o, nodeArgs, report.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	out := s.Run()
	if out.Err != nil || out.Run.Digest == 0 {
		t.Fatalf("%s -- %s has not finished: %v", args, nodeArgs, out.Err)
	}
	return out.Run.Digest
}
