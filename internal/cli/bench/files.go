package bench

import (
	"slices"

	"eddy/internal/bench/ranking"
	"eddy/internal/cli/nodeflags"
	"eddy/internal/cli/outfile"
)

// outputs lists the flags that name output files.
var outputs = []string{"json", "csv", "html", "svg", "markdown", "benchstat"}

// seedsFile returns the file for the seeds that accompanies the file of --csv, or "" if there is none.
func seedsFile(csv string) string {
	if !outfile.IsStored(csv) {
		return ""
	}
	return ranking.SeedsFile(csv)
}

// csvFiles returns the files that --csv writes.
func csvFiles(csv string) []string {
	if seeds := seedsFile(csv); seeds != "" {
		return []string{csv, seeds}
	}
	return []string{csv}
}

// sweepFiles returns the files from which the sweeps at the given paths are read. It skips empty paths.
func sweepFiles(paths ...string) (files []string) {
	for _, path := range paths {
		if path != "" {
			files = append(files, path, ranking.SeedsFile(path))
		}
	}
	return files
}

// readSweep reads a stored sweep, and replaces the flags of earlier releases in it by today's.
func (c *Command) readSweep(path string) (ranking.Sweep, error) {
	s, err := ranking.ReadFile(path)
	if err != nil {
		return ranking.Sweep{}, err
	}
	return c.program.Services.TranslateSweep(c.workloadOf(s.Command), s), nil
}

// workloadOf returns the workload that a stored command names, or that belongs to its challenge.
func (c *Command) workloadOf(args []string) string {
	if dash := slices.Index(args, "--"); dash >= 0 {
		args = args[:dash]
	}

	for _, v := range nodeflags.Values(args) {
		switch v.Name {
		case "workload":
			return v.Text
		case "challenge":
			if challenge, err := c.program.Challenge(v.Text); err == nil {
				return challenge.Workload
			}
		}
	}
	if len(args) == 0 {
		return ""
	}
	return args[0]
}
