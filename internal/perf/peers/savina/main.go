// Savina compares actor libraries on twelve standard benchmarks. Run it in internal/perf/peers, on a Unix system:
//
//	go run ./savina [-runs N] [-only NAME,...] [-profile DIR] [LIBRARY...]
//
// A library is a program that calls [suite.Main], given as its directory or as an executable. The default is
// savina/eddy and savina/protoactor. The first library is compared with the best of the others, so an executable from
// an earlier commit shows the effect of a change.
//
// Each measurement has its own process, because a later one would reuse the goroutines and memory of an earlier one.
// The libraries take turns, so that changes in the machine's speed affect all of them.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"eddy/internal/perf/peers/savina/suite"
)

var (
	runs    = flag.Int("runs", 7, "the `number` of runs of each benchmark with each library")
	only    = flag.String("only", "", "run only these `benchmarks`, separated by commas")
	profile = flag.String("profile", "", "write a CPU profile of each run to this `directory`")
)

// library is an implementation of the benchmarks, with its measurements.
type library struct {
	name       string
	executable string
	times      map[string][]suite.Times // by benchmark
}

func main() {
	log.SetFlags(0)
	flag.Parse()

	paths := flag.Args()
	if len(paths) == 0 {
		paths = []string{"savina/eddy", "savina/protoactor"}
	}
	err := compare(paths)
	if err != nil {
		log.Fatal(err)
	}
}

func compare(paths []string) error {
	if *runs < 1 {
		return fmt.Errorf("-runs %d: must be at least 1", *runs)
	}
	benchmarks, err := selected()
	if err != nil {
		return err
	}

	dir, err := os.MkdirTemp("", "savina")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	var libraries []library
	for i, path := range paths {
		executable, err := build(path, filepath.Join(dir, strconv.Itoa(i)))
		if err != nil {
			return err
		}
		libraries = append(libraries, library{filepath.Base(path), executable, map[string][]suite.Times{}})
	}

	for round := range *runs {
		for _, b := range benchmarks {
			for turn := range libraries {
				l := libraries[(round+turn)%len(libraries)]
				times, err := l.measure(b, round)
				if err != nil {
					return fmt.Errorf("%s with %s: %w", b.Name, l.name, err)
				}
				l.times[b.Name] = append(l.times[b.Name], times)
			}
		}
	}

	fmt.Println(table("wall time, ms", benchmarks, libraries, func(t suite.Times) time.Duration { return t.Wall }))
	fmt.Print(table("CPU time, ms", benchmarks, libraries, func(t suite.Times) time.Duration { return t.CPU }))
	return nil
}

// selected returns the benchmarks that -only selects.
func selected() (benchmarks []suite.Benchmark, err error) {
	if *only == "" {
		return suite.All, nil
	}

	for name := range strings.SplitSeq(*only, ",") {
		b, err := suite.Named(name)
		if err != nil {
			return nil, err
		}
		benchmarks = append(benchmarks, b)
	}
	return benchmarks, nil
}

// build returns the executable of a library. If path is a directory, it builds that program as output.
func build(path, output string) (executable string, err error) {
	info, err := os.Stat(path)
	if err != nil {
		const remedy = "run this in internal/perf/peers, or name the directory or executable of each library"
		return "", fmt.Errorf("%w; %s", err, remedy)
	}
	if !info.IsDir() {
		return filepath.Abs(path)
	}

	out, err := exec.Command("go", "build", "-C", path, "-o", output).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", path, err, out)
	}
	return output, nil
}

// measure runs one benchmark in a new process.
func (l library) measure(b suite.Benchmark, round int) (times suite.Times, err error) {
	var args []string
	if *profile != "" {
		err := os.MkdirAll(*profile, 0o755)
		if err != nil {
			return times, err
		}
		args = []string{"-cpuprofile", filepath.Join(*profile, fmt.Sprintf("%s-%s-%d.pprof", l.name, b.Name, round))}
	}

	command := exec.Command(l.executable, append(args, b.Name)...)
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		return times, err
	}
	err = json.Unmarshal(out, &times)
	return times, err
}
