package inventory

import (
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/internal/localos/input"
	"github.com/hrun-dev/hrun/internal/value/source"
)

func TestSSHOptionsRunNoProgramsWithoutTrust(t *testing.T) {
	forbidden := errors.New("forbidden")
	watched := Sources{Context: input.WithWatch(t.Context(), input.Watch{Program: func([]string) error { return forbidden }})}
	for args, want := range map[string][3]error{ // trusted, confined, and from a plan
		"-o ProxyCommand=x":      {nil, source.ErrConfined, forbidden},
		"-o knownhostscommand=x": {nil, source.ErrConfined, forbidden},
		"-F x":                   {nil, source.ErrConfined, forbidden},
		"-o CertificateFile=x":   {nil, source.ErrConfined, nil},
		"-o RevokedHostKeys=x":   {nil, source.ErrConfined, nil},

		`-o "ProxyCommand=ssh -o ProxyCommand=x -W %h:%p b"`: {nil, source.ErrConfined, forbidden},
		`-o "ProxyCommand=ssh -W %h:%p b"`:                   {},
		"-o SendEnv=* -o SetEnv=A=${HOME} -F none":           {},
	} {
		for i, parse := range []func(string, []byte) (*Inventory, error){Sources{}.Parse, Parse, watched.Parse} {
			inv, err := parse("hosts.yaml", []byte("all: {hosts: {a: {ansible_ssh_args: '"+args+"'}}}"))
			if err != nil {
				t.Fatal(err)
			}
			h, err := inv.Hosts()[0].WithPasswords()
			if !errors.Is(err, want[i]) {
				t.Errorf("%s: got %v, want %v", args, err, want[i])
			}
			if c := h.Connection; i == 1 && (c.SSHConfig != "none" || c.SSHOptions != nil) {
				t.Errorf("%s: a confined host has the file %q and the options %v", args, c.SSHConfig, c.SSHOptions)
			}
		}
	}
}
