// Package workload is the work that the benchmark times and that the budgets count.
package workload

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// Files is a recipe for small files in one directory, with one task for each, on all hosts.
type Files struct {
	Dir     string // absolute; must exist
	Count   int
	Version int  // part of every file's content
	Tree    bool // one task has all files
}

func (f Files) path(i int) string { return filepath.Join(f.Dir, "f"+strconv.Itoa(i)) }
func (f Files) body(i int) string { return fmt.Sprintf("file %d, version %d\n", i, f.Version) }

// Build adds the stage "files".
func (f Files) Build(p *recipes.Play) error {
	p.Stage("files", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		if f.Tree {
			h.Do(f.tree())
			return nil
		}
		for i := range f.Count {
			h.Do(file.Content{Path: f.path(i), Body: f.body(i)})
		}
		return nil
	}))
	return nil
}

func (f Files) tree() file.Tree {
	tree := file.Tree{Path: f.Dir}
	for i := range f.Count {
		tree.Entries = append(tree.Entries, file.Entry{Name: filepath.Base(f.path(i)), Body: f.body(i)})
	}
	return tree
}

// WritePlaybook writes a playbook for the same files into dir, and returns its path. Half of them have a
// task of their own, and the others are a loop. All notify a handler.
func (f Files) WritePlaybook(dir string) (string, error) {
	text := "- hosts: all\n  handlers: [{name: reload, command: 'true'}]\n  gather_facts: false\n  tasks:\n"
	for i := range f.Count / 2 {
		text += fmt.Sprintf("  - {copy: {dest: %q, content: %q}, notify: reload, register: copied}\n", f.path(i), f.body(i))
	}
	text += fmt.Sprintf("  - {template: {dest: '%s/f{{ item }}', src: f.j2}, notify: reload, loop: '{{ range(%d, %d) | list }}'}\n", f.Dir, f.Count/2, f.Count)
	if err := os.WriteFile(filepath.Join(dir, "f.j2"), fmt.Appendf(nil, "file {{ item }}, version %d\n", f.Version), 0o644); err != nil {
		return "", err
	}
	file := filepath.Join(dir, "files.yml")
	return file, os.WriteFile(file, []byte(text), 0o644)
}

// Write creates the directory and the files below root, without hrun. They get the owner
// of the directory's parent.
func (f Files) Write(root string) error {
	dir := filepath.Join(root, f.Dir)
	parent, err := os.Stat(filepath.Dir(dir))
	if err != nil {
		return err
	}
	owner := parent.Sys().(*syscall.Stat_t)
	own := func(path string, mode os.FileMode) error {
		if err := os.Chmod(path, mode); err != nil { // whatever the umask
			return err
		}
		return os.Chown(path, int(owner.Uid), int(owner.Gid))
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for i := range f.Count {
		path := filepath.Join(root, f.path(i))
		if err := os.WriteFile(path, []byte(f.body(i)), 0o644); err != nil {
			return err
		}
		if err := own(path, 0o644); err != nil {
			return err
		}
	}
	return own(dir, 0o755)
}

// Verify returns an error unless the directory below root has exactly these files.
func (f Files) Verify(root string) error {
	entries, err := os.ReadDir(filepath.Join(root, f.Dir))
	if err != nil {
		return err
	}
	if len(entries) != f.Count {
		return fmt.Errorf("%s has %d entries, want %d", f.Dir, len(entries), f.Count)
	}
	for i := range f.Count {
		body, err := os.ReadFile(filepath.Join(root, f.path(i)))
		if err != nil {
			return err
		}
		if string(body) != f.body(i) {
			return fmt.Errorf("%s contains %q, want %q", f.path(i), body, f.body(i))
		}
	}
	return nil
}

// State is what a host has before [Files] is applied.
type State string

const (
	New     State = "new"     // an empty directory
	Changed State = "changed" // all files, with other content
	InSync  State = "in-sync" // all files
)

// Prepare replaces the directory below root with one in that state.
func (f Files) Prepare(root string, s State) error {
	if err := os.RemoveAll(filepath.Join(root, f.Dir)); err != nil {
		return err
	}
	switch s {
	case New:
		f.Count = 0
	case Changed:
		f.Version++
	}
	return f.Write(root)
}
