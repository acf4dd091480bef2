package rpmconf

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Imported is the task that imports one key into rpm, or removes it.
type Imported struct {
	Key    string // the public key, in ASCII armour; one key, with its subkeys
	Absent bool   // remove the key
}

// String returns "rpm key ID", with the last 16 digits of the fingerprint.
func (k Imported) String() string {
	id, err := Fingerprint(k.Key)
	if err != nil {
		return "rpm key"
	}
	return "rpm key " + id[len(id)-16:]
}

// Validate checks that Key is a single public key.
func (k Imported) Validate() error {
	_, err := Fingerprint(k.Key)
	return err
}

// Probe prints "VERSION RELEASE" for each key. rpm stores keys as gpg-pubkey
// packages, whose version is the end of the fingerprint, or all of it in rpm 6.
func (k Imported) Probe() sh.Script {
	return `keys=$(rpm -qa --qf '%{VERSION} %{RELEASE}\n' gpg-pubkey) && printf '%s\n' "$keys" | sort`
}

// Plan imports or removes the key as needed.
func (k Imported) Plan(got string) (c tasks.Change, err error) {
	id, err := Fingerprint(k.Key)
	if err != nil {
		return c, err
	}
	var there []string
	for line := range strings.Lines(got) {
		f := strings.Fields(line)
		switch {
		case len(f) == 0: // there are no keys
		case len(f) != 2 || len(f[0]) < 8:
			return c, fmt.Errorf("the probe printed %q, want the version and release of a key", line)
		case strings.HasSuffix(id, strings.ToLower(f[0])):
			there = append(there, "gpg-pubkey-"+f[0]+"-"+f[1])
		}
	}
	slices.Sort(there)
	switch {
	case k.Absent && there != nil:
		c.Add(tasks.Step{Op: tasks.Remove, Field: "key", Was: "trusted", Want: "not trusted", Do: sh.Cmd("rpm", append([]string{"--erase", "--"}, there...)...)})
	case !k.Absent && there == nil:
		c.Add(tasks.Step{Op: tasks.Create, Field: "key", Was: "not trusted", Want: "trusted", Do: sh.Feed([]byte(k.Key), importKey)})
	}
	return c, nil
}

// importKey imports a key from standard input. rpm only accepts files.
const importKey = `key=$(mktemp) || exit
cat >"$key" && rpm --import "$key"
status=$?
rm -f "$key"
exit "$status"`

// Sample simulates a host without trusted keys.
func (k Imported) Sample() (before, after string) {
	id, err := Fingerprint(k.Key)
	if k.Absent || err != nil {
		return "\n", "\n"
	}
	return "\n", id[len(id)-8:] + " 1\n"
}
