package ship

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// links returns the names of the symbolic links, sorted.
func (c contents) links() (names []string) {
	for name, e := range c.entries {
		if e.mode == fs.ModeSymlink {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// checkLinks refuses relative links that leave the files, since a host has other things around them.
func (c contents) checkLinks() error {
	for _, name := range c.links() {
		if c.leaves(name) {
			return fmt.Errorf("the link %s leads to %s, outside of what is shipped; replace it with a copy, or with an absolute link to a path on the host", name, c.entries[name].target)
		}
	}
	return nil
}

// maxLinks is how many links Linux follows in one path; see path_resolution(7).
const maxLinks = 40

// leaves reports whether a path goes above the files before it meets an absolute link. It follows
// the links, since ".." after a link is the parent of its target.
func (c contents) leaves(name string) bool {
	at, rest := ".", strings.Split(name, "/")
	for followed := 0; len(rest) > 0 && followed <= maxLinks; {
		next := path.Join(at, rest[0])
		rest = rest[1:]
		e := c.entries[next]
		switch {
		case next == "..":
			return true
		case e.mode != fs.ModeSymlink:
			at = next
		case path.IsAbs(e.target):
			return false
		default:
			rest = append(strings.Split(e.target, "/"), rest...)
			followed++
		}
	}
	return false
}

// linkTargets warns if the host lacks what an absolute link of a release leads to. That may yet appear when the service starts.
type linkTargets struct {
	Service string
	Links   []link
}

type link struct{ Name, Target string }

func (s Service) linkTargets(files contents) linkTargets {
	t := linkTargets{Service: s.Name}
	for _, name := range files.links() {
		target := files.entries[name].target
		if path.IsAbs(target) && !s.mayCreate(target) {
			t.Links = append(t.Links, link{name, target})
		}
	}
	return t
}

// mayCreate reports whether a path is in a directory that only the switch or the start of the service provides.
func (s Service) mayCreate(target string) bool {
	own := []string{s.currentLink(), "/var/lib/" + s.Name, "/var/cache/" + s.Name, "/var/log/" + s.Name, "/run/" + s.Name}
	return slices.ContainsFunc(own, func(dir string) bool { return subpath.Within(path.Clean(target), dir) })
}

func (t linkTargets) String() string { return "targets of the links of " + t.Service }

// Probe prints a line for each link without a target.
func (t linkTargets) Probe() sh.Script {
	var script sh.Script
	for _, l := range t.Links {
		script += sh.Cmd("test", "-e", l.Target) + " || " + sh.Cmd("printf", `%s\n`, l.Name+" -> "+l.Target) + "\n"
	}
	return script
}

func (linkTargets) Sample() (before, after string) { return "", "" }

func (linkTargets) Plan(got string) (tasks.Change, error) {
	if got == "" {
		return tasks.Change{}, nil
	}
	dangling := strings.ReplaceAll(strings.TrimSpace(got), "\n", ", ")
	return tasks.Change{Warning: warning.DanglingLink.Labelf("the host lacks the target of %s; to ship that too, replace the link with a copy", dangling)}, nil
}

func (t linkTargets) Effects(string) (e tasks.Effects) {
	for _, l := range t.Links {
		e.Reads = append(e.Reads, tasks.Path.Of(path.Clean(l.Target))...)
	}
	return e
}
