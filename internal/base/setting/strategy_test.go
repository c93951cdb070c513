package setting

import "testing"

func TestTableRestrictsAndDescribesSettings(t *testing.T) {
	type row struct {
		Strategy
		size int
	}
	table := Table[row]{{Strategy{Name: "a", Flags: "size"}, 1}, {Strategy{Name: "b", Flags: "size"}, 1}, {Strategy{Name: "c"}, 0}}
	name, size, common := "", 5, 1
	all := List{table.Setting(&name, "a"), {Name: "size", Help: "a size", Field: &size}, {Name: "common", Field: &common}}
	if err := all.Complete(func() error { return nil }); err != nil {
		t.Errorf("the default strategy: %v", err)
	}
	name = "c"
	const want = "size 5 cannot be used with strategy c: it applies only to a and b"
	if err := all.Complete(func() error { return nil }); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
	if got := all.Annotated(all[1]).Help; got != "a size (a and b only)" {
		t.Errorf("the help is %q", got)
	}
	if got := table.Describe(func(r row) any { return r.size }); got != "1 for a and b" {
		t.Errorf("the column is %q", got)
	}
}
