// Package early creates a logger when it is imported.
package early

import (
	"log"
	"os"
)

var Log = log.New(os.Stdout, "", 0)
