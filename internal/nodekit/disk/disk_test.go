package disk

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"eddy/actor/node"
	"eddy/internal/nodekit/crashmodel"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func content(t *testing.T, d node.Disk) string {
	t.Helper()
	all, err := d.Read()
	must(t, err)
	return string(all)
}

// kinds returns, for a real, a simulated and a bundled disk, a function that opens or reopens it.
func kinds(t *testing.T) map[string]func() node.Disk {
	dir, s, own := t.TempDir(), &Simulated{LikeWindows: true}, &ownDisk{}
	var f *File
	t.Cleanup(func() {
		if f != nil {
			must(t, f.Close())
		}
	})
	return map[string]func() node.Disk{
		"file": func() node.Disk {
			if f != nil {
				must(t, f.Close())
			}
			var err error
			f, err = Open(dir, "n1")
			must(t, err)
			return f
		},
		"simulated": func() node.Disk { return s.Open() },
		"own": func() node.Disk {
			b, err := Bundle(own)
			must(t, err)
			return b
		},
	}
}

func TestAppendTruncateAndReplacePersist(t *testing.T) {
	for name, open := range kinds(t) {
		t.Run(name, func(t *testing.T) {
			d := open()
			if got := content(t, d); got != "" {
				t.Errorf("a new disk has %q", got)
			}
			must(t, d.Append([]byte("one,")))
			must(t, d.Append([]byte("two,")))
			must(t, d.Sync())
			d = open()
			must(t, d.Append([]byte("three,")))
			if got := content(t, d); got != "one,two,three," {
				t.Errorf(`got %q, want "one,two,three,"`, got)
			}
			must(t, d.Truncate(4))
			must(t, d.Append([]byte("four,")))
			must(t, d.Sync())
			if got := content(t, open()); got != "one,four," {
				t.Errorf("after a cut %q", got)
			}
			d = open()
			must(t, d.Replace([]byte("all,")))
			must(t, d.Append([]byte("more")))
			must(t, d.Sync())
			if got := content(t, open()); got != "all,more" {
				t.Errorf("after a replacement %q", got)
			}
		})
	}
}

// On Windows, this test also compares the simulated disk with the real one.
func TestOpenFileCanBeTruncatedButNotRenamedOrRemovedOnWindows(t *testing.T) {
	dirs := map[string]directory{"simulated": (&Simulated{LikeWindows: true}).Open().dir}
	if runtime.GOOS == "windows" {
		dirs["real"] = realDirectory(t.TempDir())
	}
	for name, d := range dirs {
		f := &File{dir: d}
		must(t, f.Create("open", []byte("old")))
		must(t, f.Create("closed", nil))
		first, err := d.open("open")
		must(t, err)
		second, err := d.open("open")
		must(t, err)
		must(t, second.Truncate(0))
		must(t, second.Close())
		if errs := []error{d.rename("closed", "open"), d.rename("open", "new"), d.remove("open")}; slices.Contains(errs, nil) {
			t.Errorf("%s: replacing, renaming and removing an open file returned %v", name, errs)
		}
		must(t, first.Close())
		must(t, d.remove("open"))
	}
}

// ownDisk is a disk as a user might implement it.
type ownDisk struct {
	bytes    []byte
	replaced int
}

func (*ownDisk) Name() string             { return "own disk" }
func (d *ownDisk) Read() ([]byte, error)  { return bytes.Clone(d.bytes), nil }
func (d *ownDisk) Append(p []byte) error  { d.bytes = append(d.bytes, p...); return nil }
func (*ownDisk) Sync() error              { return nil }
func (d *ownDisk) Truncate(n int64) error { d.bytes = d.bytes[:n]; return nil }
func (d *ownDisk) Replace(p []byte) error {
	d.bytes = bytes.Clone(p)
	d.replaced++
	return nil
}

