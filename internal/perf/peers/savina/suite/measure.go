package suite

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/pprof"
	"syscall"
	"time"
)

// timeout is how long a program may run. One that has lost a message would run for ever.
const timeout = time.Minute

// Times is the cost of one run, from the first spawn to the result.
type Times struct{ Wall, CPU time.Duration }

// Measure runs a program, and checks the result that it returns.
func (b Benchmark) Measure(program func() int) (Times, error) {
	result := make(chan int, 1)
	began := time.Now()
	used := cpuTime()
	go func() { result <- program() }()

	select {
	case got := <-result:
		if got != b.Want {
			return Times{}, fmt.Errorf("%s: the result is %d, want %d", b.Name, got, b.Want)
		}
		return Times{Wall: time.Since(began), CPU: cpuTime() - used}, nil
	case <-time.After(timeout):
		return Times{}, fmt.Errorf("%s: no result after %v", b.Name, timeout)
	}
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // It fails only for invalid arguments.
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// Main measures the benchmark that the command line names, and prints its [Times] as JSON. prepare creates an actor
// system, which is not measured, and returns the named program.
func Main(prepare func(name string) (program func() int)) {
	log.SetFlags(0)
	profile := flag.String("cpuprofile", "", "write a CPU profile to `file`")
	flag.Parse()
	if flag.NArg() != 1 {
		log.Fatalf("usage: %s [-cpuprofile FILE] BENCHMARK", os.Args[0])
	}

	b, err := Named(flag.Arg(0))
	if err != nil {
		log.Fatal(err)
	}
	err = b.report(prepare(b.Name), *profile)
	if err != nil {
		log.Fatal(err)
	}
}

func (b Benchmark) report(program func() int, profile string) error {
	if profile != "" {
		file, err := os.Create(profile)
		if err != nil {
			return err
		}
		defer file.Close()
		err = pprof.StartCPUProfile(file)
		if err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
	}

	times, err := b.Measure(program)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(times)
}
