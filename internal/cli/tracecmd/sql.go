package tracecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/pflag"

	"eddy/internal/cli/command"
	"eddy/internal/cli/outfile"
	"eddy/internal/show/tables"
	"eddy/internal/stored/model"
	"eddy/testbench"
	"eddy/trace"
	"eddy/workload/report"
)

// checkSQL rejects an empty query, and the flags that --sql and --db would ignore.
func (c *traceCommand) checkSQL(flags *pflag.FlagSet) error {
	switch {
	case flags.Changed("sql") && strings.TrimSpace(c.sql) == "":
		return errors.New(`--sql "": expected a query, such as 'select outcome, count(*) from requests group by 1'`)
	case flags.Changed("db") && c.db == "":
		return errors.New(`--db "": expected the name of a file, such as run.db`)
	case c.sql+c.db == "":
		return nil
	}

	for _, other := range []string{"slowest", "tail", "perfetto", "follow", "diff", "otlp", "html", "state"} {
		if flags.Changed(other) {
			return fmt.Errorf("--%s cannot be combined with --sql or --db: run the command once for each", other)
		}
	}
	for _, filter := range []string{"node", "actor", "event", "type", "between"} {
		if flags.Changed(filter) {
			return fmt.Errorf("--%s does not apply to --sql or --db: select rows with a where clause instead", filter)
		}
	}
	return nil
}

// runSQL writes the database of a run, answers a query, or does both.
// After a signal, or if the reader of the output has exited, it first terminates sqlite3 and removes the database.
func (c *traceCommand) runSQL(to io.Writer, run *model.Run) error {
	ctx, restore := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer restore()
	context.AfterFunc(ctx, restore) // A second signal does not wait.

	pipes := make(chan os.Signal, 1)
	signal.Notify(pipes, syscall.SIGPIPE) // A write then returns an error.
	defer signal.Stop(pipes)

	err := c.useTables(ctx, to, run)
	if ctx.Err() != nil || errors.Is(err, syscall.EPIPE) {
		return command.ExitStatus(testbench.ExitCouldNot)
	}
	return err
}

// useTables loads the tables of a run, answers the query of --sql, and writes the file of --db.
func (c *traceCommand) useTables(ctx context.Context, to io.Writer, run *model.Run) error {
	needed := c.sql
	if c.db != "" {
		needed = "" // The file gets all tables.
	}
	db, err := tables.New(ctx, run, needed)
	if err != nil {
		return err
	}
	defer db.Close()

	if c.sql != "" {
		if err := db.Query(to, c.sql, c.json, c.list); err != nil {
			return err
		}
		for _, note := range db.Notes(c.sql) {
			fmt.Fprintln(os.Stderr, "note:", note)
		}
	}

	command.Warn(missingFromTables(run))
	warnOfQuery(strings.ToLower(c.sql), run)

	if err := outfile.Write(c.db, db.Copy); err != nil || c.sql != "" {
		return err
	}
	_, err = fmt.Fprintf(to, "requests, messages, records, logs and faults in %s\n", c.db)
	return err
}

// warnOfQuery warns of rows that are missing from the tables that a query in lower case uses.
func warnOfQuery(query string, run *model.Run) {
	// This reads the logs again, which takes long if they hold a trace.
	if strings.Contains(query, "records") {
		if run.Files().Untraced() || strings.Contains(query, "level") {
			command.Warn(skippedPlainLines(run, trace.Filter{}))
		}
	}

	if strings.Contains(query, "facts") && run.Files().Untraced() {
		command.Warn(unseenArrivals(run))
	}
}

// unseenArrivals returns a warning if nodes have values for which no fact could be inferred.
func unseenArrivals(m *model.Run) []string {
	values, err := m.Values()
	isUnseen := func(item model.Item) bool { return values.Unseen(&item) != nil }
	if err != nil || !slices.ContainsFunc(values.All, isUnseen) {
		return nil
	}
	return []string{"Some values reached nodes in a form that Eddy does not recognise, " +
		"so the view facts is missing these arrivals."}
}

// missingFromTables returns a warning for each reason why a table has fewer rows than the run had events.
func missingFromTables(m *model.Run) (warnings []string) {
	if m.Files().Messages == "" {
		warnings = append(warnings, "There is no "+trace.MessagesFile+
			", so the table messages is empty, and requests has only what a history records.")
	}
	if m.Files().History == "" {
		warnings = append(warnings, "There is no "+trace.HistoryFile+
			", so the table faults is empty, and outcomes follow from the messages alone.")
	}

	if m.Files().Sampled > 0 {
		warnings = append(warnings, "From "+report.Seconds(m.Files().Sampled)+
			" on, the table messages has only a sample, and requests has no IDs or bodies.")
	}
	if m.ReportsSampling() {
		warnings = append(warnings, "The trace is sampled, so the table records has only some of the messages.")
	}

	if err := m.Damage(); err != nil {
		warnings = append(warnings,
			"The outcomes of requests may be wrong, because the history cannot be read: "+err.Error()+".")
	}
	return warnings
}
