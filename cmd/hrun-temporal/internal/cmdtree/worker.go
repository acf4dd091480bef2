package cmdtree

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/seal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/worker"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

func (p program) workerCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "worker",
		Short: "Work on the hosts of one queue, for every run",
		Long: `Work on the hosts of one queue, for every run. Start it in a copy of the
project's directory, on a machine that can log in to those hosts. A second
worker for a queue takes over if the first one dies.

Anyone who has the key and can reach the server may run any apply command
here, as this user.

On SIGINT or SIGTERM, the worker starts no more changes, and waits for those
under way. It then leaves its runs to another worker, or to itself after a
restart. Scripts that outlast --grace are killed.`,
		Args: takes(""),
	}
	server := addServer(cmd)
	queue := cmd.Flags().String("queue", durable.DefaultQueue, "serve the hosts whose "+durable.QueueVariable+" is this `name`")
	grace := cmd.Flags().Duration("grace", time.Minute, "how long running scripts may go on after SIGINT or SIGTERM")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		switch {
		case *queue == "":
			return usage(cmd, "--queue is empty")
		case *grace < 0:
			return usage(cmd, "--grace is negative")
		}
		options, key, err := server.settings(cmd)
		if err != nil {
			return err
		}
		conn, err := connect.Await(cmd.Context(), options, key, notifier(cmd, log.LstdFlags))
		if cmd.Context().Err() != nil {
			return nil
		} else if err != nil {
			return err
		}
		defer conn.Close()
		return worker.Serve(cmd.Context(), conn, *queue, *grace, p.unattended)
	}
	return cmd
}

// unattended runs the apply command without a terminal. Its error is its stderr, and
// says where it ran, because the usual cause is a missing file.
func (p program) unattended(ctx context.Context, args []string) error {
	stderr := &lockedText{}
	p.Stdin, p.Stdout, p.Stderr = strings.NewReader(""), io.Discard, stderr
	err := p.apply(ctx, args)
	if err == nil {
		return nil
	}
	var text string
	for line := range strings.Lines(cmp.Or(stderr.String(), err.Error()+"\n")) {
		text += strings.TrimPrefix(line, p.Name+": ") // the client adds its own
	}
	host, _ := os.Hostname() // only for people to read
	dir, _ := os.Getwd()
	return fmt.Errorf("%sthat worker runs on %s, and looks for the project in %s", text, host, dir)
}

type lockedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (t *lockedText) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(p)
}

func (t *lockedText) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String()
}

func keygenCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "keygen FILE",
		Short: "Create the key that clients and workers share",
		Long: `Create the key that clients and workers share. It encrypts command lines,
results and errors before they reach the server. Anyone who has it can read
all runs, and run any apply command on the workers. FILE must not exist.`,
		Args: takes("file name"),
		RunE: func(_ *cobra.Command, args []string) error { return seal.Generate(args[0]) },
	}
}
