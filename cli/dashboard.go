package cli

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"

	"github.com/spf13/pflag"

	"eddy/cli/cmdline"
	"eddy/cli/program"
	"eddy/testbench"
	"eddy/testbench/show/dashboard"
	"eddy/testbench/show/drawing"
	"eddy/testbench/show/local"
	"eddy/testbench/stored"
	"eddy/trace"
)

// runsServer implements `eddy runs --web` and `maelstrom serve`, which serve web pages about the stored runs.
type runsServer struct {
	program *program.Program
	store   string
	port    int
	host    string
	first   string // the command that the page suggests if the store is empty
	scratch string // temporary directory for Maelstrom runs that are converted to Eddy's format
}

func (c *runsServer) declare(flags *pflag.FlagSet) {
	flags.IntVarP(&c.port, "port", "p", 8080, "`port` to serve the page on; 0 picks a free port")
	flags.StringVarP(&c.host, "host", "b", "127.0.0.1", "`address` to listen on; only local browsers can open the page, regardless of the address")
}

func (c *runsServer) run() error {
	if ip := net.ParseIP(c.host); c.host != "localhost" && (ip == nil || !ip.IsLoopback()) {
		fmt.Fprintf(os.Stderr, "warning: --host %s: eddy serves this page to browsers on this machine only. From another machine, open a tunnel: ssh -L %d:127.0.0.1:%d THIS_MACHINE\n", c.host, c.port, c.port)
	}
	var err error
	if c.scratch, err = os.MkdirTemp("", "eddy-runs-"); err != nil {
		return err
	}
	defer os.RemoveAll(c.scratch)
	listener, err := local.Listen(c.port)
	if err != nil {
		return err
	}
	server := local.New(listener, "", c.pages())
	fmt.Fprintf(os.Stdout, "%s shows the runs in %s. Ctrl-C stops the server.\n", server.Address(), c.store)
	return server.Serve()
}

func (c *runsServer) pages() http.Handler {
	return dashboard.New(dashboard.Options{
		Store: stored.New(c.store, c.program.Workloads), First: c.first, Quote: cmdline.Shell, Draw: c.draw, Play: c.play, Import: c.imported,
	})
}

// draw writes the same page as eddy trace --html.
func (c *runsServer) draw(to io.Writer, dir string) error {
	run, err := trace.Open(dir)
	if err != nil {
		return err
	}
	page, err := drawing.Of(run, drawing.Span{}, c.program.Workloads)
	if err != nil {
		return err
	}
	return page.Write(to)
}

// play opens a run as eddy play does.
func (c *runsServer) play(dir string) (dashboard.Player, error) {
	player := playCommand{program: c.program, options: testbench.Defaults(c.program.Workloads)}
	open, err := player.openStored(pflag.NewFlagSet("play", pflag.ContinueOnError), dir)
	if err != nil {
		return nil, err
	}
	return local.NewPage(player.bench(open)), nil
}

// imported converts a Maelstrom run to Eddy's files, including the cause of any failure. It returns their directory, or
// "" if the conversion fails or would hide Maelstrom's verdict.
func (c *runsServer) imported(entry stored.Entry) (dir string) {
	run, err := openStored(c.program, entry.Dir)
	if err != nil {
		return ""
	}
	parent, err := os.MkdirTemp(c.scratch, "") // A run may be imported more than once.
	if err != nil {
		return ""
	}
	run.Target = filepath.Join(parent, filepath.FromSlash(entry.Name))

	out, err := convertRun(run, true)
	if err != nil {
		return ""
	}
	if out.Err != nil && entry.Judged {
		return ""
	}
	return out.Meta.Dir
}

// serveRuns implements `maelstrom serve`.
func serveRuns(p *program.Program, args []string) error {
	c := runsServer{program: p, first: program.Command(nil) + " test -w echo --bin NODE"}
	flags := cmdline.NewFlagSet("serve")
	c.declare(flags)
	flags.StringVar(&c.store, "store", stored.DefaultStore, "`directory` in which runs are stored")
	help := flags.BoolP("help", "h", false, "print this help")
	if err := flags.Parse(args); err != nil {
		return failMaelstrom(jepsenBadArguments, cmdline.ExplainUnknown(err, flags))
	}
	if flags.NArg() > 0 {
		return failMaelstrom(jepsenBadArguments, fmt.Errorf("unexpected argument %s: serve takes no arguments", flags.Arg(0)))
	}
	if *help {
		fmt.Println("Serve shows the stored runs in the browser.\n\n" + flags.FlagUsages())
		return nil
	}
	return failMaelstrom(jepsenError, c.run())
}
