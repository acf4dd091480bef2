package vaultcmd

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/flags"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// maxPlain is the size of the longest text whose vault hrun can still read.
const maxPlain = 63 << 20

// stream is the name for standard input and output.
const stream = "-"

// file is an input, as it was read.
type file struct {
	name string
	data []byte
}

func (f file) String() string {
	if f.name == stream {
		return "standard input"
	}
	return f.name
}

func (f file) encrypted() bool {
	return bytes.HasPrefix(bytes.TrimSpace(input.Text(f.data)), []byte(ansiblevault.Header))
}

// tagged matches what precedes a value that was copied from a YAML file.
var tagged = lazyregexp.New(`^\s*(?:[^\n]*: +|- +)?!vault +\|[-+]? *\n`)

// read reads the named files, each once. None means standard input.
func (v *vault) read(ctx context.Context, in *invocation.Invocation, names []string) (all []file, err error) {
	if len(names) == 0 {
		names = []string{stream}
	}
	var seen []string
	for _, name := range names {
		if slices.Contains(seen, paths.Real(name)) {
			continue
		}
		f, failed := file{name: name}, error(nil)
		seen = append(seen, paths.Real(name))
		if name != stream {
			f.data, failed = input.File(ctx, name, input.Inventory)
		} else {
			v.passwords.StdinTaken = true
			if in.OnTerminal() {
				_ = in.Note("reading from standard input; end with Ctrl-D")
			}
			f.data, failed = input.All(ctx, in.Stdin, f.String(), input.Inventory)
		}
		all, err = append(all, f), errors.Join(err, failed)
	}
	return all, err
}

// opened is a decrypted file.
type opened struct {
	file
	plain string
	key   flags.VaultKey // with the label of the file's header
}

// decryptWith tries each key.
func decryptWith(f file, keys []flags.VaultKey) (o opened, err error) {
	text := string(input.Text(f.data))
	for _, key := range keys {
		plain, err := ansiblevault.Decrypt(text, []string{string(key.Password)})
		key.Label = ansiblevault.ID(text)
		if err == nil {
			return opened{f, plain, key}, nil
		} else if !errors.Is(err, ansiblevault.ErrWrongPassword) {
			return o, fmt.Errorf("%s: %w", f, err)
		}
	}
	if id := ansiblevault.ID(text); id != "" {
		return o, fmt.Errorf("%s: %w; its vault ID is %q", f, ansiblevault.ErrWrongPassword, id)
	}
	return o, fmt.Errorf("%s: %w", f, ansiblevault.ErrWrongPassword)
}

// keysFor returns the passwords, unless a file is not a vault.
func (v *vault) keysFor(ctx context.Context, in *invocation.Invocation, files []file) (_ []flags.VaultKey, err error) {
	for _, f := range files {
		switch {
		case f.encrypted():
		case bytes.Contains(input.Text(f.data), []byte(ansiblevault.Header)):
			err = errors.Join(err, fmt.Errorf("%s is not encrypted as a whole; to read one !vault value, pipe it into \"hrun vault view -\"", f))
		default:
			err = errors.Join(err, fmt.Errorf("%s is not encrypted", f))
		}
	}
	if err != nil {
		return nil, err
	}
	return v.passwords.Keys(ctx, in)
}

// open reads and decrypts files. With values, a file may also be a single !vault value.
func (v *vault) open(ctx context.Context, in *invocation.Invocation, names []string, values bool) (all []opened, err error) {
	files, err := v.read(ctx, in, names)
	if err != nil {
		return nil, err
	}
	for i, f := range files {
		if values || f.name == stream {
			files[i].data = tagged().ReplaceAll(input.Text(f.data), nil)
		}
	}
	keys, err := v.keysFor(ctx, in, files)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		o, failed := decryptWith(f, keys)
		all, err = append(all, o), errors.Join(err, failed)
	}
	return all, err
}

