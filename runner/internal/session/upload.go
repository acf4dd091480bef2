package session

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/errexit"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/runner/internal/session/filebatch"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// uploadAbove is the length in bytes from which an apply script is uploaded, so that the
// shell does not have to hold it as one word.
const uploadAbove = 1 << 20

// Prepare must be called for every link of a chain. It uploads what the link needs,
// and reports how far that is. Uploads that no chain uses are removed later.
func (s *Session) Prepare(ctx context.Context, l *Link, progress func(line string)) error {
	l.wire = wire.Link{Task: l.ID, Guard: wire.Guard(l.Seen), Seen: l.Seen, Always: l.Change.Always, Early: l.Early, Edit: l.Edit}
	if l.Change.Empty() {
		return nil
	}
	if l.Writer != nil && l.User == "" && filebatch.Accepts(l.Writer, l.Change) {
		l.wire.Write, l.wire.Notify = l.Change.Write, l.Notify
		return nil
	}
	if u := l.Change.Upload(); u != nil {
		progress("")
		src, err := openSource(*u, func(sent, total int64) { progress("uploaded " + portion(sent, total)) })
		if err != nil {
			return fmt.Errorf("upload: %w", err)
		}
		defer func() { _ = src.file.Close() }()
		l.wire.Upload, err = s.upload(ctx, l.Login, u.Path, src)
		if err != nil {
			return err
		}
	}
	if l.Login == nil || !l.Login.Become.Enabled { // see [Session.splitChain]
		l.wire.Notify = l.Notify
	}
	if l.JobLimit > 0 {
		l.job = wire.NewJob()
	}
	script, staged := l.scripts()
	l.wire.Script = script
	if staged == "" {
		return nil
	}
	var err error
	l.wire.Staged, err = s.upload(ctx, l.Login, "the apply script", strings.NewReader(string(wire.Staged(staged))))
	return err
}

// scripts returns the link's script, and the part of it that must be uploaded, if any.
//
// A shell parses a compound command whole, and each fork then takes longer, so that the time of a change
// would grow with the square of its steps. So the upload has only the steps, one after the other.
// That is not possible for a job or another user, since those run in a shell of their own.
func (l *Link) scripts() (script, staged sh.Script) {
	script = l.around(applyScript(l.Change))
	switch {
	case len(script) < uploadAbove:
		return script, ""
	case l.User != "" || l.JobLimit > 0 || len(workingSteps(l.Change)) < 2:
		return wire.RunStaged, script
	}
	return l.around(wire.RunStaged), stepByStep(l.Change)
}

// around adds the link's user, job and pending handlers to an apply script.
func (l *Link) around(apply sh.Script) sh.Script {
	script := asUser(l.User, l.Login, apply)
	if l.JobLimit > 0 {
		script = l.job.Start(script, l.JobLimit)
	}
	return l.notifying(script)
}

// notifying adds the recording of the link's pending handlers to its script.
func (l *Link) notifying(script sh.Script) sh.Script {
	notify := l.wire.Notify
	record := func(change, unchanged sh.Script) sh.Script { return program.MarkPending(notify, change, unchanged) }
	switch {
	case len(notify) > 0 && uncounted.Judged(l.Change.Script()):
		return uncounted.Retracting(script, record)
	case l.Change.Always: // no probe can tell
		return record(script, "false")
	}
	return record(script, l.wire.Unchanged())
}

// applyScript is like [tasks.Change.Script], for a caller that gives the script a subshell. So a single
// step needs none of its own, unless it could replace the trap that removes its upload.
func applyScript(c tasks.Change) sh.Script {
	working := workingSteps(c)
	if len(working) != 1 || c.Upload() != nil {
		return c.Script()
	}
	return sh.Group(working[0].Do)
}

// stepByStep is like [applyScript], but each step is a command of its own.
func stepByStep(c tasks.Change) sh.Script {
	var commands []sh.Script
	for _, s := range workingSteps(c) {
		commands = append(commands, sh.Subshell(s.Do))
	}
	return errexit.Sequence(commands...)
}

// workingSteps leaves out the steps that do nothing.
func workingSteps(c tasks.Change) []tasks.Step {
	return slices.DeleteFunc(slices.Clone(c.Steps), func(s tasks.Step) bool { return s.Do == ":" })
}

func (s *Session) upload(ctx context.Context, login *program.Login, what string, body io.Reader) (string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn == nil {
		return "", &fault.UploadError{What: what, Err: errNoConnection}
	}
	if s.shell != nil && s.shell.wire.Yielded() { // whoever holds the lock removes the uploads of others
		err := s.roundTrip(ctx, Batch{}, func(Result) {})
		if err != nil {
			return "", &fault.UploadError{What: what, Err: err}
		}
	}
	var path string
	var err error
	if g := s.oneShotFor(login); g != nil {
		path, err = g.store(ctx, s.account, body)
	} else {
		path, err = s.uploads.store(ctx, s.conn, s.manager.id, body)
	}
	if err != nil {
		return "", &fault.UploadError{What: what, Err: err}
	}
	return path, nil
}

// uploader stores files on one host, and keeps track of them until they are used.
type uploader struct {
	options wire.Options  // of its shells
	stall   time.Duration // see [Timing]
	noSFTP  bool          // use [uploader.pipe]
	swept   bool          // files that killed runs had piped are removed
	unused  []string
}

func newUploader(c inventory.Connection, stall time.Duration) uploader {
	// SFTP writes as the login user, whose files only root can take over safely.
	otherUser := c.Become.Enabled && c.Become.User != "" && c.Become.User != "root"
	return uploader{options: wire.Options{State: c.State}, stall: stall, noSFTP: otherUser}
}

// store writes body to a new file that only the shell's user and root can read.
func (u *uploader) store(ctx context.Context, conn transport.Conn, run string, body io.Reader) (path string, err error) {
	if !u.noSFTP {
		path, err = conn.Upload(ctx, body)
		u.noSFTP = errors.Is(err, transport.ErrNoSFTP)
	}
	if u.noSFTP {
		path, err = u.pipe(ctx, conn, run, body)
	}
	if err == nil {
		u.unused = append(u.unused, path)
	}
	return path, err
}

// discard removes the unused files.
func (u *uploader) discard(conn transport.Conn) {
	if len(u.unused) > 0 {
		u.remove(conn, u.unused...)
		u.unused = nil
	}
}

// remove removes files if the connection still allows it.
func (u *uploader) remove(conn transport.Conn, paths ...string) {
	ctx, cancel := context.WithTimeout(context.Background(), grace)
	defer cancel()
	if raw, err := conn.Shell(ctx); err == nil {
		var b wire.Batch
		b.Run(0, sh.Cmd("rm", append([]string{"-f"}, paths...)...))
		_, _ = once(ctx, raw, u.options, &b)
	}
}
