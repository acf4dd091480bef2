package repository

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Module selects a dnf module stream, like "dnf module enable postgresql:16".
// It does not install or switch packages: list those from another stream in
// Latest of a packages.Set, or remove them first.
type Module struct {
	Name     string // e.g. "postgresql"
	Stream   string // e.g. "16"; empty means the distribution's default
	Disabled bool   // disable all streams; Stream must be empty
}

var (
	_ tasks.Task    = Module{}
	_ tasks.Sampler = Module{}
)

// String returns "module NAME".
func (m Module) String() string { return "module " + m.Name }

var moduleName = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9+._-]*$`)

// Validate checks the module and stream names.
func (m Module) Validate() error {
	switch {
	case !moduleName().MatchString(m.Name):
		return fmt.Errorf("repository: %q is not a valid module name", m.Name)
	case m.Stream != "" && !moduleName().MatchString(m.Stream):
		return fmt.Errorf("repository: %q is not a valid stream name", m.Stream)
	case m.Stream != "" && m.Disabled:
		return errors.New("repository: a disabled module cannot have a Stream")
	}
	return nil
}

// Probe prints "stream=STREAM" and "state=STATE" from dnf's record of the
// module, if any.
func (m Module) Probe() sh.Script {
	file := sh.Word("/etc/dnf/modules.d/" + m.Name + ".module")
	return `[ -d /etc/dnf ] || { echo 'this host does not use dnf' >&2; exit 1; }
if [ -e ` + file + ` ]; then sed -n '/^stream=/p; /^state=/p' ` + file + `; fi`
}

// Plan compares the stream. dnf refuses to switch streams, so the step checks
// that the new one exists, resets the module, and then enables it.
func (m Module) Plan(got string) (c tasks.Change, err error) {
	kept := map[string]string{}
	for line := range strings.Lines(got) {
		key, value, found := strings.Cut(strings.TrimSpace(line), "=")
		if !found {
			return c, fmt.Errorf("the probe printed %q, want stream=STREAM or state=STATE", line)
		}
		kept[key] = strings.TrimSpace(value)
	}
	was, want := "default", "default"
	switch kept["state"] {
	case "enabled":
		was = "stream " + kept["stream"]
	case "disabled":
		was = "disabled"
	}
	do := m.dnf("reset", m.Name)
	switch {
	case m.Disabled:
		want, do = "disabled", m.dnf("disable", m.Name)
	case m.Stream != "":
		want = "stream " + m.Stream
		do = m.dnf("enable", m.Name+":"+m.Stream)
		if was != "default" {
			do = sh.Lines(m.dnf("info", m.Name+":"+m.Stream), m.dnf("reset", m.Name), do)
		}
	}
	c.Differ("module", was, want, do)
	return c, nil
}

func (Module) dnf(verb, spec string) sh.Script {
	return sh.Cmd("dnf", "--quiet", "--assumeyes", "module", verb, spec) + " >&2"
}

// Sample simulates a host with the distribution's default modules.
func (m Module) Sample() (before, after string) {
	switch {
	case m.Disabled:
		return "", "stream=\nstate=disabled\n"
	case m.Stream != "":
		return "", "stream=" + m.Stream + "\nstate=enabled\n"
	}
	return "", ""
}
