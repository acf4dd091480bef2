package settings

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/locale"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func localeGen(c *module.Call) (module.Result, error) {
	c.Require("name")
	l := locales{Absent: c.Choice("state", "present", "absent") == "absent"}
	l.Names = slices.Compact(slices.Sorted(slices.Values(c.Strings("name"))))
	result := module.Result{"name": c.List("name"), "mechanism": "glibc"}
	if len(l.Names) == 0 {
		return result, c.Err()
	}
	if err := l.Validate(); err != nil {
		c.Unsupported("%w", err)
	}
	_, err := c.Do(l)
	return result, err
}

// locales are judged, as in Ansible, by whether they are compiled, whatever /etc/locale.gen says.
type locales struct {
	locale.Generated
	Absent bool
}

func (l locales) Sample() (before, after string) {
	before, after = l.Generated.Sample()
	if l.Absent {
		return before, before
	}
	return before, after
}

func (l locales) Plan(got string) (c tasks.Change, err error) {
	lines := strings.SplitAfterN(got, "\n", len(l.Names)+2)
	if len(lines) < len(l.Names)+2 {
		return c, fmt.Errorf("the probe printed %q, want the state of each locale", got)
	}
	var compiled []string
	for _, line := range lines[:len(l.Names)] {
		if f := strings.Fields(line); len(f) > 1 && f[1] == "there" {
			compiled = append(compiled, f[0])
		}
	}
	switch {
	case l.Absent && compiled == nil:
		return c, nil
	case !l.Absent:
		l.IfMissing = true // only here, since the digests of saved plans do not have it
		return l.Generated.Plan(got)
	}
	c, err = file.Text{Path: "/etc/locale.gen"}.Plan(lines[len(lines)-1], func(old string) (string, error) {
		var text strings.Builder
		for line := range strings.Lines(old) {
			if f := strings.Fields(line); len(f) == 2 && slices.Contains(compiled, f[0]) {
				text.WriteString("# ")
			}
			text.WriteString(line)
		}
		return text.String(), nil
	})
	names := strings.Join(compiled, " ")
	c.Add(tasks.Step{Op: tasks.Remove, Field: "locales", Was: "with " + names, Want: "without " + names, Do: sh.Cmd("locale-gen")})
	return c, err
}
