package remotecmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"eddy/cli/internal/command"
	"eddy/cli/program"
	"eddy/cli/workers"
	"eddy/remote"
	"eddy/remote/client"
	"eddy/workload/report"
)

// CallCommand returns the command eddy call.
func CallCommand(*program.Program) *cobra.Command {
	var within time.Duration
	var url string
	cmd := &cobra.Command{
		Args: command.Exactly(3, "a cluster, a node and a body", `for example eddy call demo n1 '{"type": "read"}'`),
	}
	cmd.Flags().StringVar(&url, "nats", "nats://"+remote.ListenDefault, "URL of the NATS server")
	cmd.Flags().DurationVar(&within, "timeout", 5*time.Second, "how long to wait for the reply")
	access := workers.DeclareAccess(cmd.Flags())
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if !json.Valid([]byte(args[2])) {
			return fmt.Errorf("the body is not JSON: %s; expected an object such as {\"type\": \"read\"}", args[2])
		}
		conn, err := workers.Dial(url, "eddy call", access)
		if err != nil {
			return err
		}
		defer conn.Close()
		ctx, cancel := context.WithTimeout(context.Background(), within)
		defer cancel()
		var reply json.RawMessage
		err = conn.Client(args[0]).Call(ctx, args[1], json.RawMessage(args[2]), &reply)
		var coded *client.Error
		switch {
		case errors.As(err, &coded):
			fmt.Fprintf(os.Stderr, "%s replied with error %d: %s\n", args[1], coded.Code, report.Printable(coded.Text))
			return command.ExitStatus(1)
		case errors.Is(err, client.ErrNoNode):
			return fmt.Errorf("node %s of cluster %s is not connected to %s: start it with eddy serve SERVICE --cluster %s --id %s", args[1], args[0], conn.URL(), args[0], args[1])
		case errors.Is(err, context.DeadlineExceeded):
			return fmt.Errorf("%s did not reply within %v: the request may have taken effect", args[1], within)
		case err != nil:
			return err
		}
		fmt.Fprintln(os.Stdout, report.Printable(string(reply)))
		return nil
	}
	return cmd
}
