package settings

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/hostname"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func setHostname(c *module.Call) (module.Result, error) {
	c.Require("name")
	name := c.String("name")
	r := resolvedName{hostname.Name{Name: name}, c.Choice("use", "", "systemd", "debian", "alpine")}
	if err := r.Validate(); err != nil {
		c.Unsupported("%w for hrun", err)
	}
	o, err := c.Do(r)
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(o.Before, unknownSystem) {
		return nil, module.Unsupportedf("without systemd, hrun sets the host name only on Debian, Ubuntu and Alpine")
	}
	short, _, _ := strings.Cut(name, ".")
	facts := map[string]any{"ansible_hostname": short, "ansible_nodename": name}
	if !o.Planned {
		entry, _, _ := strings.Cut(o.After, "\n")
		full := name
		if f := strings.Fields(entry); len(f) > 2 {
			full = f[2+max(slices.IndexFunc(f[2:], func(alias string) bool { return strings.Contains(alias, ".") }), 0)]
		}
		_, domain, _ := strings.Cut(full, ".")
		facts["ansible_fqdn"], facts["ansible_domain"] = full, domain
	}
	return module.Result{"name": name, "ansible_facts": facts}, nil
}

// resolvedName is a host name whose probe first prints a line with the kind of system, and with what
// the name resolves to, for the facts.
type resolvedName struct {
	name hostname.Name
	Use  string
}

const unknownSystem = "unknown "

func (r resolvedName) String() string  { return r.name.String() }
func (r resolvedName) Validate() error { return r.name.Validate() }

func (r resolvedName) Probe() sh.Script {
	system := sh.Script(`if [ -d /run/systemd/system ]; then system=systemd
elif [ -e /etc/alpine-release ]; then system=alpine
elif [ -e /etc/debian_version ]; then system=file
else system=unknown; fi`)
	if r.Use != "" {
		system = "system=" + sh.Word(r.Use)
	}
	return system + "\nentry=$(" + sh.Cmd("getent", "hosts", r.name.Name) +
		" 2>/dev/null)\necho \"$system ${entry%%\n*}\"\n" + r.name.Probe()
}

// Plan leaves the running system's name alone where Ansible does: on Debian without systemd.
func (r resolvedName) Plan(got string) (tasks.Change, error) {
	if strings.HasPrefix(got, unknownSystem) {
		return tasks.Change{}, nil
	}
	_, rest, _ := strings.Cut(got, "\n")
	c, err := r.name.Plan(rest)
	if strings.HasPrefix(got, "file ") {
		c.Steps = slices.DeleteFunc(c.Steps, func(s tasks.Step) bool { return s.Field == "live" })
	}
	return c, err
}

func (r resolvedName) Sample() (before, after string) {
	before, after = r.name.Sample()
	return "systemd \n" + before, "systemd \n" + after
}
