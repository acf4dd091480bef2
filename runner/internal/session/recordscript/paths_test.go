package recordscript_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

const oldFiles = `mkdir -p etc tree/sub/deep tree/.hidden releases/1 modes/in
for f in etc/one etc/two etc/lines etc/gone etc/behind tree/a tree/sub/a tree/sub/deep/b tree/.hidden/..c releases/1/conf modes/in/f; do
	echo "old $f" >"$f"
done
printf odd >"tree/new
line" && printf odd >'tree/back\slash	tab' && printf odd >'tree/* $(x) "q'
chmod 4750 etc/two && mkfifo tree/pipe && ln -s - tree/dash && ln -s 'a
' tree/link && ln -s behind etc/link && ln -s releases/1 current && ln -s nowhere etc/moved`

const everyKind = `  tasks:
  - copy: {dest: "{{ dir }}/etc/{{ item }}", content: "new {{ item }}", mode: "0640"}
    loop: [one, two, three]
  - lineinfile: {path: "{{ dir }}/etc/lines", line: "{{ item }}"}
    loop: [first, second]
  - lineinfile: {path: "{{ dir }}/etc/link", line: through}
  - copy: {dest: "{{ dir }}/current/conf", content: new}
  - file: {path: "{{ dir }}/etc/gone", state: absent}
  - file: {path: "{{ dir }}/tree", state: absent}
  - file: {path: "{{ dir }}/a/b/c", state: directory}
  - copy: {dest: "{{ dir }}/a/b/c/tab\tand\\", content: odd}
  - file: {path: "{{ dir }}/etc/moved", src: one, state: link, force: true, follow: false}
  - file: {path: "{{ dir }}/modes", mode: "0700", recurse: true}
  - copy: {dest: "{{ dir }}/etc/brief", content: x}
  - file: {path: "{{ dir }}/etc/brief", state: absent}
`

func TestRecordDescribesEveryChangeOfAPlaybook(t *testing.T) {
	t.Parallel()
	for name, setUp := range map[string]func(*lab){
		"sh":      func(*lab) {},
		"bash":    func(l *lab) { l.shell = []string{"bash", "--posix"} },
		"busybox": (*lab).onlyBusyBox,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			setUp(l)
			l.sh(oldFiles)
			before := l.snapshot()
			l.apply(l.playbook(everyKind))
			l.mustDescribe(before, true)
			r := l.record()
			for name, created := range map[string]bool{"etc/three": true, "a": true, "a/b/c": true, "etc/one": false, "current/conf": false, "etc/behind": false} {
				latest, found := r.Path(l.path(name))
				if !found || latest.Created != created || latest.Edited || !strings.Contains(latest.Place, "site.yml:") {
					t.Errorf("%s: %+v", name, latest)
				}
			}
			for _, c := range r.Logs[0].Changes {
				if c.Outcome != hostrecord.Succeeded || c.Host != "a" || c.Task == "" {
					t.Errorf("%+v", c)
				}
			}
		})
	}
}

func (l *lab) recipe() work {
	return func(h *recipes.Host) {
		for _, name := range []string{"etc/one", "etc/two", "etc/three", "current/conf"} {
			h.Do(file.Content{Path: l.path(name), Body: "new " + name, Mode: 0o640})
		}
		h.Do(file.Line{Path: l.path("etc/lines"), Line: "more"})
		h.Do(file.Absent{Path: l.path("etc/gone")})
		h.Do(file.Directory{Path: l.path("made")})
	}
}

func TestRecordDescribesEveryChangeOfARecipe(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(oldFiles)
	before := l.snapshot()
	l.apply(work(func(h *recipes.Host) {
		l.recipe()(h)
		h.Do(file.Tree{Path: l.path("modes"), Purge: true, Entries: []file.Entry{{Name: "x/y", Body: "new"}}})
	}))
	l.mustDescribe(before, true)
	if e := l.lastLog().Changes[0].Entries[0]; e.Planned != e.After.Digest {
		t.Errorf("the planned digest is not that of the file: %+v", e)
	}
}

// The shell is killed before each of the programs that change something, in turn.
func TestRecordSurvivesAKillAtEveryStep(t *testing.T) {
	t.Parallel()
	for call := 1; ; call++ {
		l := newLab(t)
		l.sh(oldFiles)
		before := l.snapshot()
		l.prelude = fmt.Sprintf(`[ ! -e %[1]s.killed ] || exit 1
hook() { echo >>%[1]s.calls; [ "$(wc -l <%[1]s.calls)" != %[2]d ] || { : >%[1]s.killed; kill -9 0; }; }
for name in cp mv mkdir; do eval "$name() { hook; command $name \"\$@\"; }"; done`, l.state, call)
		_, _ = l.run(false, l.recipe())
		_, err := os.Stat(l.state + ".killed")
		killed := err == nil
		l.mustDescribe(before, !killed)
		if !killed && call < 10 {
			t.Errorf("only %d programs were started", call-1)
		}
		if !killed || t.Failed() {
			return
		}
	}
}

func TestLaterCommandIsNoHandEdit(t *testing.T) {
	t.Parallel()
	for name, between := range map[string]string{
		"same shell": "",
		"new shell":  "  - meta: reset_connection\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l := newLab(t)
			before := l.snapshot()
			l.apply(l.playbook(`  tasks:
  - copy: {dest: "{{ dir }}/{{ item }}", content: new}
    loop: [edited, private, removed, same]
  - command: "true"
    register: ends_the_chain
` + between + `  - shell: cd {{ dir }} && echo more >>edited && chmod 600 private && rm removed
    when: ends_the_chain.rc == 0
    changed_when: false
`))
			l.mustDescribe(before, true)
		})
	}
}

