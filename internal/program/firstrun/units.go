package firstrun

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// unitDirectory is where a unit's file hides all others of its name.
const unitDirectory = "/etc/systemd/system"

// units is the unit files that a run has created, and whatever may add to their settings.
type units struct {
	files    map[string]unitFile // by the unit's full name
	paths    []string            // other than those, that tasks alter
	software []string            // packages, and units that the hosts had before
	unknown  bool                // any unit may have a drop-in or a link by now
}

type unitFile struct {
	body   string
	writer *Step
}

// assume notes a task that may have run before the first run.
func (u *units) assume(d declaration) {
	unit, isUnit := d.step.Task.(systemd.Unit)
	if isUnit {
		u.software = append(u.software, unit.Name)
	}
	u.alter(d)
}

// alter notes a task that may have left anything at its paths.
func (u *units) alter(d declaration) {
	u.unknown = u.unknown || d.mayDoAnything()
	if u.unknown {
		return
	}
	for _, name := range d.files {
		if !slices.Contains(u.paths, name) && slices.ContainsFunc(unitRoots(), func(root string) bool { return mayReach(name, root) }) {
			u.paths = append(u.paths, name)
		}
	}
	for _, altered := range d.Alters {
		if altered.Kind == effect.Package && !slices.Contains(u.software, altered.Name) {
			u.software = append(u.software, altered.Name)
		}
	}
}

// note takes a step of the run, and whether that has created what it manages.
func (u *units) note(d declaration, created bool) {
	name, body := d.unitFile()
	_, isKnown := u.files[name]
	if name == "" || !created || isKnown || d.step.MayFail {
		u.alter(d)
		return
	}
	u.files[name] = unitFile{body, d.step}
}

// unitFile returns the name and the content of the unit that a step writes, if any.
func (d declaration) unitFile() (name, body string) {
	switch t := d.step.Task.(type) {
	case systemd.UnitFile:
		return t.Name, t.Body
	case file.Content:
		if path.Dir(t.Path) == unitDirectory && !t.IfAbsent {
			return path.Base(t.Path), t.Body
		}
	}
	return "", ""
}

// findImpossibleState returns an error if a step has enabled or started a unit whose file rules that out.
func (u *units) findImpossibleState(later *Step) error {
	unit, isUnit := later.Task.(systemd.Unit)
	if !isUnit || later.MayFail {
		return nil
	}
	name := unit.Name
	if _, hasSuffix := u.files[name]; !hasSuffix {
		name += ".service"
	}
	written, isWritten := u.files[name]
	if !isWritten || written.writer.Host != later.Host || !u.knows(name) {
		return nil
	}
	var problem string
	switch {
	case unit.Boot == systemd.Enabled && !hasInstallSection(written.body):
		problem = "cannot be enabled, since %s has no [Install] section; add one with WantedBy=, or only start the unit"
	case unit.State == systemd.Started && endsAtOnce(written.body):
		problem = "never stays started, since %s has Type=oneshot; add RemainAfterExit=yes, or start it with a handler or a timer"
	default:
		return nil
	}
	return fmt.Errorf("host %s: %s "+problem+`. If your hosts make up for that, pass its "after" sample to World.Prints`,
		later.Host, mention(later), mention(written.writer))
}

// knows reports whether a unit has only the settings of its file, and no link that enabled an earlier file of its name.
func (u *units) knows(name string) bool {
	stem := strings.TrimSuffix(name, path.Ext(name))
	isRelated := func(other string) bool { return strings.Contains(other, stem) || strings.Contains(stem, other) }
	isOtherUnit := func(p string) bool {
		return path.Dir(p) == unitDirectory && path.Base(p) != name && slices.Contains([]string{".service", ".socket", ".timer"}, path.Ext(p))
	}
	mayAdd := func(p string) bool { return !isOtherUnit(p) }
	mayHaveExisted := isListed(stem, standardNames) || slices.ContainsFunc(u.software, isRelated)
	return !u.unknown && !mayHaveExisted && !slices.ContainsFunc(u.paths, mayAdd)
}

// unitRoots returns the directories in which systemd looks for drop-ins and links.
func unitRoots() []string {
	return []string{"/etc/systemd", "/run/systemd", "/lib/systemd", "/usr/lib/systemd", "/usr/local/lib/systemd"}
}

// mayReach reports whether a path is in a directory, or may be a tree that contains it.
func mayReach(name, dir string) bool { return subpath.Within(name, dir) || subpath.Within(dir, name) }

func hasInstallSection(body string) bool {
	return slices.ContainsFunc(strings.Split(body, "\n"), func(line string) bool { return strings.TrimSpace(line) == "[Install]" })
}

// endsAtOnce reports whether a service is inactive once its start has succeeded; see systemd.service(5).
func endsAtOnce(body string) bool {
	kind, remains := "", false
	for line := range strings.Lines(body) {
		key, value, _ := strings.Cut(line, "=")
		switch strings.TrimSpace(key) {
		case "Type":
			kind = strings.TrimSpace(value)
		case "RemainAfterExit":
			remains = !slices.Contains([]string{"no", "false", "off", "0"}, strings.TrimSpace(value))
		}
	}
	return kind == "oneshot" && !remains
}
