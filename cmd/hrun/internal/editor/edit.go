// Package editor lets the user edit a secret text, without losing work or leaving the text
// behind.
//
// The text lives in a private directory, in memory if the system has such a place. Whatever is
// found there after an edit that did not end in a save is encrypted and kept, and only then
// is the directory removed. Normally hrun does that itself. If it is killed, a watcher process
// does; if both are, the next edit of the same text.
package editor

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
)

// Document is a text to edit.
type Document struct {
	Name    string // of the file that the editor sees, without a directory
	Content []byte
	Keeper  Keeper

	// Save stores a changed text. It must fail if the original has changed meanwhile. It must
	// not use the command's context, which a Ctrl-C in the editor cancels.
	Save func(content []byte) error
}

// Check returns an error if the user's editor cannot run.
func Check(in *invocation.Invocation) error {
	if editor := command(in); !in.OnTerminal() && needsTerminal(editor) {
		return fmt.Errorf("editor %q needs a terminal", editor)
	}
	return nil
}

func command(in *invocation.Invocation) string {
	return cmp.Or(in.Config.Getenv("VISUAL"), in.Config.Getenv("EDITOR"), "vi")
}

// needsTerminal reports whether the command is a well-known terminal editor. Any other
// command, or one with arguments, may be graphical or scripted.
func needsTerminal(editor string) bool {
	return slices.Contains([]string{"vi", "vim", "nvim", "nano", "pico", "micro", "hx", "joe", "mcedit", "editor"}, filepath.Base(editor))
}

// Edit opens the document in $VISUAL or $EDITOR, and reports whether it has saved a change.
func Edit(in *invocation.Invocation, d Document) (saved bool, err error) {
	signals := make(chan os.Signal, 8) // none may end hrun while there is plain text
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGQUIT)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(signals, syscall.SIGHUP)
	}
	defer signal.Stop(signals)

	note := func(text string) { _ = in.Note("%s", text) } // the terminal may be gone
	parents := parentDirs(in.Config.Getenv)
	for _, left := range abandoned(parents, d.Keeper, d.Name) {
		if err := left.rescue(note); err != nil {
			in.Warn(err.Error())
		}
	}
	w, err := newWorkspace(parents, d.Keeper, d.Name)
	if err != nil {
		return false, err
	}
	guard, err := watch(w, in.Stderr)
	if err != nil {
		return false, errors.Join(err, w.remove())
	}
	defer guard.dismiss()
	if err := w.fill(d.Content); err != nil {
		return false, errors.Join(err, w.remove())
	}

	var content []byte
	if err = run(in, w.file(), signals, guard.follow); err == nil {
		content, err = os.ReadFile(w.file())
	}
	saved = err == nil && !slices.Equal(content, d.Content)
	if saved {
		err = d.Save(content)
	}
	if err != nil {
		return false, errors.Join(fmt.Errorf("%w; nothing was changed", err), w.rescue(note))
	}
	return saved, w.remove()
}
