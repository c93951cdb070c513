package journal

import (
	"sync"
	"testing"
)

// usedVolume records which users had finished when it was closed.
type usedVolume struct {
	volume
	finished [3]bool
	closes   [][3]bool
}

func (v *usedVolume) Close() error {
	v.closes = append(v.closes, v.finished)
	return nil
}

// The race detector reports this test unless the work of every user happens before the call of Close.
func TestLastUserClosesTheDiskAfterTheWorkOfAll(t *testing.T) {
	v := new(usedVolume)
	u := newUsers(v, len(v.finished))

	var wg sync.WaitGroup
	for i := range v.finished {
		wg.Go(func() {
			v.finished[i] = true
			if err := u.leave(); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()

	if len(v.closes) != 1 || v.closes[0] != [3]bool{true, true, true} {
		t.Errorf("at each Close, these users had finished: %v; want one Close, after all", v.closes)
	}
}
