package sshca

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Revoked is the host variable that lists revoked public keys, like
// [Trust].Revoked.
const Revoked = "sshca_revoked"

// revokedFile holds the revoked keys on the host.
const revokedFile = "/etc/ssh/revoked_keys"

// revoked returns the host's revoked keys, one per line.
func (t Trust) revoked(h *recipes.Host, trusted string) (string, error) {
	var named []string
	if err := h.Decode(Revoked, &named); err != nil {
		return "", err
	}
	var lines strings.Builder
	if t.Revoked != "" {
		named = append(named, strings.Split(strings.TrimSpace(t.Revoked), "\n")...)
	}
	for _, line := range named {
		line = strings.TrimSpace(line)
		if _, _, err := publicKey(line); err != nil {
			return "", fmt.Errorf("%s: %w", Revoked, err)
		}
		if strings.Contains(trusted, strings.Fields(line)[1]) {
			return "", errors.New(Revoked + ": cannot revoke the key of an SSH CA that the host trusts: every certificate would be refused. To stop trusting it, remove the CA from hrun_ssh_ca")
		}
		lines.WriteString(line + "\n")
	}
	return lines.String(), nil
}

// sole checks that sshd has no other file of revoked keys. It reads only one,
// so the keys in the other would be accepted again. The task has no apply
// script: an administrator has to decide about those keys.
type sole struct{ Path string }

var (
	_ tasks.Task    = sole{}
	_ tasks.Sampler = sole{}
)

func (s sole) String() string { return "sshd has no revoked keys but those in " + s.Path }

// Probe prints the setting as sshd would read it now.
func (s sole) Probe() sh.Script {
	return readSettings + setting("RevokedKeys") + `printf 'revokedkeys %s\n' "$value"`
}

// Plan has no steps. It fails if there is another file.
func (s sole) Plan(got string) (tasks.Change, error) {
	file, ok := strings.CutPrefix(strings.TrimSpace(got), "revokedkeys ")
	switch {
	case !ok:
		return tasks.Change{}, fmt.Errorf("probe printed %q, want sshd's revokedkeys", got)
	case file != "none" && file != s.Path:
		return tasks.Change{}, fmt.Errorf("RevokedKeys is %s, but sshd reads only one file: put its keys into %s, and remove the setting from %s or %s", file, Revoked, dropIns, config)
	}
	return tasks.Change{}, nil
}

// Sample simulates an sshd before and after RevokedKeys is set.
func (s sole) Sample() (before, after string) {
	return "revokedkeys none\n", "revokedkeys " + s.Path + "\n"
}
