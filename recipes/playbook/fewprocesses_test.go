//go:build linux

package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A chain tests the login again only after an edit of a path that it depends on, under any name.
func TestEditFollowsAnIndirectChangeOfTheLogin(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ profile, task string }{
		"target of a link":  {"[ ! -f ~/link ] || . ~/link", "copy: {content: umask 077, dest: '{{ dir }}/real/target'}"},
		"early in a series": {"[ ! -f ~/link ] || . ~/link", "copy: {content: umask 077, dest: '{{ dir }}/real/target'}" + put("real/next")},
		"new directory":     {"[ ! -d ~/new ] || umask 077", "file: {path: '{{ dir }}/new', state: directory}"},
		"new parent":        {"[ ! -d ~/new ] || umask 077", "file: {path: '{{ dir }}/new/a/b', state: directory}"},
		"parent of a file":  {"[ ! -d ~/new ] || umask 077", "lineinfile: {path: '{{ dir }}/new/f', line: x, create: true}"},
		"removal":           {"[ -f ~/real/other ] || umask 077", "file: {path: '{{ dir }}/real', state: absent}"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a")
			l.write("a/.profile", c.profile+"\n")
			l.write("a/real/other", "")
			l.write("a/sub/other", "")
			l.must(os.Symlink("real/target", filepath.Join(l.dir, "a/link")))
			l.apply(l.play("\ntasks:" + put("first") + "\n- " + c.task + "\n- copy: {content: x, dest: '{{ dir }}/sub/last'}"))
			l.expect(l.modeOf("a/sub/last"), "600")
		})
	}
}

// Short new files are compared by the shell, and get their mode from the umask.
func TestSeriesRenamesNoNewFileThatIsWrong(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]string{
		"other text":  "printf tw0 >two",
		"cut short":   "printf tw >two",
		"a NUL more":  `printf 'two\0' >two`,
		"a line more": "echo two >two",
		"other mode":  "/bin/chmod 644 two",
	} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a")
			l.program("a", "sync", `case $* in *./one*./two*) `+damage+`; echo damaged >~/log ;; esac`)
			l.apply(l.play("\ntasks:" + put("one") + put("two")))
			l.expect(l.read("a/log")+" "+l.text("a/two")+" "+l.modeOf("a/two"), "damaged two 640")
		})
	}
}

func TestRecordOfAHandlerIsSyncedWheneverItIsWritten(t *testing.T) {
	l := newSeriesLab(t, "a")
	l.program("a", "sync", `case $* in *owed*) echo synced >>~/log ;; esac`)
	l.write("a/sub/other", "")
	changes := func(name string) string { return put(name, "notify: tell") + put("sub/"+name, "notify: tell") }
	l.apply(l.play(tell + "\ntasks:" + changes("one") + "\n- meta: flush_handlers" + changes("two")))
	l.expect(l.read("a/log"), "synced told synced told")
}

func TestParentsGetTheAttributesOfADirectory(t *testing.T) {
	l := newSeriesLab(t, "a")
	site := l.play(fmt.Sprintf("\ntasks:\n- {name: make, file: {path: '{{ dir }}/old/x/y/z', state: directory, group: '%d', mode: '0710'}}", os.Getgid()))
	modes := func() string {
		return strings.Join([]string{l.modeOf("a/old"), l.modeOf("a/old/x"), l.modeOf("a/old/x/y"), l.modeOf("a/old/x/y/z")}, " ")
	}
	l.must(os.MkdirAll(filepath.Join(l.dir, "a/old"), 0o755))
	l.program("a", "chown", `[ ! -e ~/refuse ] && real "$@"`)
	refuse := l.write("a/refuse", "")
	l.fails("make", site)
	l.expect(modes(), "755 755 absent absent") // as Ansible leaves them
	l.must(os.Remove(refuse), os.Remove(filepath.Join(l.dir, "a/old/x")))
	l.apply(site)
	l.expect(modes(), "755 710 710 710")
}
