package command

import (
	"fmt"
	"io"

	"github.com/spf13/pflag"

	"eddy/actor/node"
	"eddy/internal/cli/outfile"
	"eddy/internal/show/drawing"
	"eddy/internal/stored/model"
	"eddy/workload"
)

// TraceForDiagram enables full tracing if --html needs it for the diagram and --trace was not given.
func (to Outputs) TraceForDiagram(flags *pflag.FlagSet) error {
	if to.HTML == "" || flags.Changed("trace") {
		return nil
	}
	return flags.Set("trace", string(node.TraceFull))
}

// Draw writes the diagram of a run if --html is set. It returns verdict if that is not nil, and otherwise any error
// from drawing.
func (to Outputs) Draw(workloads workload.Workloads, dir string, verdict error) error {
	if to.HTML == "" || dir == "" {
		return verdict
	}
	run := model.Open(dir)
	err := run.Err()
	if err == nil {
		err = WriteDiagram(to.Out(), run, drawing.Span{}, to.HTML, workloads)
	}
	return KeepVerdict(verdict, err)
}

// WriteDiagram writes the page of a part of a run to path, and reports that to the writer.
func WriteDiagram(to io.Writer, run *model.Run, part drawing.Span, path string, workloads workload.Workloads) error {
	page, err := drawing.Of(run, part, workloads)
	if err != nil {
		return fmt.Errorf("--html %s: %w", path, err)
	}
	if err := outfile.Write(path, page.Write); err != nil {
		return err
	}
	fmt.Fprintf(to, "%s: %d events\n", path, page.Events())
	return nil
}
