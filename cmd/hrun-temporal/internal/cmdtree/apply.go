package cmdtree

import (
	"context"
	"crypto/rand"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/connect"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/journal"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/runs"
	"github.com/hrun-dev/hrun/cmd/hrun-temporal/internal/supervisor"
	"github.com/hrun-dev/hrun/cmd/internal/helptext"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// distribute makes hrun's apply command a client.
func (p program) distribute(cmd *cobra.Command) {
	cmd.Use = "apply RECIPE|PLAYBOOK... -i INVENTORY"
	if p.Inventory != nil {
		cmd.Use = "apply RECIPE|PLAYBOOK..."
	}
	cmd.Short = "Apply recipes or playbooks through the workers"
	cmd.Long = `Start a run on the workers, print its ID, and show it. Workers run the same
command line in their own directory, so use relative paths.

Ctrl-C and SIGTERM cancel the run. If the terminal closes (SIGHUP), the command
only detaches. The run also goes on if this process is killed.

` + helptext.Apply + "\n\n" + helptext.ExitCodes
	for _, refused := range []string{"unsigned", "step", "ask-pass", "ask-become-pass", "ask-vault-pass"} {
		cmd.Flags().Lookup(refused).Hidden = true
	}
	server, s := addServer(cmd), &starter{}
	cmd.Flags().BoolVar(&s.detach, "detach", false, "exit as soon as every queue has a worker")
	cmd.Flags().StringVar(&s.id, "id", "", "`name` of the run, which must be new (default: the time and a random suffix)")
	cmd.Flags().DurationVar(&s.failover, "failover", 30*time.Second, "how long a worker may be silent before another takes over")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		flags := cmd.Flags()
		switch {
		case s.failover < 3*time.Second:
			return usage(cmd, "--failover must be at least 3s")
		case s.detach && flags.Changed("report"):
			return usage(cmd, "--report cannot be used with --detach; pass it to the attach command")
		case s.detach && flags.Changed("assert-idempotent"):
			return usage(cmd, "--assert-idempotent cannot be used with --detach, because the client starts the second run")
		case !flags.Changed("id"):
			s.id = time.Now().UTC().Format("20060102-150405-") + strings.ToLower(rand.Text()[:6])
		case !regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,199}$`).MatchString(s.id):
			return usage(cmd, "--id must start with a letter or digit, and have at most 200 letters, digits, dots, dashes and underscores")
		}
		options, key, err := server.settings(cmd)
		if err != nil {
			return err
		}
		s.dial = func(ctx context.Context) (*connect.Conn, error) {
			return connect.Dial(ctx, options, key, notifier(cmd, 0))
		}
		defer s.close()
		name := index(p.Args, flags, cmd.Name()) // flags may precede it
		args := without(slices.Concat(p.Args[:name], p.Args[min(name+1, len(p.Args)):]), flags, "address", "key-file", "detach", "id", "failover")
		s.args = without(args, flags, "report") // that file belongs on this machine
		return p.apply(durable.WithClient(detachingOn(cmd.Context(), syscall.SIGHUP), &durable.Client{ID: s.id, Start: s.start, Latest: s.latest}), args)
	}
}

// starter starts the runs of one apply command.
type starter struct {
	id       string
	args     []string
	failover time.Duration
	detach   bool
	dial     func(context.Context) (*connect.Conn, error) // not needed by --list-hosts and the like

	conn    *connect.Conn
	runs    []*runs.Run
	started int // runs other than a preview
}

func (s *starter) start(ctx context.Context, request durable.Request) (_ durable.Run, err error) {
	if s.conn == nil {
		s.conn, err = s.dial(ctx)
		if err != nil {
			return nil, err
		}
	}
	id := s.id
	if request.Preview {
		id += ".check"
	} else {
		s.started++
		if s.started > 1 {
			id += fmt.Sprint(".", s.started)
		}
	}
	run, err := runs.Start(ctx, s.conn, journal.Spec{
		ID: id, Args: s.args, Request: request, Failover: s.failover, Limits: supervisor.DefaultLimits(),
		Replaces: request.Preview, // the user may have declined the last time
	})
	if err != nil {
		return nil, err
	}
	s.runs = append(s.runs, run)
	s.conn.Notify("Run ID: %s", id)
	if s.detach && !request.Preview && run.AwaitWorkers(ctx) == nil {
		return nil, durable.ErrDetached
	}
	return run, nil // despite --detach, the command cancels it, or shows why a queue has no worker
}

func (s *starter) latest() string {
	if len(s.runs) == 0 {
		return ""
	}
	return s.runs[len(s.runs)-1].ID
}

func (s *starter) close() {
	for _, run := range s.runs {
		run.Close()
	}
	if s.conn != nil {
		s.conn.Close()
	}
}
