package apt

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/aptkey"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// TrustedKey makes apt trust a key for all sources, like Ansible's apt_key. It needs neither gpg nor apt-key.
// Prefer a [Source], whose key counts for that source only.
type TrustedKey struct {
	ID string // the key's ID or fingerprint; empty means that of the first key that is given

	// Set at most one of these. The host reads From and Server on every run, but with an ID, that may fail
	// once it has the key.
	Data   string // the key itself
	From   string // a URL, or a path on the host
	Server string // a key server; it needs ID

	Keyring string // an absolute path; empty means any of apt's, and its main one for a new key
	Absent  bool   // remove the key
}

// lenientKey does not depend on its source once the key is there.
type lenientKey struct{ aptkey.Trusted }

func (k lenientKey) Plan(got string) (tasks.Change, error) {
	if state, simulated := strings.CutPrefix(got, sampled); simulated {
		var c tasks.Change
		c.Differ("key", state, "trusted", "false")
		return c, nil
	}
	if k.ID != "" && !k.Absent && k.Holds(got) {
		k.Source = ""
	}
	return k.Trusted.Plan(got)
}

// sampled stands for a key with the wanted ID, which cannot be made up.
const sampled = "sample: "

func (k lenientKey) Sample() (before, after string) {
	if k.ID == "" || k.Absent {
		return k.Trusted.Sample()
	}
	return sampled + "absent", sampled + "trusted"
}

func (k TrustedKey) task() ported.Task {
	t := aptkey.Trusted{ID: installer.KeyID(k.ID), Data: k.Data, Source: k.From, Keyring: k.Keyring, Absent: k.Absent, Verify: true}
	var err error
	switch {
	case t.ID == "" && k.ID+k.Server != "":
		err = errors.New("the ID of an apt key must have 8, 16 or more hexadecimal digits")
	case k.Data != "" && k.From+k.Server != "" || k.From != "" && k.Server != "":
		err = errors.New("an apt key can have only one of Data, From and Server")
	case k.ID+k.Data+k.From == "":
		err = errors.New("an apt key needs ID, Data or From")
	case k.Keyring != "" && !path.IsAbs(k.Keyring):
		err = fmt.Errorf("the keyring %q is not an absolute path", k.Keyring)
	case k.Absent && t.ID != "":
		t.Source = ""
	case k.Server != "":
		t.Source = aptget.KeyAddress(k.Server, t.ID)
	}
	return ported.Task{Inner: lenientKey{t}, Path: k.Keyring, Invalid: err}
}

var (
	_ tasks.Task      = TrustedKey{}
	_ tasks.Sampler   = TrustedKey{}
	_ tasks.Declarer  = TrustedKey{}
	_ tasks.Secretive = TrustedKey{}
)

// Validate checks the ID, and that there is one source.
func (k TrustedKey) Validate() error { return k.task().Invalid }

// String returns "apt key" and the ID or the source.
func (k TrustedKey) String() string { return k.task().String() }

// Probe prints the keyrings, and the source.
func (k TrustedKey) Probe() sh.Script { return k.task().Probe() }

// Plan returns an error if a missing key cannot be read, or has another ID.
func (k TrustedKey) Plan(got string) (tasks.Change, error) { return k.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (k TrustedKey) Effects(got string) tasks.Effects { return k.task().Effects(got) }

// Sample simulates a host without keyrings.
func (k TrustedKey) Sample() (before, after string) { return k.task().Sample() }

// Secrets returns the credentials in From.
func (k TrustedKey) Secrets() []sh.Secret { return ported.Credentials(k.From) }
