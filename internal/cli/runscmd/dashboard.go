package runscmd

import (
	"crypto/rand"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"

	"github.com/spf13/pflag"

	"eddy/internal/cli/cmdline"
	"eddy/internal/cli/playcmd"
	"eddy/internal/cli/program"
	"eddy/internal/cli/rundir"
	"eddy/internal/show/dashboard"
	"eddy/internal/show/drawing"
	"eddy/internal/show/local"
	"eddy/internal/stored"
	"eddy/internal/stored/model"
)

// Server implements `eddy runs --web` and `maelstrom serve`, which serve web pages about the stored runs.
type Server struct {
	Program *program.Program
	Store   string
	First   string // the command that the page suggests if the store is empty
	Scratch string // temporary directory for Maelstrom runs that are converted to Eddy's format; Run creates it

	port int
	host string
}

// Declare declares the flags that set the address of the server.
func (c *Server) Declare(flags *pflag.FlagSet) {
	flags.IntVarP(&c.port, "port", "p", 8080, "`port` to serve the page on; 0 picks a free port")
	flags.StringVarP(&c.host, "host", "b", "127.0.0.1",
		"`address` to listen on; only local browsers can open the page, regardless of the address")
}

// Run serves the pages until the process is interrupted.
func (c *Server) Run() error {
	isLocal := c.host == "localhost" || net.ParseIP(c.host).IsLoopback()
	if !isLocal {
		fmt.Fprintf(os.Stderr, "warning: --host %s: eddy serves this page to browsers on this machine only. "+
			"From another machine, open a tunnel, and then the address below: "+
			"ssh -L %d:127.0.0.1:%d THIS_MACHINE\n", c.host, c.port, c.port)
	}

	var err error
	c.Scratch, err = os.MkdirTemp("", "eddy-runs-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(c.Scratch)

	listener, err := local.Listen(c.port)
	if err != nil {
		return err
	}
	token := rand.Text()
	server := local.New(listener, token, c.Pages(token))
	fmt.Fprintf(os.Stdout, "%s shows the runs in %s. Ctrl-C stops the server.\n", server.Address(), c.Store)
	return server.Serve()
}

// Pages returns the handler of all pages, for a server with the given token.
func (c *Server) Pages(token string) http.Handler {
	return dashboard.New(dashboard.Options{
		Store:  stored.New(c.Store, c.Program.Workloads),
		First:  c.First,
		Root:   "/" + token,
		Quote:  cmdline.Shell,
		Draw:   c.draw,
		Play:   c.play,
		Import: c.imported,
	})
}

// draw writes the same page as eddy trace --html.
func (c *Server) draw(to io.Writer, dir string) error {
	run := model.Open(dir)
	if err := run.Err(); err != nil {
		return err
	}
	page, err := drawing.Of(run, drawing.Span{}, c.Program.Workloads)
	if err != nil {
		return err
	}
	return page.Write(to)
}

// play opens a run as eddy play does.
func (c *Server) play(dir string) (dashboard.Player, error) {
	open, _, err := playcmd.OpenStored(c.Program, dir)
	if err != nil {
		return nil, err
	}
	return local.NewPage(playcmd.Bench(c.Program, open)), nil
}

// imported converts a Maelstrom run to Eddy's files, including the cause of any failure. It returns their directory, or
// "" if the conversion fails or would hide Maelstrom's verdict.
func (c *Server) imported(entry stored.Entry) (dir string) {
	run, err := rundir.NewChecker(c.Program, entry.Dir)
	if err != nil {
		return ""
	}
	parent, err := os.MkdirTemp(c.Scratch, "") // A run may be imported more than once.
	if err != nil {
		return ""
	}
	run.Target = filepath.Join(parent, filepath.FromSlash(entry.Name))

	out, err := rundir.Convert(run, rundir.Page)
	if err != nil {
		return ""
	}
	if out.Err != nil && entry.Judged {
		return ""
	}
	return out.Meta.Dir
}
