package tables

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"eddy/internal/base/lazy"
	"eddy/internal/base/scratch"
	"eddy/internal/stored/model"
	"eddy/workload/report"
)

const (
	fileName = "run.db"
	// applicationID marks the databases that Eddy writes. It spells "Eddy".
	applicationID = 0x45646479
	// minorMin is the oldest usable version of SQLite 3. It has safe mode, and the operator ->>.
	minorMin = 38
	install  = "install it with apt install sqlite3, dnf install sqlite, brew install sqlite " +
		"or winget install SQLite.SQLite"
)

// Database is a temporary database with the tables of a run.
type Database struct {
	ctx          context.Context // terminates sqlite3
	program, dir string
	unsafe       bool // safe mode does not reject the functions in [accessesFiles]
	remove       func()
	run          *model.Run
	shortened    map[string]int // see [loader]
}

// New creates the database of a run. Unless query is empty, it fills only the tables and columns which that needs. The
// caller must call [Database.Close]. When ctx is done, sqlite3 is killed.
func New(ctx context.Context, m *model.Run, query string) (*Database, error) {
	d := &Database{ctx: ctx, run: m}
	err := d.findProgram()
	if err != nil {
		return nil, err
	}
	d.dir, d.remove, err = scratch.New("sql")
	if err != nil {
		return nil, err
	}

	var wanted names
	if query != "" {
		wanted = namesIn(query)
	}
	if err := d.create(wanted); err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// create runs sqlite3 to create the file of the database, with the wanted tables and columns.
func (d *Database) create(wanted names) error {
	cmd, stderr := d.command(fileName)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}

	d.shortened, err = load(stdin, d.run, wanted)
	stdin.Close()
	if failed := cmd.Wait(); failed != nil {
		return fmt.Errorf("sqlite3 cannot create the database in %s (%v): %s",
			filepath.Dir(d.dir), failed, report.ClipRunes(stderr.String(), 300))
	}
	return err
}

// findProgram looks for sqlite3 on the PATH, and checks its version.
func (d *Database) findProgram() (err error) {
	d.program, err = exec.LookPath("sqlite3")
	if err != nil {
		return errors.New("--sql and --db need the program sqlite3, which is not on the PATH: " + install)
	}
	version, err := exec.Command(d.program, "-version").Output()
	if err != nil {
		return fmt.Errorf("%s does not run (%w): %s", d.program, err, install)
	}

	var major, minor, patch int
	n, _ := fmt.Sscanf(string(version), "%d.%d.%d", &major, &minor, &patch)
	if n >= 2 && major == 3 && minor < minorMin {
		return fmt.Errorf("--sql and --db need SQLite 3.%d or later, but %s is 3.%d: install a newer one",
			minorMin, d.program, minor)
	}
	d.unsafe = slices.Compare([]int{major, minor, patch}, []int{3, 40, 1}) < 0
	return nil
}

// accessesFiles matches a call of a function that safe mode should reject, but does not before SQLite 3.40.1. The name
// may be quoted, and a comment may follow it.
var accessesFiles = lazy.Regexp(`(?i)\b(edit|fts3_tokenizer|load_extension|readfile|writefile|zipfile|zipfile_cds)` +
	`["'\]\x60\s]*(\(|/\*|--)`)

// command returns a call of sqlite3 that ignores the user's settings, and stops at the first error.
func (d *Database) command(args ...string) (cmd *exec.Cmd, stderr *bytes.Buffer) {
	cmd = exec.CommandContext(d.ctx, d.program, append([]string{"-init", os.DevNull, "-batch", "-bail"}, args...)...)
	stderr = new(bytes.Buffer)
	cmd.Dir = d.dir
	cmd.Stderr = stderr
	return cmd, stderr
}

// Close removes the database.
func (d *Database) Close() { d.remove() }

// Copy writes the file of the database.
func (d *Database) Copy(to io.Writer) error {
	file, err := os.Open(filepath.Join(d.dir, fileName))
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(to, file)
	return err
}

// IsUnchanged reports whether a file that begins with header is a database that Eddy has written in its only
// transaction, so that nothing has changed it since.
func IsUnchanged(header []byte) bool {
	const headerBytes, changesAt, applicationAt = 100, 24, 68 // These are the size of SQLite's header, and offsets.
	if len(header) < headerBytes {
		return false
	}

	application := binary.BigEndian.Uint32(header[applicationAt:])
	changes := binary.BigEndian.Uint32(header[changesAt:])
	return application == applicationID && changes == 1
}

// Query writes the result of a query: as one JSON object for each row, or as a table with at most limit rows. A limit
// of 0 is no limit.
func (d *Database) Query(to io.Writer, query string, asJSON bool, limit int) error {
	if call := accessesFiles().FindStringSubmatch(query); d.unsafe && call != nil {
		return fmt.Errorf("--sql: cannot use the function %s, because a query must not access files", call[1])
	}

	// The space keeps sqlite3 from taking the query for an option, or for one of its dot commands.
	args := slices.Concat([]string{"-safe", "-readonly"}, dumpFormat, doubleQuotes, []string{fileName, " " + query})
	cmd, stderr := d.command(args...)
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return err
	}

	out := &output{to: to, asJSON: asJSON, limit: limit}
	if err := readDump(stdout, out); err != nil {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		return err
	}
	if err := cmd.Wait(); err != nil {
		return queryError(err, stderr.String())
	}
	return out.end()
}

// errorPrefix matches the words before the message of an error, which differ among the versions of sqlite3.
var errorPrefix = lazy.Regexp(`^(\w+ e|E)rror( in \w+ command line argument)?: (in prepare, |stepping, )?|line 0: `)

// queryError returns the error of a query for which sqlite3 has failed.
func queryError(exit error, stderr string) error {
	message := strings.TrimSpace(errorPrefix().ReplaceAllString(stderr, ""))
	return fmt.Errorf("--sql: %s\nThe tables are requests, messages, records, logs and faults, "+
		"and the views handled and facts; the help topic sql lists their columns", cmp.Or(message, exit.Error()))
}
