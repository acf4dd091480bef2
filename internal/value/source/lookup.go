package source

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value"
)

// PlayDirs returns the directories that stand for the playbook's, strongest first.
func (r *Resolver) PlayDirs() []string {
	if len(r.Options.PlayDirs) == 0 {
		return []string{"."}
	}
	dirs := slices.Clone(r.Options.PlayDirs)
	slices.Reverse(dirs)
	return dirs
}

// LookUpFile finds a file as Ansible does, and decrypts it if needed.
func (r *Resolver) LookUpFile(name string) (string, error) {
	if r.Confined {
		return "", ErrConfined
	}
	for _, dir := range r.PlayDirs() {
		for _, base := range []string{filepath.Join(dir, "files"), dir} {
			path, err := value.Place{Base: base}.Resolve(name)
			if err != nil {
				return "", err
			}
			data, err := input.File(r.Context(), path, input.Secret)
			data = input.Value(data)
			if strings.HasPrefix(string(data), value.VaultHeader) {
				return r.vaulted(string(data))
			}
			if !errors.Is(err, fs.ErrNotExist) {
				return string(data), err
			}
		}
	}
	return "", fmt.Errorf("%s: %w", name, fs.ErrNotExist)
}

// LookUpPipe returns the output of a shell command, which runs once per run.
func (r *Resolver) LookUpPipe(command string) (string, error) {
	if r.Confined {
		return "", ErrConfined
	}
	return r.once("pipe\x00"+command, false, func() (string, error) {
		return r.fromCommand([]string{"/bin/sh", "-c", command}, r.PlayDirs()[0])
	})
}
