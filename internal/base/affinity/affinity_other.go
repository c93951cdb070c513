//go:build !linux

package affinity

type mask struct{}

func only(int) mask             { return mask{} }
func allowedCPUs() (mask, bool) { return mask{}, false }
func restrict(int, mask)        {}
func currentCPU() int           { return 0 }
