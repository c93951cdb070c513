package protocol

import "eddy/internal/base/setting"

// Settings describes the settings that determine which entries a poll returns.
func Settings(pollCount, pollBytes, retention *int) setting.List {
	return setting.List{
		{Name: "poll-count", Field: pollCount, Default: 10_000, Common: true,
			Help: "maximum number of entries in a poll reply"},
		{Name: "poll-bytes", Field: pollBytes, Default: defaultPollBytes, Common: true,
			Help: "maximum number of bytes in a poll reply"},
		{Name: "retention", Field: retention, Default: setting.Words("all"), Common: true,
			Help: "number of committed entries to keep per log; older ones are deleted"},
	}
}