func TestBundleOpensAnEarlierFileAndAppendsToTheLast(t *testing.T) {
	own := &ownDisk{bytes: []byte("earlier")}
	for round, want := range []string{"", "one,", "one,one,"} {
		first, err := Bundle(own)
		must(t, err)
		if got := content(t, first); got != "earlier" {
			t.Fatalf("the first file has %q", got)
		}
		if round == 0 {
			must(t, first.Create(".1", nil))
			must(t, first.Create(".2", []byte("two")))
		}
		f, err := first.Beside(".1")
		must(t, err)
		if got := content(t, f); got != want {
			t.Fatalf("round %d: the second file has %q, want %q", round, got, want)
		}
		must(t, f.Append([]byte("one,")))
		must(t, f.Sync())
	}
	if own.replaced != 3 { // two files were created, and the first append made one of them the last
		t.Errorf("the disk was replaced %d times", own.replaced)
	}
	own.bytes = own.bytes[:20]
	if _, err := Bundle(own); err == nil || !strings.Contains(err.Error(), "restore the disk") {
		t.Errorf("a damaged disk: %v", err)
	}
}

func TestOpenDiskIsLocked(t *testing.T) {
	dir := t.TempDir()
	f, err := Open(dir, "n1")
	must(t, err)
	defer f.Close()
	if _, err := Open(dir, "n1"); err == nil || !strings.Contains(err.Error(), filepath.Join(dir, "n1.journal")+": another process has it open") {
		t.Errorf("opened twice: %v", err)
	}
	other, err := Open(dir, "n2")
	must(t, err)
	must(t, other.Close())
}

func TestMakeDirectorySyncsParentsOfNewDirectories(t *testing.T) {
	top := t.TempDir()
	var synced []string
	sync := func(dir string) error {
		synced = append(synced, dir)
		return syncDir(dir)
	}
	must(t, makeDirectory(filepath.Join(top, "a", "b"), sync))
	if want := []string{filepath.Join(top, "a"), top}; !slices.Equal(synced, want) {
		t.Errorf("synced %v, want %v", synced, want)
	}
	synced = nil
	must(t, makeDirectory(filepath.Join(top, "a", "b"), sync))
	if len(synced) > 0 {
		t.Errorf("synced %v, where nothing is new", synced)
	}
}

func TestOpenReportsPathThatIsNotADirectory(t *testing.T) {
	file := filepath.Join(t.TempDir(), "data")
	must(t, os.WriteFile(file, nil, 0o644))
	want := "the data directory " + file + " cannot be used: mkdir " + file + ": " + syscall.ENOTDIR.Error() + ". Use a writable directory"
	if _, err := Open(file, "n1"); err == nil || err.Error() != want {
		t.Errorf("%v, want %s", err, want)
	}
}

// A kill in the middle of Replace leaves the old file intact, and may leave a temporary file behind.
func TestReplaceOverwritesLeftoverTemporaryFile(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "n1.journal.new"), []byte("half of"), 0o644))
	f, err := Open(dir, "n1")
	must(t, err)
	defer f.Close()
	must(t, f.Replace([]byte("all")))
	must(t, f.Append([]byte("!")))
	if got := content(t, f); got != "all!" {
		t.Errorf(`got %q, want "all!"`, got)
	}
}

func TestKilledIncarnationCannotWrite(t *testing.T) {
	s := &Simulated{}
	d := s.Open()
	must(t, d.Append([]byte("kept")))
	must(t, d.Sync())
	s.Kill(rand.New(rand.NewPCG(1, 1)))
	must(t, d.Append([]byte("of a dead node")))
	must(t, d.Replace([]byte("of a dead node")))
	must(t, d.Truncate(0))
	if got := content(t, s.Open()); got != "kept" {
		t.Errorf(`got %q, want "kept"`, got)
	}
}

func TestLaterSyncDoesNotRecoverFailedSync(t *testing.T) {
	kept, lost := bytes.Repeat([]byte("k"), crashmodel.SectorBytes), bytes.Repeat([]byte("l"), crashmodel.SectorBytes)
	s := &Simulated{}
	d := s.Open()
	must(t, d.Append(kept))
	must(t, d.Sync())
	s.Faults.SyncFails = true
	must(t, d.Append(lost))
	if d.Sync() == nil {
		t.Fatal("the sync succeeds")
	}
	s.Faults.SyncFails = false
	must(t, d.Append(kept))
	must(t, d.Sync())
	s.Files().PowerCut(rand.New(rand.NewPCG(1, 1)))
	if got := content(t, s.Open()); got != string(slices.Concat(kept, make([]byte, len(lost)), kept)) {
		t.Errorf("got %q, want %q twice, with %v zero bytes in between", got, kept, len(lost))
	}
}

