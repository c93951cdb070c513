package workload_test

import (
	"fmt"
	"math/rand/v2"

	"eddy/workload"
	"eddy/workload/checker"
	"eddy/workload/history"
)

// This workload always performs the same operation.
func ExampleAlways() {
	w := workload.Workload{
		Name:         "ticket",
		Checker:      checker.Checker{Fs: []string{"take"}, Check: unchecked},
		NewGenerator: workload.Always(workload.Repeating{F: "take"}),
		Calls: []workload.Call{
			{F: "take", Reply: workload.Schema{Type: "take_ok", Field: "number", Kind: workload.Integer}},
		},
	}
	fmt.Println(w.Validate())
	// Output: <nil>
}

func unchecked(history.History, history.Pairing, checker.Options) (checker.WorkloadResults, []checker.Witness, error) {
	return nil, nil, nil
}

// keys generates operations whose value is a key.
type keys struct{}

func (keys) Next(rng *rand.Rand) workload.Invocation {
	return workload.Invocation{F: "acquire", Value: fmt.Appendf(nil, `"k%d"`, rng.IntN(3))}
}

// This call has a field in its request, and a field of a custom kind in its reply.
func ExampleCall() {
	boolean := &workload.Kind{Form: "true or false", Not: "true or false", Admits: func(value []byte) bool {
		return string(value) == "true" || string(value) == "false"
	}}
	w := workload.Workload{Calls: []workload.Call{
		{F: "acquire", Argument: "key", Reply: workload.Schema{Type: "acquire_ok", Field: "granted", Kind: boolean}},
	}}
	inv := keys{}.Next(rand.New(rand.NewPCG(1, 1)))
	fmt.Println(string(w.Request(inv, 1)))
	fmt.Println(string(w.Complete(inv, workload.ParseReply([]byte(`{"type":"acquire_ok","in_reply_to":1,"granted":true}`))).Value))
	// Output:
	// {"type":"acquire","key":"k2","msg_id":1}
	// true
}

// This generator mixes reads with adds of 0, 1, 2 and so on.
func ExampleMix() {
	rng := rand.New(rand.NewPCG(1, 2))
	g := workload.Mix(rng, &workload.Counting{F: "add"}, workload.Repeating{F: "read"})
	adds := 0
	for range 100 {
		if inv := g.Next(rng); inv.F == "add" {
			adds++
		}
	}
	fmt.Println(adds > 0, adds < 100)
	// Output: true true
}

// In this workload, every worker performs one read after the recovery period.
func ExampleOnce() {
	w := workload.Workload{Final: workload.Once(workload.Invocation{F: "read", Final: true})}
	fmt.Println(w.Final != nil)
	// Output: true
}

// A custom client turns an operation into requests, and interprets the replies.
func ExampleAsk() {
	step := workload.Ask([]byte(`{"type":"take"`))
	fmt.Printf("%s\n", step.Request(7))
	// Output: {"type":"take","msg_id":7}
}

func ExampleParseReply() {
	r := workload.ParseReply([]byte(`{"type":"take_ok","in_reply_to":1,"number":7}`))
	number, err := workload.Schema{Type: "take_ok", Field: "number", Kind: workload.Integer}.Take(r)
	fmt.Printf("%s %v\n", number, err)
	// Output: 7 <nil>
}

func ExampleParseError() {
	r := workload.ParseReply([]byte(`{"type":"error","in_reply_to":1,"code":11,"text":"try later"}`))
	e := workload.ParseError(r)
	fmt.Printf("%s %s %v\n", e.Code, e.Name(), e.Definite())
	// Output: 11 temporarily-unavailable true
}
