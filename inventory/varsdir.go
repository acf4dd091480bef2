package inventory

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/localos/fileowner"
	"github.com/hrun-dev/hrun/internal/value"
)

// readVarsDirs reads group_vars and host_vars next to an inventory or, with play, next to
// a playbook. It skips unknown groups and hosts.
func (d *draft) readVarsDirs(base string, play bool) {
	d.env.origin.dirs = append(slices.Clip(d.env.origin.dirs), varsDir{base, play})
	if dir := filepath.Join(base, "group_vars"); !isAbsent(dir) && !d.planted(dir) {
		for _, name := range d.order {
			into := &d.groups[name].files
			if play && name != all { // "all" stays weaker than the other groups
				into = &d.groups[name].play
			}
			d.readVarsOf(dir, name, base, into)
		}
	}
	if dir := filepath.Join(base, "host_vars"); !isAbsent(dir) && !d.planted(dir) {
		for _, name := range d.hostOrder {
			d.readVarsOf(dir, name, base, &d.hosts[name].files)
		}
	}
}

func isAbsent(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// readPlayDirs reads the variables in [Sources.PlayDirs]. It skips the directory of an
// inventory, unless that has to override a weaker one.
func (d *draft) readPlayDirs(read []string) {
	for _, dir := range d.env.from.PlayDirs {
		found := slices.DeleteFunc([]string{filepath.Join(dir, "group_vars"), filepath.Join(dir, "host_vars")}, func(path string) bool { return !exists(path) })
		switch {
		case len(found) == 0, slices.ContainsFunc(read, func(other string) bool { return sameFile(dir, other) }):
		case fileowner.WorldWritable(dir):
			d.warn(warning.FilePermissions, value.Place{File: strings.Join(found, ", ")}, fileowner.IgnoredInPublic)
		default:
			d.readVarsDirs(dir, true)
			read = []string{dir}
		}
	}
}

func sameFile(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}

// warnOfVarsDirs warns about ignored group_vars and host_vars in the working directory.
// Ansible reads them next to a playbook, and they may set the login user.
func (d *draft) warnOfVarsDirs(bases []string) {
	if len(bases) == 0 || len(d.env.from.PlayDirs) > 0 {
		return // a host list has no directory, or the caller has chosen
	}
	d.warnOfVarsDir("group_vars", bases, func(name string) bool { return d.groups[name] != nil })
	d.warnOfVarsDir("host_vars", bases, func(name string) bool { return d.hosts[name] != nil })
}

func (d *draft) warnOfVarsDir(dir string, bases []string, known func(name string) bool) {
	if slices.ContainsFunc(bases, func(base string) bool { return sameFile(dir, filepath.Join(base, dir)) }) {
		return
	}
	entries, _ := os.ReadDir(dir) // no warning if it is unreadable
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool {
		return known(e.Name()) || known(strings.TrimSuffix(e.Name(), filepath.Ext(e.Name())))
	}) {
		d.warn(warning.AnsibleDifference, value.Place{File: dir}, "ignored, because it is not next to the inventory; Ansible would read it and give it precedence")
	}
}

// readVarsOf reads the first of NAME (a file or a directory), NAME.yml,
// NAME.yaml and NAME.json.
func (d *draft) readVarsOf(dir, name, base string, into *value.Layer) {
	if !filepath.IsLocal(name) || filepath.Clean(name) == "." {
		return // a name such as ".." is not a file here
	}
	for _, ext := range []string{"", ".yml", ".yaml", ".json"} {
		path := filepath.Join(dir, name+ext)
		info, err := os.Stat(path)
		switch {
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR) && strings.Contains(name, "/"), d.planted(path):
			continue
		case err != nil:
			d.fault(fmt.Errorf("inventory: %w", err))
		case info.IsDir():
			d.readVarsTree(path, base, into)
		default:
			d.readVarsFile(path, base, into)
		}
		return
	}
}

// readVarsTree reads the files below a directory, in ASCII order.
func (d *draft) readVarsTree(dir, base string, into *value.Layer) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		d.fault(fmt.Errorf("inventory: %w", err))
		return
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if e.Name()[0] == '.' || strings.HasSuffix(e.Name(), "~") || d.planted(path) {
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			d.fault(fmt.Errorf("inventory: %w", err))
			continue
		}
		switch ext := filepath.Ext(path); {
		case info.IsDir() && ext == "":
			d.readVarsTree(path, base, into)
		case !info.IsDir() && (ext == "" || ext == ".yml" || ext == ".yaml" || ext == ".json"):
			d.readVarsFile(path, base, into)
		}
	}
}

func (d *draft) readVarsFile(path, base string, into *value.Layer) {
	data, err := d.readText(path)
	if err != nil {
		d.fault(fmt.Errorf("inventory: %w", err))
		return
	}
	data, at, err := d.env.Unseal(data, value.Place{File: path, Base: base})
	if err != nil {
		d.fault(err)
		return
	}
	root, err := value.ParseYAML(data, at)
	if err == nil && root.Kind != value.Mapping && root.Kind != value.Null {
		err = root.Place.Errorf("variables must be a mapping of names to values, not %s", root.Kind)
	}
	if err != nil {
		d.fault(err)
		return
	}
	*into = append(*into, root.Pairs...)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}
