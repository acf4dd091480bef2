package files

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// mirror is a call of synchronize that hrun carries out itself, because an end has no rsync.
type mirror struct {
	rsyncOptions
	c        *module.Call
	pull     bool
	from, to doer
	dest     hostfile.Path
	top      string // the source's name in dest, or "." for its contents
}

func runMirror(c *module.Call) (module.Result, error) {
	m := mirror{rsyncOptions: rsyncOptionsOf(c), c: c, pull: c.Choice("mode", "push", "pull") == "pull", from: c.DoLocal, to: c.Do, dest: pathArg(c, "dest")}
	src := pathArg(c, "src")
	if strings.Contains(src.Name+m.dest.Name, ":") {
		c.Invalid("a path on another machine %s", needsRsync)
	}
	m.top = path.Base(src.Name)
	if strings.HasSuffix(src.Name, "/") || m.top == ".." {
		m.top = "."
	}
	err := c.Err()
	if slash := strings.HasSuffix(m.dest.Name, "/"); err == nil && m.pull {
		m.from, m.to = m.to, m.from
		m.dest.Name, err = localPath(c, m.dest.Name)
		if slash {
			m.dest.Name += "/"
		}
	} else if err == nil {
		src.Below, err = c.Find("files", src.Name)
		src.Name = ""
	}
	if err != nil {
		return nil, err
	}
	all, changes, err := m.plan(src)
	if err == nil && !m.pull {
		err = m.admit(src.Below, changes)
	}
	if err == nil && len(all) > 0 {
		_, err = m.to(parts(all)...)
	}
	if err != nil {
		return failed(err)
	}
	command := rsyncCommandOf(c)
	command.program, command.src, command.dest = "rsync", src.String(), m.dest.String()
	return module.Result{"rc": 0, "cmd": command.String(), "msg": strings.Join(append(changes, ""), "\n"), "stdout_lines": changes}, nil
}

// source returns what is to be copied, by its names in dest.
func (m mirror) source(src hostfile.Path) (items []item, single bool, err error) {
	o, err := m.from(listing("list "+src.String(), src, listTree(src, m.copyLinks, true)))
	if err != nil {
		return nil, false, err
	}
	root, all, err := parseTree(o.After)
	if err == nil && root.Final.Kind == hostfile.Regular {
		name := path.Base(root.Final.At)
		o, err = m.from(reading{Name: "list " + src.String(), Script: listNames(hostfile.Look{Path: hostfile.Path{Below: path.Dir(root.Final.At)}}, []string{name}, true)})
		if err != nil {
			return nil, false, err
		}
		_, all, err = parseTree(o.After)
		it := byName(all)[name]
		if err == nil && it.Kind != hostfile.Regular {
			err = failf("%s is no longer a regular file", root.Path).with("rc", 23)
		}
		it.Name = m.top
		return []item{it}, true, cmp.Or(err, it.check())
	}
	if err != nil || root.Final.Kind != hostfile.Directory {
		return nil, false, cmp.Or(err, error(failf("%s: No such file or directory", root.Path).with("rc", 23)))
	}
	if err := cmp.Or(checkTree(all), m.refuseFilters(src.String(), all)); err != nil {
		return nil, false, err
	}
	for _, it := range all {
		it.Name = path.Join(m.top, it.Name)
		if !m.reaches(it) || it.Kind == hostfile.Link && !m.links || it.Kind == hostfile.Special {
			continue
		}
		if err := it.check(); err != nil {
			return nil, false, err
		}
		items = append(items, it)
	}
	return items, false, nil
}

func (m mirror) reaches(it item) bool {
	return (m.recursive || m.dirs && !strings.Contains(it.Name, "/")) && !m.excluded(it.Name, it.Kind == hostfile.Directory)
}

// receiver returns what dest has of the items, and its numbers for their owners if it is root.
func (m mirror) receiver(items []item) (dest hostfile.File, there map[string]item, ids map[string]string, err error) {
	var names []string
	lookups := map[sh.Script]bool{}
	for _, it := range items {
		names = append(names, it.Name)
		lookups[sh.Cmd("printf", "user %s:", it.Owner.User)+`; echo "$(`+sh.Cmd("id", "-u", "--", it.Owner.User)+` 2>/dev/null)"`] = true
		lookups[sh.Cmd("printf", "group %s:", it.Owner.Group)+`; echo "$(`+sh.Cmd("getent", "group", "--", it.Owner.Group)+` 2>/dev/null | cut -d: -f3)"`] = true
	}
	o, err := m.to(reading{Name: "compare " + m.dest.String(), Of: effect.Tree.Of(m.dest.String()), Script: `if [ "$(id -u)" = 0 ]; then
` + sh.Lines(append(slices.Sorted(maps.Keys(lookups)), "echo root:")...) + "\nfi\necho\n" + listNames(hostfile.Look{Path: m.dest}, names, true)})
	if err != nil {
		return dest, nil, nil, err
	}
	line, rest := cutLine(o.After)
	if line != "" {
		ids = map[string]string{}
	}
	for ; line != ""; line, rest = cutLine(rest) {
		name, id, _ := strings.Cut(line, ":")
		ids[name] = id
	}
	dest, all, err := parseTree(rest)
	return dest, byName(all), ids, err
}

