package points

import (
	"time"

	"eddy/internal/findings/goroutines"
)

// Frequency specifies how often and for how long goroutines pause.
type Frequency struct {
	Gap   uint32        // mean total weight of the pause points between two pauses
	Low   uint32        // one in this many new goroutines has low priority; WebAssembly ignores this
	Short time.Duration // maximum for half of the pauses; doubled for a quarter of them, and so on
	Long  time.Duration // maximum for any pause
}

// Frequencies holds the frequency of each named value of --pauses that draws pauses.
var Frequencies = map[string]Frequency{
	goroutines.PausesRarely:     {Gap: 2000, Short: 2 * time.Millisecond, Long: 64 * time.Millisecond},
	goroutines.PausesOften:      {Gap: 128, Short: 2 * time.Millisecond, Long: 64 * time.Millisecond},
	goroutines.PausesByPriority: {Gap: 5000, Low: 4, Short: 2 * time.Millisecond, Long: 100 * time.Millisecond},
}

// LookTime is the virtual time that reading the clock takes when pauses are enabled.
const LookTime = 50 * time.Nanosecond
