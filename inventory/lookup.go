package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/input"
)

// lookup reads from the control node for a template. The output of commands is secret, as
// are files other than public keys. Environment variables such as HOME are only secret if
// their name, or that of the template's variable, suggests it.
func (r *rendering) lookup(plugin, term string) (value string, err error) {
	k, secret := r.keeper, true
	switch {
	case k.confined:
		return "", errConfined
	case plugin == "env":
		var set bool
		if value, set = os.LookupEnv(term); !set {
			return "", fs.ErrNotExist
		}
		secret = isSecret(term) || isSecret(r.name)
	case plugin == "file":
		value, err = k.lookUpFile(term)
		secret = filepath.Ext(term) != ".pub"
	case r.at.generated: // whoever can tag a machine in a cloud can write this template
		return "", errors.New("a value from a dynamic inventory may not run commands")
	default:
		value, err = k.once("pipe\x00"+term, false, func() (string, error) {
			return k.fromCommand([]string{"/bin/sh", "-c", term}, k.playDirs()[0])
		})
	}
	if err != nil && r.secret && !r.public[term] {
		return "", concealed{err}
	}
	if secret && value != "" {
		r.secret = true
		k.know(value)
	}
	return value, err
}

// concealed is an error whose text may quote a secret.
type concealed struct{ cause error }

func (concealed) Error() string {
	return "it failed (details are not shown because they may be secret)"
}
func (e concealed) Unwrap() error { return e.cause }

// playDirs returns the directories that stand for the playbook's, strongest first.
func (k *keeper) playDirs() []string {
	if len(k.from.PlayDirs) == 0 {
		return []string{"."}
	}
	dirs := slices.Clone(k.from.PlayDirs)
	slices.Reverse(dirs)
	return dirs
}

// lookUpFile finds a file as Ansible does, and decrypts it if needed.
func (k *keeper) lookUpFile(name string) (string, error) {
	for _, dir := range k.playDirs() {
		for _, base := range []string{filepath.Join(dir, "files"), dir} {
			path, err := place{base: base}.resolve(name)
			if err != nil {
				return "", err
			}
			data, err := input.File(k.context(), path, input.Secret)
			if data = input.Value(data); strings.HasPrefix(string(data), vaultHeader) {
				return k.vaulted(string(data))
			}
			if !errors.Is(err, fs.ErrNotExist) {
				return string(data), err
			}
		}
	}
	return "", fmt.Errorf("%s: %w", name, fs.ErrNotExist)
}
