package trace

import (
	"bytes"
	"errors"

	"eddy/internal/loggap"
)

// Incomplete returns the paths of the logs that say that some of their lines were dropped.
func (r *Run) Incomplete() (logs []string, err error) {
	marker := []byte(`"event":"` + loggap.Event + `"`)
	for _, path := range r.Logs {
		err := r.eachLine(path, func(line []byte, _ bool) error {
			// The marker is near the start of its line. Later text may be the body of a message.
			if line = unwrap(line); bytes.Contains(line[:min(len(line), 96)], marker) {
				return errStop
			}
			return nil
		})
		if errors.Is(err, errStop) {
			logs = append(logs, path)
		} else if err != nil {
			return nil, err
		}
	}
	return logs, nil
}
