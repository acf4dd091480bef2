package forecast

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// diskFile is a file of the machine before any change.
type diskFile struct {
	mode  uint32 // with the type, as in stat(2)
	text  string // or the target of a link
	inode string // only if it has two names
	owner string // "UID GID USER:GROUP"; empty means root
}

func dir() diskFile               { return diskFile{mode: 0o40755} }
func file(text string) diskFile   { return diskFile{mode: 0o100644, text: text} }
func link(target string) diskFile { return diskFile{mode: 0o120777, text: target} }

// sampleFiles are the files that every test starts with.
func sampleFiles() map[string]diskFile {
	return map[string]diskFile{
		"/":                 dir(),
		"/etc":              dir(),
		"/etc/passwd":       file("root:x:0:0:::\nalice:x:1000:100:::\nbob:x:1001:100:::\nrobert:x:1001:100:::\n"),
		"/etc/group":        file("root:x:0:\nstaff:x:50:\nusers:x:100:\n"),
		"/etc/app":          dir(),
		"/etc/app/app.conf": file("port=80"),
		"/etc/app/notes":    file("none"),
		"/etc/app/sub":      dir(),
		"/etc/app/sub/deep": file("deep"),
		"/etc/current":      link("app"),
		"/etc/absolute":     link("/etc/app/app.conf"),
		"/etc/dangling":     link("/srv/new"),
		"/etc/loop":         link("loop"),
		"/secret":           {mode: 0o40700}, // nothing below it can be seen
		"/srv":              dir(),
		"/srv/fifo":         {mode: 0o10600},
		"/srv/team":         {mode: 0o42775, owner: "0 50 root:staff"},
		"/srv/data":         dir(),
		"/srv/data/one":     {mode: 0o100644, text: "twice", inode: "8:1"},
		"/srv/backup":       dir(),
		"/srv/backup/one":   {mode: 0o100644, text: "twice", inode: "8:1"},
	}
}

// host is a forecast over a disk in memory, as the account alice sees it. The embedded view is that
// of a task which only looks.
type host struct {
	*View
	t       *testing.T
	files   map[string]diskFile
	outputs map[string]string // of other scripts, by their last line; any other script fails
	scripts []string          // that have run, one for each round trip
}

func newHost(t *testing.T) *host { return hostOf(t, &Machine{}) }

func hostOf(t *testing.T, m *Machine) *host {
	h := &host{t: t, files: sampleFiles(), outputs: map[string]string{}}
	h.View = New(m).For("reader", &Disk{Run: h.run})
	return h
}

// run answers the scripts of a [Disk].
func (h *host) run(script sh.Script) (string, bool) {
	h.scripts = append(h.scripts, string(script))
	args := strings.Fields(strings.ReplaceAll(strings.TrimPrefix(string(script), string(identify+describe)), "'", ""))
	last := args[len(args)-1]
	switch {
	case args[0] == "describe":
		out := "self 1000 100 alice:users\n"
		for _, name := range args {
			out += h.status(name)
		}
		return out, true
	case args[0] == "cat", args[0] == "getent":
		f, ok := h.files[last]
		return f.text, ok
	case slices.Contains(args, "find"):
		return h.listing(args[2]), true
	}
	out, ok := h.outputs[last]
	return out, ok
}

func (h *host) status(name string) (out string) {
	f, exists := h.files[name]
	switch {
	case !exists && h.files[path.Dir(name)].mode&0o160001 == 0o40001:
		return "absent\n" + name + "\n"
	case !exists:
		return ""
	case f.mode == link("").mode:
		out = "link " + f.text + "\n" + name + "\n"
	}
	links := 1
	if f.inode != "" || f.mode&0o170000 == 0o40000 {
		links = 2
	}
	return out + fmt.Sprintf("is %x %d %d %s %s\n%s\n", f.mode, len(f.text), links, cmp.Or(f.inode, "8:"+name), cmp.Or(f.owner, "0 0 root:root"), name)
}

func (h *host) listing(top string) string {
	if top == "/secret" {
		return top + "\nfailed\n"
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(h.files)), func(name string) bool { return !strings.HasPrefix(name+"/", top+"/") })
	return strings.Join(names, "\n") + "\n"
}

