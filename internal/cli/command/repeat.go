package command

import (
	"fmt"
	"io"
)

// Repeated calls run up to the given number of times, and stops at the first failure.
func Repeated(to io.Writer, times int, run func(i int) error) error {
	for i := range times {
		if times > 1 {
			fmt.Fprintf(to, "Run %d of %d.\n", i+1, times)
		}
		if err := run(i); err != nil {
			return err
		}
	}
	return nil
}
