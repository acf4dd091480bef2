package repository

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/internal/hosttask/rpmconf"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// RPMKey imports an OpenPGP key into rpm, so that dnf and zypper trust it for
// all repositories. rpm identifies keys by ID, so a key whose expiry was
// extended is not imported again.
type RPMKey struct {
	Key    string // the public key, in ASCII armour; one key, with its subkeys
	Absent bool   // remove the key

	// From, in place of Key, is a URL or a path from which the host reads keys on every run, as with
	// Ansible's rpm_key. With Absent, it may be an ID.
	From        string
	Fingerprint string // that one of the keys in From must have; optional
}

var (
	_ tasks.Task      = RPMKey{}
	_ tasks.Sampler   = RPMKey{}
	_ tasks.Secretive = RPMKey{}
)

func (k RPMKey) imported() rpmconf.Imported { return rpmconf.Imported{Key: k.Key, Absent: k.Absent} }

func (k RPMKey) fetched() rpmconf.SigningKey {
	t := rpmconf.SigningKey{Key: k.From, Absent: k.Absent, Verify: true}
	if k.Fingerprint != "" {
		t.Fingerprints = []string{installer.KeyID(k.Fingerprint)}
	}
	return t
}

func (k RPMKey) task() interface {
	tasks.Task
	tasks.Sampler
} {
	if k.From != "" {
		return k.fetched()
	}
	return k.imported()
}

// String returns "rpm key ID", with the last 16 digits of the fingerprint, or "rpm key FROM".
func (k RPMKey) String() string { return k.task().String() }

// Validate checks that Key is a single public key, unless there is From.
func (k RPMKey) Validate() error {
	switch {
	case k.From == "" && k.Fingerprint == "":
		return k.imported().Validate()
	case k.Key != "" || k.From == "":
		return errors.New("repository: set either Key, or From and perhaps Fingerprint")
	case k.Fingerprint != "" && installer.KeyID(k.Fingerprint) == "":
		return fmt.Errorf("repository: %q is not a fingerprint", k.Fingerprint)
	}
	return nil
}

// Secrets returns the credentials in From.
func (k RPMKey) Secrets() []sh.Secret { return ported.Credentials(k.From) }

// Probe prints "VERSION RELEASE" for each key that rpm has, and then what is at From.
func (k RPMKey) Probe() sh.Script { return k.task().Probe() }

// Plan imports or removes the key as needed.
func (k RPMKey) Plan(got string) (tasks.Change, error) {
	if err := k.Validate(); err != nil {
		return tasks.Change{}, err
	}
	if simulated, ok := strings.CutPrefix(got, sampled); ok {
		got, k.Fingerprint = simulated, ""
	}
	return k.task().Plan(got)
}

// Sample simulates a host without trusted keys.
func (k RPMKey) Sample() (before, after string) {
	before, after = k.task().Sample()
	if k.Fingerprint != "" {
		return sampled + before, sampled + after
	}
	return before, after
}

// sampled marks a sample, whose key cannot have the wanted fingerprint. No probe starts with it.
const sampled = "sample: "
