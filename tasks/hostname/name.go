// Package hostname sets the host name.
package hostname

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Name sets the host name, both live (uname(2)) and persistently (hostname(5)).
// Running programs keep the name that they have already read.
//
// It does not make the name resolvable: see the package hosts. cloud-init sets
// the name from its metadata at each boot unless preserve_hostname is set.
type Name struct {
	Name string // at most 64 bytes; may be fully qualified
	Path string // empty means /etc/hostname
}

var (
	_ tasks.Task    = Name{}
	_ tasks.Sampler = Name{}
)

// form is one or more labels as in RFC 1123, section 2.1.
var form = lazyregexp.New(`^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?)*$`)

// Validate checks the name and the path.
func (n Name) Validate() error {
	if len(n.Name) > 64 || !form().MatchString(n.Name) { // HOST_NAME_MAX, gethostname(2)
		return fmt.Errorf("%q is not a valid host name", n.Name)
	}
	return n.file().Validate()
}

func (n Name) file() file.Content {
	if n.Path == "" {
		n.Path = "/etc/hostname"
	}
	return file.Content{Path: n.Path, Body: n.Name + "\n"}
}

func (n Name) String() string { return "hostname " + n.Name }

// Probe prints the live name and the state of the file.
func (n Name) Probe() sh.Script { return sh.Lines("uname -n", sh.Group(n.file().Probe())) }

// Question implements [tasks.Questioner].
func (n Name) Question() tasks.Question {
	q := n.file().Question()
	if q.Answer != "" {
		q.Probe, q.Answer = n.Probe(), sh.Lines("uname -n", q.Answer)
	}
	return q
}

// Plan compares the live name and the file.
func (n Name) Plan(got string) (c tasks.Change, err error) {
	if err := n.Validate(); err != nil {
		return c, err
	}
	live, rest, _ := strings.Cut(got, "\n")
	if live == "" {
		return c, fmt.Errorf("uname -n printed nothing")
	}
	kept, err := n.file().Plan(rest)
	if err != nil {
		return c, err
	}
	writable.Need(&kept, n.file().Path)
	c.Steps = append(c.Steps, kept.Steps...)
	c.Differ("live", live, n.Name, n.set())
	return c, nil
}

// Sample simulates a host that has no name yet; see uname(2).
func (n Name) Sample() (before, after string) {
	none, kept := n.file().Sample()
	return "(none)\n" + none, n.Name + "\n" + kept
}

// set prefers hostnamectl(1), so that systemd services are notified. Without
// systemd or a message bus, it sets the kernel's name directly. hostname(1) is
// optional on Fedora.
func (n Name) set() sh.Script {
	return "if [ -d /run/systemd/system ] && " +
		sh.Cmd("hostnamectl", "--static", "--transient", "set-hostname", n.Name) + "; then :; elif command -v hostname >/dev/null; then " +
		sh.Cmd("hostname", n.Name) + "; else " + sh.Cmd("echo", n.Name) + " >/proc/sys/kernel/hostname; fi"
}
