package vaultcmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/editor"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
)

func checkEditable(in *invocation.Invocation, name string) error {
	if name == stream {
		return cmderr.Usagef("standard input cannot be edited; name a file")
	}
	return editor.Check(in)
}

func (v *vault) edit(ctx context.Context, in *invocation.Invocation, names []string) error {
	if err := checkEditable(in, names[0]); err != nil {
		return err
	}
	if v.passwords.Chosen() {
		return cmderr.Usagef("edit keeps the file's password and vault ID; to change them, use \"hrun vault rekey\"")
	}
	all, err := v.open(ctx, in, names, false)
	if err != nil {
		return err
	}
	return editFile(ctx, in, all[0], false)
}

func (v *vault) create(ctx context.Context, in *invocation.Invocation, names []string) error {
	if err := checkEditable(in, names[0]); err != nil {
		return err
	}
	if _, err := os.Stat(names[0]); err == nil {
		return fmt.Errorf("%s already exists; use \"hrun vault edit\" or \"hrun vault encrypt\"", names[0])
	}
	key, err := v.passwords.Key(ctx, in)
	if err != nil {
		return err
	}
	return editFile(ctx, in, opened{file: file{name: names[0]}, key: key}, true)
}

func editFile(ctx context.Context, in *invocation.Invocation, o opened, absent bool) error {
	c := change{name: o.name, data: o.data, guarded: true, was: o.data, absent: absent}
	trial := []change{c} // so that no work goes into a file that cannot be replaced
	err := trial[0].stage()
	discard(trial)
	if err != nil {
		return fmt.Errorf("%s: %w", o.name, err)
	}
	path := trial[0].path
	if _, err := os.Stat(path + ".unsaved~"); err == nil {
		in.Warn(fmt.Sprintf("%s.unsaved~ has the changes of an interrupted edit; read it with \"hrun vault view\", and then remove it", path))
	}
	saved, err := editor.Edit(in, editor.Document{
		Name: filepath.Base(path), Content: []byte(o.plain),
		Keeper: editor.Keeper{Path: path, Password: []byte(o.key.Password), ID: o.key.Label},
		Save: func(content []byte) (err error) {
			c.data, err = seal(string(content), o.key)
			if err != nil {
				return err
			}
			return write(context.WithoutCancel(ctx), in, []change{c})
		},
	})
	switch {
	case err != nil:
		return err
	case saved:
		return in.Note("saved %s", o.name)
	case absent:
		return in.Note("the text is empty, so %s was not created", o.name)
	}
	return in.Note("%s is unchanged", o.name)
}
