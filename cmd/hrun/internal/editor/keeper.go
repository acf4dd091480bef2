package editor

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
	"github.com/hrun-dev/hrun/recipes/secrets"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Keeper says how to keep unsaved work as safe as the original. It is data, so that another
// process can do that.
type Keeper struct {
	Path   string // absolute: the vault file, or the secret store's directory
	Secret string // the secret's name; empty for a vault

	Password []byte // of the vault
	ID       string // in the vault's header; may be empty
}

// keep stores a text beside the original or, if that disk is full, in the first other place
// that has room. It returns where, as the end of a sentence.
func (k Keeper) keep(content []byte, suffix, spare string) (where string, err error) {
	store := k.keepVault
	if k.Secret != "" {
		store = k.keepSecret
	}
	if where, err = store(content, suffix, ""); err == nil {
		return where, nil
	}
	for _, parent := range []string{os.TempDir(), spare} {
		dir, failed := os.MkdirTemp(parent, "hrun-unsaved-")
		if failed != nil {
			continue
		}
		where, failed = store(content, suffix, dir)
		if failed == nil {
			return where, nil
		}
		_ = os.RemoveAll(dir) // it is of no use
	}
	return "", err
}

func numbered(name string, n int) string {
	if n == 1 {
		return name + ".unsaved"
	}
	return fmt.Sprintf("%s.unsaved%d", name, n)
}

// keepVault writes a new file. The tilde keeps it from being read as variables or as an
// inventory.
func (k Keeper) keepVault(content []byte, suffix, dir string) (string, error) {
	salt := make([]byte, 32)
	_, _ = rand.Read(salt) // it never fails
	text, err := ansiblevault.Encrypt(string(content), string(k.Password), salt, k.ID)
	if err != nil {
		return "", err
	}
	if dir == "" {
		dir = filepath.Dir(k.Path)
	}
	for n := 1; ; n++ {
		path := filepath.Join(dir, numbered(filepath.Base(k.Path)+suffix, n)+"~")
		if err := create(path, text); !errors.Is(err, fs.ErrExist) {
			return "encrypted in " + path + "; to read them: hrun vault view " + sh.Quote(path), err
		}
	}
}

func create(path, text string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(text)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		_ = os.Remove(path) // half of it cannot be decrypted
		return err
	}
	if dir, err := os.Open(filepath.Dir(path)); err == nil {
		_, _ = dir.Sync(), dir.Close() // not every file system can
	}
	return nil
}

// keepSecret adds a secret to the store, or to a new one in dir that has the same recipients.
func (k Keeper) keepSecret(content []byte, suffix, dir string) (string, error) {
	store, flag := secrets.New(k.Path, false), ""
	if dir != "" {
		recipients, err := store.Recipients()
		store, flag = secrets.New(secrets.Beside(dir), false), " -i "+sh.Quote(dir)
		if err == nil && recipients != nil {
			err = store.SetRecipients(recipients)
		}
		if err != nil {
			return "", err
		}
	}
	entries, err := store.List()
	if err != nil {
		return "", err
	}
	for n := 1; ; n++ {
		name := numbered(k.Secret+suffix, n)
		if !slices.ContainsFunc(entries, func(e secrets.Entry) bool { return e.Name == name }) {
			return "as another secret; to read them: hrun secret get " + sh.Quote(name) + flag, store.Set(name, sh.NewSecret(string(content)))
		}
	}
}
