package damage

import "testing"

func decode(broken any) (err error) {
	defer Return(&err)
	if broken != nil {
		panic(broken)
	}
	return nil
}

func TestDamageIsReturnedAndOtherPanicsGoOn(t *testing.T) {
	if err := decode(nil); err != nil {
		t.Error(err)
	}
	if err := decode(Errorf("it ends after %d bytes", 3)); err == nil || err.Error() != "it ends after 3 bytes" {
		t.Errorf(`got the error %v, want "it ends after 3 bytes"`, err)
	}
	defer func() {
		if value := recover(); value != "a mistake" {
			t.Errorf(`recovered %v, want "a mistake"`, value)
		}
	}()
	_ = decode("a mistake")
}
