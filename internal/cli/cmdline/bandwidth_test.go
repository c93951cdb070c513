package cmdline

import "testing"

func TestBandwidthHasUnits(t *testing.T) {
	for text, want := range map[string]string{
		"4MB": "4MB", "4 MB/s": "4MB", "0.5MB": "500kB", "4000000": "4MB", "64KiB": "64KiB", "123": "123B", "0": "0",
		"4Mb": "", "4Mbit": "", "-1": "", "0.1": "", "NaN": "", "1e30": "", "MB": "", "": "",
	} {
		value := bandwidth(new(int64))
		if err := value.Set(text); (err != nil) != (want == "") || err == nil && value.String() != want {
			t.Errorf("%q gives %s and the error %v, want %q", text, value, err, want)
		}
	}
}