// If only the process has died, the operating system still has the bytes, and considers them written.
func TestRenewMakesBytesOfFailedSyncDurable(t *testing.T) {
	for _, again := range []bool{false, true} {
		s := &Simulated{}
		d := s.Open()
		must(t, d.Append([]byte("kept")))
		must(t, d.Sync())
		s.Faults = Faults{Full: true, Late: true}
		must(t, d.Append([]byte("lost")))
		if err := d.Sync(); err == nil || errors.Is(err, node.ErrDiskFull) || !strings.Contains(err.Error(), "no space left on device") {
			t.Fatalf("the sync of a full disk: %v", err)
		}
		s.Faults = Faults{}
		d = s.Open()
		if got := content(t, d); got != "keptlost" {
			t.Fatalf("after a restart %q", got)
		}
		want := "kept\x00\x00\x00\x00"
		if again {
			must(t, d.Renew(4))
			want = "keptlost"
		}
		must(t, d.Sync())
		s.failed = false
		s.Kill(rand.New(rand.NewPCG(1, 1)))
		if got := content(t, s.Open()); got != want {
			t.Errorf("written again: %v: %q, want %q", again, got, want)
		}
	}
}

// faulty is a directory in which one operation fails.
type faulty struct {
	directory
	step int // 1 for the next
	err  error
}

func (d *faulty) fails() error {
	if d.step--; d.step == 0 {
		return d.err
	}
	return nil
}

func (d *faulty) of(f file, err error) (file, error) { return &faultyFile{f, d}, err }

func (d *faulty) open(name string) (file, error)   { return d.of(d.directory.open(name)) }
func (d *faulty) create(name string) (file, error) { return d.of(d.directory.create(name)) }

func (d *faulty) rename(from, to string) error {
	if err := d.fails(); err != nil {
		return err
	}
	return d.directory.rename(from, to)
}

func (d *faulty) sync() error { return errors.Join(d.directory.sync(), d.fails()) }

type faultyFile struct {
	file
	dir *faulty
}

func (f *faultyFile) WriteAt(p []byte, at int64) (int, error) {
	if err := f.dir.fails(); err != nil {
		n, _ := f.file.WriteAt(p[:len(p)/2], at)
		return n, err
	}
	return f.file.WriteAt(p, at)
}

func (f *faultyFile) Sync() error { return errors.Join(f.file.Sync(), f.dir.fails()) }

// ErrDiskFull is returned only if the old bytes are known to be intact.
func TestReplaceIsAtomicUnderFailureAtAnyStep(t *testing.T) {
	outcomes := ""
	for _, err := range []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EIO} {
		for step := 1; step <= 5; step++ {
			dir := t.TempDir()
			f, _ := Open(dir, "n1")
			must(t, f.Replace([]byte("old")))
			f.dir = &faulty{f.dir, step, err}
			failed := f.Replace([]byte("new"))
			got := content(t, f)
			must(t, f.Close())
			f, _ = Open(dir, "n1")
			if there := content(t, f); there != got {
				t.Errorf("step %d: the disk shows %q, and opened again %q", step, got, there)
			}
			must(t, f.Close())
			what := "done"
			if failed != nil {
				what = "failed"
			}
			if errors.Is(failed, node.ErrDiskFull) {
				what = "full"
			}
			outcomes += what + " " + got + ", "
		}
		outcomes += "\n"
	}
	// The steps are write, sync, rename, sync of the directory, none.
	want := strings.Repeat("full old, full old, full old, failed new, done new, \n", 2) + "failed old, failed old, failed old, failed new, done new, \n"
	if outcomes != want {
		t.Errorf("%swant\n%s", outcomes, want)
	}
}

