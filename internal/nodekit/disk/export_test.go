//go:build check

package disk

import (
	"bytes"
	"fmt"
)

// Do performs a command of testdata/script on the disk, and ignores errors as that program does.
func (o *Opened) Do(command string) {
	var what, name, other string
	var at, n int64
	_, _ = fmt.Sscan(command, &what, &name, &other)
	_, _ = fmt.Sscan(command, &what, &name, &at, &n)
	f, _ := o.dir.open(name)
	switch {
	case what == "create":
		_, _ = o.dir.create(name)
	case what == "rename":
		_ = o.dir.rename(name, other)
	case what == "link":
		_ = o.dir.link(name, other)
	case what == "remove":
		_ = o.dir.remove(name)
	case what == "old":
		_, _ = f.WriteAt(bytes.Repeat([]byte("o"), int(n)), at)
	case what == "write":
		_, _ = f.WriteAt(bytes.Repeat([]byte("n"), int(n)), at)
	case what == "truncate":
		_ = f.Truncate(at)
	case command == "sync .":
		_ = o.dir.sync()
	case what == "sync":
		_ = f.Sync()
	default:
		panic("unknown command " + command)
	}
}
