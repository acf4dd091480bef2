package secretcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// editSecret opens a new or existing secret in an editor.
func editSecret(_ context.Context, in *invocation.Invocation, store *secrets.Store, names []string) (err error) {
	name, editor := names[0], cmp.Or(in.Config.Getenv("VISUAL"), in.Config.Getenv("EDITOR"), "vi")
	if !in.OnTerminal() && needsTerminal(editor) {
		return fmt.Errorf("editor %q needs a terminal; to read the value from standard input, use: hrun secret set %s", editor, sh.Quote(name))
	}
	before, err := store.Get(name)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	dir, err := os.MkdirTemp(memoryDir(in), "hrun-edit-") // mode 0700
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	file := filepath.Join(dir, "secret")
	if err := os.WriteFile(file, []byte(before.Reveal()), 0o600); err != nil {
		return err
	}
	if err := runEditor(in, editor, file); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	after, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if string(after) == before.Reveal() {
		return in.Note("secret %q is unchanged", name)
	}
	if err := store.Set(name, sh.NewSecret(string(after))); err != nil {
		return err
	}
	return in.Note("secret %q has a new value", name)
}

// needsTerminal reports whether the command is a well-known terminal editor. Any other
// command, or one with arguments, may be graphical or scripted.
func needsTerminal(editor string) bool {
	return slices.Contains([]string{"vi", "vim", "nvim", "nano", "pico", "micro", "hx", "joe", "mcedit", "editor"}, filepath.Base(editor))
}

// memoryDir returns a writable memory-backed directory, or "" if there is none.
func memoryDir(in *invocation.Invocation) string {
	const tmpfs, ramfs = 0x01021994, 0x858458f6 // statfs(2)
	for _, dir := range []string{in.Config.Getenv("XDG_RUNTIME_DIR"), "/dev/shm"} {
		var st syscall.Statfs_t
		if dir != "" && syscall.Statfs(dir, &st) == nil && (st.Type == tmpfs || st.Type == ramfs) {
			if probe, err := os.MkdirTemp(dir, "hrun-edit-"); err == nil && os.Remove(probe) == nil {
				return dir
			}
		}
	}
	return ""
}

// runEditor runs the editor. It forwards signals instead of exiting, so that the file is
// always removed.
func runEditor(in *invocation.Invocation, editor, file string) error {
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT)
	defer signal.Stop(signals)
	// The editor command may include arguments. The trap keeps the shell alive to report the
	// exit status, and is not inherited.
	cmd := exec.Command("sh", "-c", "trap : INT QUIT; "+editor+` "$@"`, editor, file)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = in.Stdin, in.Stdout, in.Stderr
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("editor %q: %w", editor, err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case s := <-signals:
			if s == syscall.SIGTERM || s == syscall.SIGHUP { // the terminal sends the others to both
				_ = cmd.Process.Signal(s)
			}
		case err := <-ended:
			if err != nil {
				return fmt.Errorf("editor %q: %w", editor, err)
			}
			return nil
		}
	}
}