// edit is a change whose result is known. It serves as the model of a task.
type edit func(effect.State) error

func (e edit) Predict(got string, _ effect.State) (string, error) { return got, nil }
func (e edit) Apply(_ string, s effect.State) error               { return e(s) }

func write(name, text string) edit {
	return func(s effect.State) error { return s.Write(name, effect.Text(text), effect.Attributes{Mode: 0o640}) }
}

func mkdir(name string) edit {
	return func(s effect.State) error { return s.Mkdir(name, effect.Attributes{Mode: 0o750}) }
}

func symlink(name, target string) edit {
	return func(s effect.State) error { return s.Symlink(name, target, effect.Attributes{}) }
}

func hardLink(name, source string) edit {
	return func(s effect.State) error { return s.Link(name, source) }
}

func remove(name string) edit { return func(s effect.State) error { return s.Remove(name) } }

func set(name string, a effect.Attributes) edit {
	return func(s effect.State) error { return s.Set(name, a) }
}

func chmod(name string, mode uint32) edit { return set(name, effect.Attributes{Mode: mode}) }

func store(kind effect.Kind, name, value string) edit {
	return func(s effect.State) error {
		s.SetValue(effect.Resource{Kind: kind, Name: name}, value)
		return nil
	}
}

func (h *host) task(title string) *View { return h.For(title, h.disk) }

// plan adds a task whose result is known.
func (h *host) plan(title string, edits ...edit) {
	h.t.Helper()
	for _, e := range edits {
		if err := e(h.task(title)); err != nil {
			h.t.Fatalf("%s: %v", title, err)
		}
	}
}

// declare adds a task that only says what it alters.
func (h *host) declare(title string, resources []effect.Resource) Summary {
	return h.task(title).Record(Change{Effects: alters(resources), Certain: true})
}

func alters(resources ...[]effect.Resource) effect.Effects {
	return effect.Effects{Alters: slices.Concat(resources...)}
}

// wild turns each asterisk into [effect.Wildcard].
func wild(name string) string { return strings.ReplaceAll(name, "*", effect.Wildcard) }

// paths says something about each of some paths.
type paths map[string]string

// wantFiles compares what will be at the paths, in the words of [show].
func (h *host) wantFiles(want paths) {
	h.t.Helper()
	for _, name := range slices.Sorted(maps.Keys(want)) {
		equal(h.t, name, h.show(h.Lstat(name)), want[name])
	}
}

// wantCauses compares the task that a reader of each name would wait for.
func (h *host) wantCauses(kind effect.Kind, want paths) {
	h.t.Helper()
	for _, name := range slices.Sorted(maps.Keys(want)) {
		equal(h.t, fmt.Sprintf("cause of %s %q", kind, name), h.Cause([]effect.Resource{{Kind: kind, Name: wild(name)}}), want[name])
	}
}

func (h *host) show(f effect.File, err error) string {
	attributes := fmt.Sprintf("%o %s:%s", f.Mode, f.User, f.Group)
	switch {
	case err != nil:
		return showError(err)
	case f.Blocked:
		return "blocked"
	case f.Orphan:
		return "orphan"
	case f.Type == effect.Absent:
		return "absent"
	case f.Type == effect.Link:
		return "link to " + f.Target
	case f.Type == effect.Directory:
		return "dir " + attributes
	case f.Type == effect.Special:
		return "special " + attributes
	}
	c, err := h.Content(f)
	text := "file " + attributes + " " + c.Text + showError(err)
	if f.Links != 1 {
		text += fmt.Sprintf(", %d names", f.Links)
	}
	return text
}

func showError(err error) string {
	unknown, isUnknown := errors.AsType[*UnknownError](err)
	switch {
	case err == nil:
		return ""
	case isUnknown:
		return "unknown after " + unknown.Cause
	case errors.Is(err, effect.ErrUnpredictable):
		return "unpredictable"
	}
	return err.Error()
}

func showPaths(files []effect.File, err error) string {
	var names []string
	for _, f := range files {
		names = append(names, f.Path)
	}
	return strings.Join(names, " ") + showError(err)
}

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s:\n got %#v\nwant %#v", what, got, want)
	}
}