func TestOnlyTheOwnerReadsTheFiles(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("files inherit the permissions of their directory")
	}
	dir := filepath.Join(t.TempDir(), "a", "b")
	must(t, os.MkdirAll(dir, 0o755))
	must(t, os.WriteFile(filepath.Join(dir, "n1.journal"), []byte("of an earlier version"), 0o644))
	f, err := Open(dir, "n1")
	must(t, err)
	defer f.Close()
	if got := content(t, f); got != "of an earlier version" {
		t.Errorf(`got %q, want "of an earlier version"`, got)
	}
	must(t, f.Replace([]byte("all")))
	must(t, f.Create(".1", []byte("more")))
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range entries {
		if info, err := e.Info(); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: got the mode %v, %v, want 0600", e.Name(), info.Mode(), err)
		}
	}
	if len(entries) != 3 {
		t.Errorf("files: %v", entries)
	}
}

func TestPartialWriteOnFullDiskCanBeTruncated(t *testing.T) {
	s := &Simulated{}
	d := s.Open()
	must(t, d.Append([]byte("kept")))
	must(t, d.Sync())
	s.Faults.Full = true
	if err := d.Append([]byte("12")); !errors.Is(err, node.ErrDiskFull) {
		t.Errorf("got the error %v, want ErrDiskFull from Append", err)
	}
	if err := d.Replace([]byte("12")); !errors.Is(err, node.ErrDiskFull) {
		t.Errorf("got the error %v, want ErrDiskFull from Replace", err)
	}
	if got := content(t, d); got != "kept1" {
		t.Errorf(`got %q, want "kept1"`, got)
	}
	must(t, d.Truncate(4))
	s.Faults.Full = false
	must(t, d.Append([]byte("!")))
	if got := content(t, d); got != "kept!" {
		t.Errorf(`got %q, want "kept!"`, got)
	}
}

func TestFlipChangesOneSyncedBit(t *testing.T) {
	seen := map[int]bool{}
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 1))
		s := &Simulated{}
		if s.Flip(rng) {
			t.Fatal("an empty disk has a bit to flip")
		}
		d := s.Open()
		must(t, d.Append([]byte("\x00\x00\x00\x00")))
		must(t, d.Sync())
		must(t, d.Append([]byte("\x00\x00\x00\x00")))
		s.Flip(rng)
		got := []byte(content(t, d))
		at := slices.IndexFunc(got, func(b byte) bool { return b != 0 })
		if at < 0 || at > 3 || got[at]&(got[at]-1) != 0 || len(bytes.Trim(got[at+1:], "\x00")) != 0 {
			t.Fatalf("got %q, want exactly one bit set, in the first 4 bytes", got)
		}
		seen[at] = true
	}
	if len(seen) != 4 {
		t.Errorf("bytes that were hit: %v", seen)
	}
}

func TestOpenMakesAnInterruptedReplacementDurable(t *testing.T) {
	for seed := range uint64(20) {
		s := &Simulated{}
		d := s.Open()
		s.Faults = Faults{Step: 4, Err: syscall.EIO} // the sync of the directory
		if d.Replace([]byte("new")) == nil {
			t.Fatal("the replacement succeeds")
		}
		found := content(t, s.Open())
		s.Kill(rand.New(rand.NewPCG(seed, 1)))
		if got := content(t, s.Open()); got != found {
			t.Fatalf("seed %d: a restarted process found %q, and a power cut changed it to %q", seed, found, got)
		}
	}
}

func TestBundleOpensAfterItsLastFileIsTruncatedBelowItsListedLength(t *testing.T) {
	own := new(Simulated).Open()
	first, err := Bundle(own)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(first.Replace([]byte("abcdef")), first.Truncate(3)); err != nil {
		t.Fatal(err)
	}

	if first, err = Bundle(own); err != nil {
		t.Fatal(err)
	}
	if all, err := first.Read(); string(all) != "abc" {
		t.Errorf("the file has %q and the error %v, want abc", all, err)
	}
}
