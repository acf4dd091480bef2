//go:build linux

package playbook_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/runner/report"
)

// withForeignLinks returns a lab in which links of the user daemon lead into a private directory.
func withForeignLinks(t *testing.T) *lab {
	testenv.NeedRoot(t)
	l := newLab(t, "a")
	l.must(os.Chmod(l.write("private/f", "old\n"), 0o600), os.Mkdir(filepath.Join(l.dir, "home"), 0o755))
	for name, target := range map[string]string{"directory": "../private", "file": "../private/f", "dangling": "../private/new"} {
		link := filepath.Join(l.dir, "home", name)
		l.must(os.Symlink(target, link), os.Lchown(link, 1, 1))
	}
	l.must(os.Symlink("home/directory", filepath.Join(l.dir, "indirect")), os.Symlink("private", filepath.Join(l.dir, "own")))
	return l
}

func (l *lab) linkWarnings() (all []string) {
	for _, e := range l.events {
		if e.Kind == report.Warning && e.WarningName == "foreign-link" {
			all = append(all, e.Warning)
		}
	}
	return all
}

func TestForeignLinksAreReportedOrRefused(t *testing.T) {
	t.Parallel()
	testenv.NeedPrograms(t, "curl", "ssh-keygen")
	for _, task := range []string{
		"file: {path: '{{ playbook_dir }}/home/directory/f', mode: '0644'}",
		"file: {path: home/file, mode: '0644'}",
		"file: {path: home, mode: a+r, recurse: true}",
		"copy: {dest: indirect/f, content: x}",
		"lineinfile: {path: home/dangling, line: x, create: true}",
		"sysctl: {name: a.b, value: 1, sysctl_file: home/file, reload: false}",
		"get_url: {url: 'file://{{ playbook_dir }}/hosts', dest: home/directory/new}",
		"openssh_keypair: {path: home/directory/new, type: ed25519}",
	} {
		t.Run(task, func(t *testing.T) {
			l := withForeignLinks(t)
			state := func() string {
				return l.modeOf("private/f") + " " + l.read("private/f") + " " + l.modeOf("private/new")
			}
			l.fails("hrun_refuse_foreign_links", l.play("\nvars: {hrun_refuse_foreign_links: true}\ntasks:\n  - "+task))
			l.expect(state(), "600 old absent")
			l.apply(l.play("\ntasks:\n  - " + task))
			if state() == "600 old absent" || len(l.linkWarnings()) != 1 {
				t.Errorf("the files are %q, with the warnings %q", state(), l.linkWarnings())
			}
		})
	}
}

func TestRefusedLinksLeaveNothingBehind(t *testing.T) {
	l := withForeignLinks(t)
	for _, task := range []string{
		"tempfile: {path: home/directory, prefix: new}",
		"copy: {src: home/, dest: private/new, remote_src: true, local_follow: true}",
	} {
		l.fails("hrun_refuse_foreign_links", l.play("\nvars: {hrun_refuse_foreign_links: true}\ntasks:\n  - "+task))
		l.expect(l.modeOf("private/new*"), "absent")
	}
}

func TestTrustedAndUnfollowedLinksAreNeitherReportedNorRefused(t *testing.T) {
	l := withForeignLinks(t)
	const tasks = `
tasks:
  - lineinfile: {path: own/f, line: x}
  - file: {path: home/dangling, state: absent}
  - copy: {dest: home/file, content: x}`
	l.check(l.play(tasks))
	l.expect(strings.Join(l.linkWarnings(), "\n"), "")
	l.apply(l.play("\nvars: {hrun_refuse_foreign_links: true}" + tasks))
	l.expect(l.read("private/f"), "old x")
}
