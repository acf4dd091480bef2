package session

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
)

// grace is how long a script has to exit after SIGTERM, and how long the connection
// then has to confirm it.
const grace = 10 * time.Second

// interrupt is like kill for a run that is canceled. A package manager that is stopped halfway leaves
// the host in need of repair, so one that is installing may finish if [Config.InstallWait] allows it. The
// script's timeout still applies.
func (s *shell) interrupt(host string, job wire.Job, done <-chan struct{}) bool {
	installWait := s.cfg.InstallWait
	if installWait == nil || installWait.Err() != nil {
		return s.kill(job, done)
	}
	defer context.AfterFunc(installWait, func() { s.terminate(job, grace, 2*grace, nil) })()
	s.terminate(job, grace, 2*grace, func() {
		s.cfg.Events.Warn(warning.PackagesInstalling.Label(host + ": waiting for the package manager, which is in the middle of installing; interrupt again to stop waiting"))
	})
	return s.awaitEnd(done)
}

// kill ends the shell and its running script through a second shell, and waits for
// done. If that does not help, it closes the connection, and reports false if a
// script may still be running.
func (s *shell) kill(job wire.Job, done <-chan struct{}) bool {
	s.terminate(job, grace, 2*grace, nil)
	return s.awaitEnd(done)
}

func (s *shell) awaitEnd(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-time.After(cmp.Or(s.cfg.Timing.KillWait, grace)):
		_ = s.conn.Close()
		return s.wire.Group() == 0
	}
}

// abandon gives up a shell that has stalled. It may hold the lock, so it is killed if the
// host still allows that. Other hosts may be waiting, so the attempt is brief.
func (s *shell) abandon() {
	const brief = 3 * time.Second
	s.terminate("", brief, brief, nil)
	_ = s.conn.Close()
}

// terminate runs [procgroup.Stop] in a second shell. The limits are for opening that shell and for its
// work. If waiting is not nil, a package manager may finish first; waiting is then called, and that time
// does not count. The job, if not empty, is stopped after the shell.
func (s *shell) terminate(job wire.Job, open, work time.Duration, waiting func()) {
	group := s.wire.Group()
	if group == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), open)
	defer cancel()
	shell, err := s.conn.Shell(ctx)
	if err != nil {
		return
	}
	defer func() { _ = shell.Close() }()
	overdue := time.AfterFunc(work, func() { _ = shell.Close() })
	defer overdue.Stop()
	go func() { _, _ = io.Copy(io.Discard, shell.Stderr) }()
	manner := ""
	if waiting != nil {
		manner = "patiently"
	}
	stopJob := ""
	if job != "" {
		stopJob = string(job.Stop(s.wire, manner))
	}
	_, _ = fmt.Fprintf(shell.Stdin, "%secho; stop_script %d %d %s\n%sexit\n", wire.Pristine+procgroup.Stop, s.wire.Process(), group, manner, stopJob)
	_ = shell.Stdin.Close()
	for lines := bufio.NewScanner(shell.Stdout); lines.Scan(); {
		switch line := lines.Text(); {
		case line == procgroup.Installing && waiting != nil:
			overdue.Stop()
			waiting()
		case line == procgroup.Installed:
			overdue.Reset(work)
		}
	}
}