func TestCommandOfALaterRunIsNoHandEditIfItNamesTheFile(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.apply(l.playbook(`  tasks: [{copy: {dest: "{{ dir }}/{{ item }}", content: new}, loop: [named, by-hand]}]`))
	left := l.stateOf(l.path("by-hand"))
	l.sh("echo mine >>by-hand")
	_, err := l.run(false, l.playbook(`  tasks: [{command: "chmod 600 {{ dir }}/named {{ dir }}/by-hand"}]`))
	must(t, err)
	paths := l.record().Paths
	if !paths[l.path("named")].Left.Same(l.stateOf(l.path("named"))) || !paths[l.path("by-hand")].Left.Same(left) {
		t.Errorf("%+v", paths)
	}
}

func TestHandEditOutlivesTheNextChange(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.apply(work(func(h *recipes.Host) { h.Do(file.Content{Path: l.path("f"), Body: "one\n", Mode: 0o644}) }))
	l.sh("echo mine >>f")
	l.apply(work(func(h *recipes.Host) { h.Do(file.Line{Path: l.path("f"), Line: "two"}) }))
	r := l.record()
	if latest := r.Paths[l.path("f")]; !latest.Created || !latest.Edited || latest.Run.ID != r.Logs[1].ID {
		t.Errorf("%+v", latest)
	}
}

func TestNamesOfOneMachineShareALog(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.hosts = []string{"a", "b", "c"}
	before := l.snapshot()
	l.apply(l.playbook(`  tasks:
  - copy: {dest: "{{ dir }}/{{ inventory_hostname }}{{ item }}", content: new}
    loop: [1, 2, 3]
  - copy: {dest: "{{ dir }}/for-{{ inventory_hostname }}", content: new}
    delegate_to: a
`))
	l.mustDescribe(before, true)
	log := l.lastLog()
	for _, c := range log.Changes {
		name := strings.TrimPrefix(strings.TrimPrefix(c.Entries[0].Path, l.path("")), "for-")
		if c.Host != name[:1] {
			t.Errorf("%s belongs to %s", c.Entries[0].Path, c.Host)
		}
	}
	if len(log.Changes) != 12 {
		t.Errorf("%d changes, want 12", len(log.Changes))
	}
}

func TestWhatIsTooLargeIsNamed(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.sh(`mkdir many && (cd many && seq 2001 | xargs touch) && truncate -s 65M large`)
	l.apply(l.playbook(`  tasks:
  - file: {path: "{{ dir }}/{{ item }}", state: absent}
    loop: [many, large]
`))
	changes := l.lastLog().Changes
	for i, want := range []string{"it holds more than 2000 paths", "no copy was kept"} {
		if entries := changes[i].Entries; len(entries) != 1 || entries[0].Lost != want || entries[0].After.Type != hostrecord.Absent {
			t.Errorf("%+v, want %q", entries, want)
		}
	}
}

func TestRecordDescribesTheOtherModulesThatWriteFiles(t *testing.T) {
	t.Parallel()
	l := newLab(t)
	l.shell = nil
	l.sh(oldFiles + `
mkdir -p ../source/sub parts home unpacked/sub && echo 1 >../source/top && echo 2 >../source/sub/low && echo old >unpacked/sub/low
tar -C ../source -cf ../source.tar top sub && echo part >parts/1 && printf '[a]\nb=1\n' >etc/ini`)
	before := l.snapshot()
	l.apply(l.playbook(`  vars: {source: "{{ dir | dirname }}/source"}
  tasks:
  - template: {src: "{{ source }}/top", dest: "{{ dir }}/etc/", validate: "test -f %s"}
  - copy: {src: "{{ source }}", dest: "{{ dir }}/copied/here"}
  - copy: {src: "{{ source }}/", dest: "{{ dir }}/tree", remote_src: true}
  - copy: {src: "{{ source }}/top", dest: "{{ dir }}/new/parent/"}
  - copy: {dest: "{{ dir }}/etc/link", content: new, follow: true}
  - unarchive: {src: "{{ source }}.tar", dest: "{{ dir }}/unpacked"}
  - assemble: {src: "{{ dir }}/parts", dest: "{{ dir }}/etc/whole"}
  - blockinfile: {path: "{{ dir }}/no/such/file", block: new, create: true}
  - replace: {path: "{{ dir }}/etc/one", regexp: old, replace: new}
  - ini_file: {path: "{{ dir }}/etc/ini", section: a, option: b, value: "2"}
  - file: {path: "{{ dir }}/etc/touched", state: touch}
  - file: {path: "{{ dir }}/etc/hard", src: "{{ dir }}/etc/gone", state: hard, mode: "0600"}
  - file: {path: "{{ dir }}/current/../1/conf", mode: "0600"}
  - get_url: {url: "file://{{ source }}/top", dest: "{{ dir }}/etc/fetched"}
  - known_hosts: {path: "{{ dir }}/home/known", name: h, key: "h ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"}
  - authorized_key: {user: "{{ lookup('pipe', 'id -un') }}", path: "{{ dir }}/home/.ssh/keys", key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl"}
`))
	l.mustDescribe(before, true)
	for _, c := range l.lastLog().Changes {
		if c.Irreversible != "" {
			t.Errorf("%s: %s", c.Task, c.Irreversible)
		}
	}
}
