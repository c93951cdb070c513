package bench

import (
	"eddy/internal/cli/outfile"
	"eddy/internal/sweeps/ranking"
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
