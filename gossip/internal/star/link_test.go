package star

import "time"

var testConfig = Config{
	Window: 400 * time.Millisecond, AckDelay: 1600 * time.Millisecond, Retry: 2100 * time.Millisecond, BatchBytes: 64 << 10,
}
