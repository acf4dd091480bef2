// Package timezone sets the host's time zone.
package timezone

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/writable"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Zone links /etc/localtime (localtime(5)) to a zone in the tz database,
// replacing a regular file if necessary. It also updates /etc/timezone if that
// exists, as on Debian 12 but not later.
//
// systemd picks up the change immediately, but other programs, such as cron,
// need a restart. The task does not set the clock, or whether the hardware
// clock uses local time.
type Zone struct {
	Name string // as in the tz database, e.g. Europe/Berlin or Etc/UTC

	// UseSystemd leaves the change to timedatectl(1) where systemd runs, as Ansible does. /etc/timezone
	// then does not count.
	UseSystemd bool

	root string // path prefix; empty means /
}

var (
	_ tasks.Task    = Zone{}
	_ tasks.Sampler = Zone{}
)

// MissingError reports that the zone is not installed on the host.
type MissingError struct {
	Zone     string
	Database bool // whether the tz database is installed
}

func (e *MissingError) Error() string {
	if !e.Database {
		return fmt.Sprintf("time zone %s: there is no /usr/share/zoneinfo; install the package tzdata first", e.Zone)
	}
	return fmt.Sprintf("time zone %s is not in /usr/share/zoneinfo; old zone names may need the package tzdata-legacy", e.Zone)
}

const database = "/usr/share/zoneinfo/"

var form = lazyregexp.New(`^[A-Za-z][A-Za-z0-9_+-]*(/[A-Za-z0-9][A-Za-z0-9_+-]*)*$`)

// Validate checks the zone name.
func (z Zone) Validate() error {
	if !form().MatchString(z.Name) {
		return fmt.Errorf("%q is not a valid time zone name", z.Name)
	}
	return nil
}

func (z Zone) String() string { return "timezone " + z.Name }

func (z Zone) link() file.Link {
	return file.Link{Path: z.root + "/etc/localtime", Target: database + z.Name, Force: true}
}

func (z Zone) text() file.Text { return file.Text{Path: z.root + "/etc/timezone", Create: true} }

// Probe prints "known" if the host has the zone, "unknown" if not, or "none" if
// it has no tz database. The states of the link and of /etc/timezone follow.
// With UseSystemd, it first prints "systemd" if that runs.
func (z Zone) Probe() sh.Script {
	const look = "if [ -d /run/systemd/system ] && [ -S /run/dbus/system_bus_socket ] && command -v timedatectl >/dev/null; then echo systemd; fi\n"
	return hosttask.If(z.UseSystemd, look) + "z=" + sh.Word(z.root+database) + "\n" +
		"if [ -f \"$z\"" + sh.Word(z.Name) + " ]; then echo known; elif [ -d \"$z\" ]; then echo unknown; else echo none; fi &&\n" +
		sh.Lines(sh.Group(z.link().Probe()), sh.Group(z.text().Probe()))
}

// Plan compares the link, and the file if there is one. It returns a
// [MissingError] for a zone that the host does not have.
func (z Zone) Plan(got string) (tasks.Change, error) {
	if err := z.Validate(); err != nil {
		return tasks.Change{}, err
	}
	got, systemd := strings.CutPrefix(got, "systemd\n")
	known, rest, _ := strings.Cut(got, "\n")
	link, text, _ := strings.Cut(rest, "\n")
	c, err := z.planLink(link)
	if err != nil {
		return tasks.Change{}, err
	}
	linked := c.Empty()
	if text != "absent\n" && !systemd {
		named, err := z.text().Plan(text, func(string) (string, error) { return z.Name + "\n", nil })
		if err != nil {
			return tasks.Change{}, err
		}
		c.Steps = append(c.Steps, named.Steps...)
	}
	if known != "known" {
		return tasks.Change{}, &MissingError{Zone: z.Name, Database: known == "unknown"}
	}
	writable.Need(&c, z.link().Path)
	if !linked {
		c.Steps[0].Preview = "if " + atomicwrite.MountedAt(z.link().Path) + `; then
	echo "/etc/localtime is mounted from elsewhere, as in some containers: set the zone there" >&2
	exit 1
fi
` + c.Steps[0].Preview
	}
	if !linked && systemd {
		c.Steps = c.Steps[:1]
		c.Steps[0].Do = sh.Cmd("timedatectl", "set-timezone", z.Name)
	}
	return c, nil
}

// planLink accepts systemd's relative link as well as Debian's absolute one.
func (z Zone) planLink(got string) (tasks.Change, error) {
	if got == "link .."+database+z.Name {
		return tasks.Change{}, nil
	}
	c, err := z.link().Plan(got + "\n")
	if missing := (*file.MissingError)(nil); errors.As(err, &missing) {
		return c, fmt.Errorf("time zone %s: %w", z.Name, err)
	}
	return c, err
}

// Sample simulates a Debian 12 host in UTC, or in GMT if UTC is the desired
// zone.
func (z Zone) Sample() (before, after string) {
	other := "Etc/UTC"
	if z.Name == other {
		other = "Etc/GMT"
	}
	host := func(zone string) string {
		return "known\nlink " + database + zone + "\nfile 644 0:0 root:root\ntext\n" + zone + "\n"
	}
	return host(other), host(z.Name)
}