func seal(plain string, key flags.VaultKey) ([]byte, error) {
	if len(plain) > maxPlain {
		return nil, &input.TooLongError{Name: "the text", Limit: maxPlain}
	}
	salt := make([]byte, 32)
	_, _ = rand.Read(salt) // it never fails
	text, err := ansiblevault.Encrypt(plain, string(key.Password), salt, key.Label)
	return []byte(text), err
}

func (v *vault) view(ctx context.Context, in *invocation.Invocation, names []string) error {
	all, err := v.open(ctx, in, names, true)
	if err != nil {
		return err
	}
	var changes []change
	for _, o := range all {
		changes = append(changes, change{name: stream, data: []byte(o.plain)})
	}
	return write(ctx, in, changes)
}

func (v *vault) checkOutput(names []string) error {
	if v.output != "" && len(names) > 1 {
		return cmderr.Usagef("--output takes only one input file")
	}
	return nil
}

// result returns the change that replaces a file, or writes to --output.
func (v *vault) result(f file, data []byte) change {
	if v.output != "" {
		return change{name: v.output, data: data}
	}
	return change{name: f.name, data: data, guarded: true, was: f.data}
}

func (v *vault) decrypt(ctx context.Context, in *invocation.Invocation, names []string) error {
	if err := v.checkOutput(names); err != nil {
		return err
	}
	all, err := v.open(ctx, in, names, v.output == stream)
	if err != nil {
		return err
	}
	var changes []change
	for _, o := range all {
		c := v.result(o.file, []byte(o.plain))
		c.private = true // a vault is mostly readable by all
		changes = append(changes, c)
	}
	return v.finish(ctx, in, "decrypted", changes)
}

func (v *vault) encrypt(ctx context.Context, in *invocation.Invocation, names []string) error {
	if err := v.checkOutput(names); err != nil {
		return err
	}
	files, err := v.read(ctx, in, names)
	for _, f := range files {
		if f.encrypted() {
			err = errors.Join(err, fmt.Errorf("%s is already encrypted", f))
		}
	}
	if err != nil {
		return err
	}
	key, err := v.passwords.Key(ctx, in)
	if err != nil {
		return err
	}
	var changes []change
	for _, f := range files {
		data, err := seal(string(f.data), key)
		if err != nil {
			return fmt.Errorf("%s: %w", f, err)
		}
		changes = append(changes, v.result(f, data))
	}
	if err := v.finish(ctx, in, "encrypted", changes); err != nil {
		return err
	}
	for _, c := range changes {
		if c.guarded && c.links > 1 {
			in.Warn(c.name + " had other hard links, which still hold the plain text")
		}
	}
	return nil
}

// rekey also accepts files that have the new password, so that it can be repeated after a crash.
func (v *vault) rekey(ctx context.Context, in *invocation.Invocation, names []string) error {
	files, err := v.read(ctx, in, names)
	if err != nil {
		return err
	}
	keys, err := v.keysFor(ctx, in, files)
	if err != nil {
		return err
	}
	key, err := v.passwords.NewKey(ctx, in)
	if err != nil {
		return err
	}
	var changes []change
	for _, f := range files {
		o, failed := decryptWith(f, append(slices.Clip(keys), key))
		if failed == nil {
			var data []byte
			data, failed = seal(o.plain, key)
			changes = append(changes, v.result(f, data))
		}
		err = errors.Join(err, failed)
	}
	if err != nil {
		return err
	}
	return v.finish(ctx, in, "rekeyed", changes)
}

// finish writes the changes, unless one would replace the only copy of a password.
func (v *vault) finish(ctx context.Context, in *invocation.Invocation, done string, changes []change) error {
	for _, c := range changes {
		if info, err := os.Stat(c.name); err == nil && c.name != stream && info.Mode().IsRegular() && v.passwords.IsSource(info) {
			return fmt.Errorf("%s is a vault password file; nothing was changed", c.name)
		}
	}
	if err := write(ctx, in, changes); err != nil {
		return err
	}
	for _, c := range changes {
		if c.guarded && c.name != stream {
			_ = in.Note("%s %s", done, c.name) // it is done either way
		}
	}
	return nil
}
