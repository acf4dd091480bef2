package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// newRemoteLab has one host that counts as another machine, so only hrun's connection reaches it.
// Its login directory is {{ dir }}, and its login prints a greeting.
func newRemoteLab(t *testing.T) *lab {
	testenv.NeedPrograms(t, "rsync")
	l := newLab(t, "a")
	home := filepath.Join(l.dir, "a")
	l.write("hosts", fmt.Sprintf("a ansible_host=a.invalid dir=%[1]s hrun_state=%[1]s/state\n", home))
	l.load()
	login := local.Prefix(func(inventory.Host) []string { return []string{"sh", "-c", `echo welcome; cd "$0" && exec "$@"`, home} })
	l.options.Dialers = transport.ByKind{inventory.SSH: login, inventory.Local: local.Dialer{}}
	return l
}

// tree returns the files below a directory, each with its words.
func (l *lab) tree(dir string) string {
	var all []string
	_ = filepath.WalkDir(filepath.Join(l.dir, dir), func(path string, d os.DirEntry, err error) error {
		if name := strings.TrimPrefix(path, l.dir+"/"); err == nil && !d.IsDir() && d.Name() != ".rsync-filter" {
			all = append(all, strings.TrimPrefix(name, dir+"/")+"="+l.read(name))
		}
		return nil
	})
	return strings.Join(all, " ")
}

func TestSynchronizeObeysFilterFiles(t *testing.T) {
	t.Parallel()
	for name, task := range map[string]string{
		"push":                 `synchronize: {src: src/, dest: "~/dest", delete: true}`,
		"pull":                 `synchronize: {mode: pull, src: "{{ playbook_dir }}/src/", dest: a/dest, delete: true}`,
		"on the host itself":   `synchronize: {src: src/, dest: "{{ dir }}/dest", delete: true}, delegate_to: "{{ inventory_hostname }}"`,
		"on the control node":  `synchronize: {src: src/, dest: "{{ dir }}/dest", delete: true}, delegate_to: localhost`,
		"with a server of its": `synchronize: {src: src/, dest: dest, delete: true, rsync_path: nice -n 1 rsync}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newRemoteLab(t)
			for file, text := range map[string]string{
				"src/.rsync-filter": "- /uploads\n- .env\n", "src/.env": "development", "src/app": "new", "src/sub/a b": "x",
				"a/dest/.env": "production", "a/dest/uploads/1.jpg": "photo", "a/dest/old": "old",
			} {
				l.write(file, text)
			}
			site := l.play(`
tasks: [{name: sync, notify: h, ` + task + `}]
handlers: [{name: h, shell: "echo ran >>{{ dir }}/log"}]`)
			made := l.saved(site)
			l.expect(l.results(), "sync=planned h=planned")
			l.expect(l.tree("a/dest"), ".env=production old=old uploads/1.jpg=photo")
			if err := l.applyPlan(made, site); err != nil {
				t.Fatal(err)
			}
			l.expect(l.results(), "sync=changed h=changed")
			l.expect(l.tree("a/dest"), ".env=production app=new sub/a b=x uploads/1.jpg=photo")
			l.apply(site)
			l.expect(l.results(), "sync=ok")
		})
	}
}

func TestSynchronizePassesAnyOption(t *testing.T) {
	l := newRemoteLab(t)
	for _, file := range []string{"src/app", "src/cache/x", "a/dest/cache/old"} {
		l.write(file, "1")
	}
	site := l.play(`
tasks:
- synchronize: {src: src/, dest: dest, delete: true, rsync_opts: [--exclude, cache, --delete-excluded, -O]}
  register: r
- assert:
    that:
    - "'<f+++++++++ app' in r.stdout_lines"
    - r.cmd is search('^rsync --delay-updates -F --compress --delete-after --archive --exclude cache ')
- synchronize: {src: src/app, dest: made/below/, rsync_path: "mkdir -p made/below && rsync"}
- synchronize: {src: src/app, dest: quiet/, rsync_opts: [-q]}`)
	l.check(site)
	if _, err := os.Stat(filepath.Join(l.dir, "a/made")); err == nil {
		t.Error("the check has run the commands of rsync_path")
	}
	l.apply(site)
	l.expect(l.tree("a/dest")+" "+l.tree("a/made")+" "+l.tree("a/quiet"), "app=1 below/app=1 app=1")
}

func TestSynchronizeDoesWhatADryRunDoesNotList(t *testing.T) {
	l := newRemoteLab(t)
	l.write("src/app", "1")
	l.apply(l.play(`
tasks:
- synchronize: {src: src/, dest: old}
- synchronize: {src: src/, dest: snapshot, rsync_opts: [--exclude=app]}
- synchronize: {src: src/, dest: snapshot, rsync_opts: [--link-dest=../old]}
- synchronize: {src: src/, dest: empty, existing_only: true}`))
	l.expect(l.tree("a/snapshot"), "app=1")
	if _, err := os.Stat(filepath.Join(l.dir, "a/empty")); err != nil {
		t.Error(err)
	}
}

func TestSynchronizeReportsFailures(t *testing.T) {
	l := newRemoteLab(t)
	l.write("src/app", "1")
	l.apply(l.play(`
tasks:
- {synchronize: {src: src/, dest: no/such/dir}, register: orphan, ignore_errors: true}
- {synchronize: {src: src/, dest: dest, rsync_path: /no/rsync}, register: absent, ignore_errors: true}
- {synchronize: {src: src/, dest: dest, rsync_opts: [--nonsense]}, register: usage, ignore_errors: true}
- assert: {that: [orphan.rc == 11, orphan is not changed, "'/no/rsync' in absent.msg", usage.rc == 1]}`))
}

func TestPlanOfSynchronizeCoversTheFiles(t *testing.T) {
	l := newRemoteLab(t)
	l.write("src/app", "1")
	site := l.play("\ntasks: [synchronize: {src: src/, dest: dest}]")
	made := l.saved(site)
	l.write("src/app", "edited since")
	if err := l.applyPlan(made, site); err == nil || l.tree("a/dest") != "" {
		t.Errorf("got %v and %q", err, l.tree("a/dest"))
	}
}

func TestCheckWaitsForWhatSynchronizeBrings(t *testing.T) {
	l := newRemoteLab(t)
	l.write("src/app", "1")
	l.check(l.play(`
tasks:
- {name: push, synchronize: {src: src/, dest: "{{ dir }}/dest"}}
- {name: edit, lineinfile: {path: "{{ dir }}/dest/app", line: x}}
- {name: pull, synchronize: {mode: pull, src: "{{ playbook_dir }}/src/", dest: pulled}}
- {name: copy, copy: {src: pulled/app, dest: "{{ dir }}/copy"}}`))
	l.expect(l.results(), "push=planned edit=waiting pull=planned copy=waiting")
}

func TestSynchronizeReportsWhatRsyncHasDone(t *testing.T) {
	l := newRemoteLab(t)
	for file, text := range map[string]string{"src/.rsync-filter": "- kept\n", "a/dest/kept": "1", "a/dest/old": "1"} {
		l.write(file, text)
	}
	l.apply(l.play(`
tasks: [{name: sync, synchronize: {src: src/, dest: "{{ dir }}/dest/", delete: true}}]`))
	l.expect(l.tree("a/dest"), "kept=1")
	if done := l.event("sync").Steps[0].Want; strings.Contains(done, "kept") || !strings.Contains(done, "*deleting   old") {
		t.Errorf("the run reports %q", done)
	}
}
