package remotecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"eddy/internal/cli/command"
	"eddy/internal/cli/program"
	"eddy/internal/cli/workers"
	"eddy/internal/remote"
	"eddy/remote/client"
	"eddy/workload/report"
)

// callCommand holds the flags of eddy call.
type callCommand struct {
	url     string
	timeout time.Duration
	access  *remote.Access
}

// CallCommand returns the command eddy call.
func CallCommand(*program.Program) *cobra.Command {
	c := new(callCommand)
	cmd := &cobra.Command{
		Args: command.Exactly(3, "a cluster, a node and a body", `for example eddy call demo n1 '{"type": "read"}'`),
		RunE: func(_ *cobra.Command, args []string) error { return c.run(args[0], args[1], args[2]) },
	}

	flags := cmd.Flags()
	flags.StringVar(&c.url, "nats", "nats://"+remote.ListenDefault, "URL of the NATS server")
	flags.DurationVar(&c.timeout, "timeout", 5*time.Second, "how long to wait for the reply")
	c.access = workers.DeclareAccess(flags)
	return cmd
}

// run sends a request to a node of a cluster, and prints the reply. The exit status is 1 if the reply is an error.
func (c *callCommand) run(cluster, node, body string) error {
	if !json.Valid([]byte(body)) {
		return fmt.Errorf("the body is not JSON: %s; expected an object such as {\"type\": \"read\"}", body)
	}

	conn, err := workers.Dial(c.url, "eddy call", c.access)
	if err != nil {
		return err
	}
	defer conn.Close()

	ctx, cancel := context.WithTimeout(context.Background(), c.timeout)
	defer cancel()
	var reply json.RawMessage
	err = conn.Client(cluster).Call(ctx, node, json.RawMessage(body), &reply)

	var coded *client.Error
	switch {
	case errors.As(err, &coded):
		fmt.Fprintf(os.Stderr, "%s replied with error %d: %s\n", node, coded.Code, report.Printable(coded.Text))
		return command.ExitStatus(1)
	case errors.Is(err, client.ErrNoNode):
		return fmt.Errorf("node %s of cluster %s is not connected to %s: "+
			"start it with eddy serve SERVICE --cluster %s --id %s", node, cluster, conn.URL(), cluster, node)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%s did not reply within %v: the request may have taken effect", node, c.timeout)
	case err != nil:
		return err
	}

	fmt.Fprintln(os.Stdout, report.Printable(string(reply)))
	return nil
}
