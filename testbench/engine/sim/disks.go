package sim

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"eddy/internal/cluster/nemesis"
	"eddy/internal/nodekit/crashmodel"
	"eddy/testbench"
)

// modelled is a [Disk] that is backed by a crash model, as all of Eddy's own disks are.
type modelled interface{ Files() *crashmodel.Disk }

// filesOf returns the files of a node, or nil if the node has no disk with a crash model.
func (c *Config) filesOf(node string) *crashmodel.Disk {
	if c.Disk == nil {
		return nil
	}
	if d, ok := c.Disk(node).(modelled); ok {
		return d.Files()
	}
	return nil
}

func (n *host) files() *crashmodel.Disk { return n.run.config.filesOf(n.id) }

// Syncs reports whether the node has ever synced a file.
func (n *host) Syncs() bool { return n.files() != nil && n.files().Syncs() }

// DuringSync calls do exactly once: in the middle of a sync, after letting skip syncs pass, or when the timeout
// expires if that is sooner.
func (n *host) DuringSync(skip int, timeout time.Duration, do func()) {
	files := n.files()
	simulator := n.run.simulator
	waiting := true
	stop := func() {
		waiting = false
		files.OnSync = nil
	}

	files.OnSync = func(takes time.Duration) {
		skip--
		if skip < 0 {
			stop()
			simulator.At(simulator.Elapsed()+min(takes/2, timeout), do)
		}
	}
	simulator.At(simulator.Elapsed()+timeout, func() {
		if waiting {
			stop()
			do()
		}
	})
}

// replaceable is a [Disk] whose files can be replaced with copies of others while its node is down.
type replaceable interface {
	modelled
	Replace(with *crashmodel.Disk)
}

var errForeignDisk = errors.New("the simulator cannot copy or replace a custom Disk")

// BackUp implements [nemesis.Restorable].
func (n *host) BackUp() error {
	kept := n.backups[:min(len(n.backups), nemesis.BackupsMax-1)]
	n.backups = slices.Insert(kept, 0, crashmodel.New())
	return n.withDisk(func(d replaceable) { n.backups[0].CopyFrom(d.Files()) })
}

// ReplaceDisk implements [nemesis.Restorable].
func (n *host) ReplaceDisk(restore bool) error {
	if restore {
		return n.Restore(1)
	}
	return n.withDisk(func(d replaceable) { d.Replace(crashmodel.New()) })
}

// Restore replaces the files of a node that is down with one of its backups, where 1 is the last.
func (n *host) Restore(which int) error {
	if which > len(n.backups) {
		return errors.New("the node has no backup to restore")
	}
	return n.withDisk(func(d replaceable) { d.Replace(n.backups[which-1]) })
}

// withDisk calls do with the node's disk, if it has one.
func (n *host) withDisk(do func(replaceable)) error {
	switch d := n.disk().(type) {
	case nil:
	case replaceable:
		do(d)
	default:
		return errForeignDisk
	}
	return nil
}

// notePowerCut records what the node's files lost in the power cut that has just occurred.
func (n *host) notePowerCut() {
	files := n.files()
	if files == nil {
		return
	}
	if len(files.Lost) == 0 && !files.Used() {
		return
	}

	cut := testbench.PowerCut{Node: n.id, At: n.run.simulator.Elapsed()}
	for _, loss := range files.Lost {
		cut.Lost = append(cut.Lost, loss.String())
		cut.NamesUndone = cut.NamesUndone || loss.Undone != ""
	}
	n.run.powerCuts = append(n.run.powerCuts, cut)
}

// These are the names of additional entries in the directory of a failed run.
const (
	disksDir      = "disks"          // holds a directory for each node
	powerCutsFile = "power-cuts.txt" // lists all losses
)

// keepDisks saves the nodes' files as they were at the end of a failed run, and a list of the losses in each power cut.
func keepDisks(out *testbench.Outcome, config *Config) {
	if out.ExitStatus() == 0 || out.Interrupted {
		return
	}

	warn := func(err error) {
		if err != nil {
			warning := fmt.Sprintf("Some of the nodes' files were not stored: %v.", err)
			out.Meta.Warnings = append(out.Meta.Warnings, warning)
		}
	}

	var lines strings.Builder
	for _, cut := range out.Run.PowerCuts {
		for _, loss := range cut.Lost {
			fmt.Fprintf(&lines, "%.6f s %s %s\n", cut.At.Seconds(), cut.Node, loss)
		}
	}
	if lines.Len() > 0 {
		warn(os.WriteFile(filepath.Join(out.Meta.Dir, powerCutsFile), []byte(lines.String()), 0o644))
	}

	var bytes int64
	for _, node := range out.Options.Nodes() {
		files := config.filesOf(node)
		if files == nil || !files.Used() {
			continue
		}

		for _, f := range files.All() {
			bytes += f.Allocated()
		}
		if limit := out.Options.StoreBytesMax; limit > 0 && bytes > limit {
			warn(fmt.Errorf("the files of %s would exceed --store-max", node))
			return
		}

		warn(files.Save(filepath.Join(out.Meta.Dir, disksDir, node)))
		out.Meta.Disks = filepath.Join(out.Meta.Dir, disksDir)
	}
}