// plan returns a task for each item that may differ, and their names.
func (m mirror) plan(src hostfile.Path) (all []tasks.Task, changes []string, err error) {
	if err := m.refuseFiltersAbove(m.from, src); err != nil {
		return nil, nil, err
	}
	items, single, err := m.source(src)
	if err != nil || len(items) == 0 {
		return nil, nil, err
	}
	dest, there, ids, err := m.receiver(items)
	if err != nil {
		return nil, nil, err
	}
	if dest.Orphan {
		return nil, nil, failf("directory %s does not exist", path.Dir(dest.At)).with("rc", 11)
	}
	if single && dest.Final.Kind != hostfile.Directory && !strings.HasSuffix(m.dest.Name, "/") {
		items[0].Name = "."
		if dest.Exists() {
			there["."] = item{Kind: dest.Kind}
		}
	}
	var extra []string
	wanted := byName(items)
	if m.delete && !single && there[m.top].Kind == hostfile.Directory {
		if extra, err = m.extraneous(wanted); err != nil {
			return nil, nil, err
		}
	}
	// As in Ansible, old files stay until the new ones are there, unless they are in the way.
	var late, last []tasks.Task
	cleared := map[string]bool{}
	for _, name := range extra {
		if _, inTheWay := wanted[name]; inTheWay || m.deleteFirst {
			all, cleared[name] = append(all, removal{Path: below(m.dest, name)}), true
		} else {
			late = append(late, removal{Path: below(m.dest, name)})
		}
	}
	var replaced []string // links and files in place of a directory; what lies below them is not in dest
	for _, it := range items {
		old, exists := there[it.Name]
		if slices.ContainsFunc(replaced, func(dir string) bool { return subpath.Below(it.Name, dir) }) {
			if m.ignoreExisting { // the link or file stays
				continue
			}
			old, exists = item{}, false
		}
		if cleared[it.Name] {
			old = item{}
		}
		if it.Kind == hostfile.Directory && exists && old.Kind != it.Kind {
			replaced = append(replaced, it.Name)
		}
		a, fresh := m.attributes(it, dest.Umask, ids)
		user, group := a.Owns(old.Owner)
		same := old.Kind == it.Kind && old.Target == it.Target && old.Body.SHA256 == it.Body.SHA256
		if same && user && group && (it.Kind == hostfile.Link || a.Mode.Apply(old.Mode, false) == old.Mode) || m.existing && !exists || m.ignoreExisting && exists {
			continue
		}
		at := below(m.dest, it.Name)
		changes = append(changes, it.Name)
		switch it.Kind {
		case hostfile.Directory:
			all = append(all, directory{Path: at, Attributes: owners(a), NewMode: fileattr.Exactly(cmp.Or(a.Mode, fresh).Apply(0, true) | 0o700), Follow: it.Name == ".", Replace: it.Name != "."})
			last = append(last, directory{Path: at, Attributes: a, Follow: true})
		case hostfile.Link:
			all = append(all, symlink{Path: at, Target: hostfile.Path{Below: it.Target}, Attributes: owners(a), Force: true})
		default:
			if old.Kind == hostfile.Directory {
				return nil, nil, failf("cannot replace the directory %s with a file", at).with("rc", 23)
			}
			// Without Into, a link to a directory is replaced, and not followed out of dest.
			p := put{Dest: at, NewMode: fresh, Writer: writer{Attributes: a, Parents: true}}
			switch modified := it.Modified.UTC().Format(time.DateTime); {
			case m.times && m.c.Portable && !m.pull:
				p.SourceTime = modified
			case m.times:
				p.Modified = modified
			}
			if m.pull {
				p.Body, err = fetched(m.c, it.Body, at.String(), true)
			} else {
				p.Body, err = localBody(m.c, it.Body.Remote, false)
			}
			if err != nil {
				return nil, nil, err
			}
			all = append(all, p)
		}
	}
	for _, name := range extra {
		changes = append(changes, "*deleting "+name)
	}
	slices.Reverse(last) // a directory may become read-only
	return slices.Concat(all, late, last), changes, nil
}

// extraneous returns the topmost names that only dest has, and the directories that have to
// make way for a file or a link. What is excluded stays, and so do the directories above it.
func (m mirror) extraneous(wanted map[string]item) (names []string, err error) {
	root := below(m.dest, m.top)
	if err := m.refuseFiltersAbove(m.to, root); err != nil {
		return nil, err
	}
	o, err := m.to(listing("list "+root.String(), root, listTree(root, false, false)))
	if err != nil {
		return nil, err
	}
	_, all, err := parseTree(o.After)
	err = cmp.Or(err, m.refuseFilters(root.String(), all))
	kept := map[string]bool{m.top: true}
	for i := range all {
		all[i].Name = path.Join(m.top, all[i].Name)
		it, ok := wanted[all[i].Name]
		inTheWay := all[i].Kind == hostfile.Directory && it.Kind != hostfile.Directory && !m.ignoreExisting
		if ok && !inTheWay || !m.reaches(all[i]) {
			for name := all[i].Name; !kept[name]; name = path.Dir(name) {
				kept[name] = true
			}
		}
	}
	for _, it := range all {
		if !kept[it.Name] && kept[path.Dir(it.Name)] {
			names, err = append(names, it.Name), cmp.Or(err, it.check())
		}
	}
	return names, err
}
