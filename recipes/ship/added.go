package ship

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// added warns of the files in a release that were not shipped. They stay, since they may be the only copy
// of some data, and a service that makes them would be restarted by every run.
type added struct {
	Dir     string
	shipped map[string]bool `definition:"-" digest:"-"` // by relative path; true for a directory
}

func (r rollout) added() added {
	shipped := map[string]bool{".": true}
	for name, e := range r.files.entries {
		shipped[name] = e.mode == fs.ModeDir
		for parent := path.Dir(name); !shipped[parent]; parent = path.Dir(parent) { // Files need not list them
			shipped[parent] = true
		}
	}
	return added{Dir: r.dir(r.to.name) + filesDir, shipped: shipped}
}

func (a added) String() string               { return "files added to " + a.Dir }
func (added) Sample() (before, after string) { return "", "" }
func (added) Effects(string) tasks.Effects   { return tasks.Effects{} }

// Probe prints what is in the shipped directories. It does not enter an added one, which may be large.
func (a added) Probe() sh.Script {
	var dirs []string
	for name, isDir := range a.shipped {
		if isDir {
			dirs = append(dirs, sh.Quote("./"+name))
		}
	}
	slices.Sort(dirs)
	return sh.Cmd("test", "-d", a.Dir) + ` || exit 0
` + sh.Cmd("cd", a.Dir) + ` || exit
set +f
for d in ` + sh.Script(strings.Join(dirs, " ")) + `; do
	for f in "$d"/* "$d"/.[!.]* "$d"/..?*; do
		if [ -e "$f" ] || [ -L "$f" ]; then printf '%s\0' "$f"; fi
	done
done`
}

const maxNamed = 5

func (a added) Plan(listing string) (c tasks.Change, err error) {
	var names []string
	for listed := range strings.SplitSeq(listing, "\x00") {
		name := path.Clean(listed)
		_, isShipped := a.shipped[name]
		if listed != "" && !isShipped && !isByproduct(path.Base(name)) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return c, nil
	}
	slices.Sort(names)
	list := strings.Trim(fmt.Sprintf("%q", names[:min(len(names), maxNamed)]), "[]")
	if len(names) > maxNamed {
		list += fmt.Sprintf(" and %d more", len(names)-maxNamed)
	}
	c.Warning = warning.LeftoverKept.Labelf("%s has files that were not shipped: %s; the next release will lack them, "+
		"and they are removed with this one: ship them, move them to the service's data, or remove them", a.Dir, list)
	return c, nil
}

// isByproduct reports whether a name is that of Python's cache, or of a write that hrun has not finished.
func isByproduct(name string) bool { return name == "__pycache__" || strings.HasPrefix(name, ".hrun.") }
