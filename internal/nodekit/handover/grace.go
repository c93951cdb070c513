package handover

import "time"

// Grace is how long a service stays busy for the remaining peers, although its data is known to be on another node.
// That node may be about to stop too. A peer that is down costs no more than this.
const Grace = 300 * time.Millisecond
