package lazy

import "testing"

func TestValueIsBuiltOnceWhenNeeded(t *testing.T) {
	built := 0
	value := Of(func() int { built++; return 7 })
	if built != 0 {
		t.Error("built before it was needed")
	}
	if a, b := value(), value(); a != 7 || b != 7 || built != 1 {
		t.Errorf("got %d and %d, built %d times", a, b, built)
	}
}
