// Package topcmd implements eddy top. It checks the flags and opens the run; package top computes and draws the table.
package topcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"eddy/internal/base/jsontext"
	"eddy/internal/base/prose"
	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cli/progress"
	"eddy/internal/cli/rundir"
	"eddy/internal/show/top"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
)

// topCommand holds the flags of eddy top.
type topCommand struct {
	view  top.View
	at    time.Duration
	store string
	json  bool
	once  bool
	list  int
}

// Command returns the command eddy top.
func Command(*program.Program) *cobra.Command {
	c := new(topCommand)
	cmd := &cobra.Command{Args: cobra.ArbitraryArgs, RunE: c.run}

	flags := cmd.Flags()
	flags.StringVar(&c.view.Sort, "sort", top.Sorts[0],
		"`column` to sort by: busy, rate, depth, wait, rejected, restarts or name")
	flags.StringVar(&c.view.Fold, "fold", top.Folds[0],
		"`rows` to merge: links (such as gossip/link/*), nodes (all nodes, too) or none")
	flags.StringVar(&c.view.Filter, "actor", "",
		"show only actors whose `path` contains this text, or matches this pattern with *")
	flags.StringVar(&c.view.Nodes, "node", "", "show only these `nodes`, such as n1,n2")
	flags.Var(cmdline.Seconds(&c.at), "at", "show the second that ends at this `time` of the run, such as 12s")
	flags.BoolVar(&c.once, "once", false, "print one table and exit")
	flags.BoolVar(&c.json, "json", false, "print each table as one line of JSON")
	flags.IntVar(&c.list, "list", 30, "maximum number of `rows` in a printed table; 0 means no limit")
	flags.StringVar(&c.store, "store", stored.DefaultStore, "`directory` in which runs are stored")
	return cmd
}

// run shows the table of the run in paths: interactively on a terminal, and otherwise as text or JSON.
func (c *topCommand) run(cmd *cobra.Command, paths []string) error {
	switch {
	case !slices.Contains(top.Sorts, c.view.Sort):
		return fmt.Errorf("--sort %s: there is no such column%s", c.view.Sort, prose.Suggest(c.view.Sort, top.Sorts))
	case !slices.Contains(top.Folds, c.view.Fold):
		return fmt.Errorf("--fold %s: unknown value%s", c.view.Fold, prose.Suggest(c.view.Fold, top.Folds))
	case c.list < 0:
		return fmt.Errorf("--list %d: expected 0 or more", c.list)
	}

	paths = rundir.Chosen(c.store, paths)
	history, err := top.Open(paths...)
	if err != nil {
		return err
	}
	if err := history.Settle(); err != nil {
		return err
	}

	if history.End() == 0 { // Metrics of the whole run would be more useful than its traced prefix.
		if dir := model.Open(paths[0]).TracedPrefix(); dir != "" {
			return c.run(cmd, []string{dir})
		}
	}
	if model.Open(paths[0]).Manifest().Prefix {
		command.Warn([]string{"The table comes from " + paths[0] + ". " + model.PrefixWarning})
	}

	c.view.At = top.Now
	if cmd.Flags().Changed("at") {
		end := history.End()
		isAfterEnd := end > 0 && c.at > end+time.Second
		if c.at <= 0 || isAfterEnd {
			return fmt.Errorf("--at %v: expected a time after 0s and up to %v", c.at, end.Round(time.Second))
		}
		c.view.At = c.at
	}

	ctx, release := progress.UntilInterrupt()
	defer release()
	if !c.json && !c.once && os.Getenv("TERM") != "dumb" {
		screen, err := top.OpenScreen(os.Stdin, os.Stdout)
		if err == nil {
			defer screen.Close()
			return top.Interact(ctx, screen, history, c.view, paths)
		}
	}
	return c.print(ctx, os.Stdout, history)
}

// print prints one table for a finished run, and one per second for a running cluster.
func (c *topCommand) print(ctx context.Context, to io.Writer, history *top.History) error {
	isSingle := c.once || c.view.At != top.Now
	var printed time.Duration // the end of the history at the last table
	for {
		running := history.Running()
		end := history.End()
		switch {
		case end == 0 && !running:
			return errors.New(strings.Join(history.WhyEmpty(), "\n"))
		case end > printed || !running:
			if printed > 0 && !c.json {
				fmt.Fprintln(to)
			}
			err := c.printTable(to, history.Table(c.view))
			if err != nil || !running || isSingle {
				return err
			}
			printed = end
		}

		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Second):
		}
		if err := history.Update(); err != nil {
			return err
		}
	}
}

func (c *topCommand) printTable(to io.Writer, table *top.Table) error {
	if c.json {
		return json.NewEncoder(jsontext.Visible(to)).Encode(table)
	}
	return table.WriteText(to, c.list)
}
