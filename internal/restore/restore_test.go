package restore_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/restore"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// name has all that a log escapes, and that a shell might expand.
const name = "-a b\t'$c\\n*\nd"

// host has the directory "site", and a record with the run "r1".
type host struct {
	*taskstest.Host
	t   *testing.T
	log string
}

func newHost(t *testing.T, kind string, commands map[string]string) *host {
	t.Helper()
	h := &host{Host: taskstest.NewHost(t, kind, commands), t: t}
	h.must(`cd "$ROOT" && mkdir -p site/elsewhere state && mkdir -m 700 state/record-1 && mkdir -p state/record-1/000007-r1/kept`)
	h.line("run", "r1", "1", "-", "-", "-", "-")
	h.line("change", "c", "1", "web", "task", "-", "-", "-", "-", "-")
	return h
}

func (h *host) must(script sh.Script) string {
	h.t.Helper()
	r := h.Run(script)
	if err := r.Err(); err != nil {
		h.t.Fatalf("%v\n%s", err, script)
	}
	return r.Stdout
}

func (h *host) path(name string) string { return filepath.Join(h.Root, "site", name) }

func (h *host) dir() string { return filepath.Join(h.Root, "state/record-1/000007-r1") }

func (h *host) line(fields ...string) {
	h.t.Helper()
	for _, field := range fields {
		h.log += strings.NewReplacer(`\`, `\\`, "\t", `\t`, "\n", `\n`).Replace(field) + "\t"
	}
	h.log += ".\n"
	if err := os.WriteFile(h.dir()+"/log", []byte(h.log), 0o600); err != nil {
		h.t.Fatal(err)
	}
}

func (h *host) state(path string) hostrecord.State {
	h.t.Helper()
	queries := []restore.Query{{Path: path}}
	found, _, err := restore.ParseSurvey(h.must(restore.Survey(h.dir()+"/log", queries)), queries)
	if err != nil {
		h.t.Fatal(err)
	}
	return found[path].State
}

// record writes a before line for the present state of a path, and returns that state and its copy.
func (h *host) record(path string) (s hostrecord.State, kept string) {
	h.t.Helper()
	s = h.state(path)
	relative := "-"
	if s.Type == hostrecord.File {
		relative = fmt.Sprint("kept/", len(h.log))
		kept = h.dir() + "/" + relative
		h.must(sh.Cmd("cp", "-p", path, kept))
	}
	value := s.Digest + s.Target
	if value == "" {
		value = "-"
	}
	h.line("before", "c", string(s.Type), fmt.Sprintf("%o", s.Mode), fmt.Sprint(s.UID), fmt.Sprint(s.GID), fmt.Sprint(s.Size), "1", value, relative, path, "-")
	return s, kept
}

func (h *host) undo() taskstest.Result {
	return h.Run(`hrun_state=$ROOT/state` + "\n" + restore.OnHost() + "undo_runs r1")
}

// states put something at "$p".
func states() []sh.Script {
	return []sh.Script{
		`:`,
		`echo one >"$p" && chmod 640 "$p"`,
		`echo one >"$p" && chmod 4755 "$p"`,
		`printf 'two\0' >"$p"`,
		`mkdir "$p" && chmod 2750 "$p"`,
		`mkdir "$p" && chmod 755 "$p"`,
		`ln -s elsewhere "$p"`,
		`ln -s -- '-no\where
' "$p"`,
	}
}

// eachTransition has a function take a path from each state back to each other one.
func eachTransition(t *testing.T, back func(h *host, task restore.Path)) {
	for _, kind := range taskstest.Kinds() {
		for i, before := range states() {
			t.Run(fmt.Sprint(kind, "/", i), func(t *testing.T) {
				t.Parallel()
				h := newHost(t, kind, nil)
				p := h.path(name)
				put := func(state sh.Script) { h.must("p=" + sh.Word(p) + `; rm -rf "$p" && ` + state) }
				put(before)
				want, kept := h.record(p)
				for _, after := range states() {
					put(after)
					back(h, restore.Path{Path: p, From: h.state(p), To: want, Copy: kept, Show: true})
					if got := h.state(p); !got.Same(want) {
						t.Errorf("after %s, the path is %+v, want %+v", after, got, want)
					}
					if left := h.must(`find "$ROOT/site" -name '.hrun*' -o -path '*/elsewhere/*'`); left != "" {
						t.Errorf("after %s, there is also %s", after, left)
					}
				}
			})
		}
	}
}

func TestTaskRestoresEachState(t *testing.T) {
	eachTransition(t, func(h *host, task restore.Path) {
		if _, r := h.Apply(task); r.Err() != nil {
			h.t.Errorf("from %+v: %v", task.From, r.Err())
		}
		if c, err := h.Plan(task); err != nil || !c.Empty() {
			h.t.Errorf("from %+v, a second plan has %s, %v", task.From, taskstest.Differences(c), err)
		}
	})
}

func TestHostRestoresEachState(t *testing.T) {
	eachTransition(t, func(h *host, task restore.Path) {
		if r := h.undo(); r.Status != 0 || r.Stdout+r.Stderr != "" {
			h.t.Errorf("from %+v: %+v", task.From, r)
		}
		record, err := hostrecord.Parse(h.must(`hrun_state=$ROOT/state` + "\n" + hostrecord.Read))
		if err != nil || record.Damaged > 0 {
			h.t.Fatalf("the record has %d damaged lines: %v", record.Damaged, err)
		}
		if latest := record.Paths[task.Path]; !task.From.Same(task.To) && (latest.Run.Undoes != "r1" || !latest.Left.Same(task.To)) {
			h.t.Errorf("from %+v, the latest entry is %+v", task.From, latest)
		}
	})
}

func TestNoLinkIsFollowed(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := newHost(t, kind, nil)
		h.must(`cd "$ROOT/site" && mkdir etc && echo old >etc/changed`)
		want, kept := h.record(h.path("etc/changed"))
		h.record(h.path("etc/created"))
		h.must(`cd "$ROOT/site" && rm -r etc && ln -s elsewhere etc && echo other | tee elsewhere/changed >elsewhere/created`)
		if _, r := h.Apply(restore.Path{Path: h.path("etc/changed"), To: want, Copy: kept}); r.Status == 0 {
			t.Errorf("%s: the task has succeeded", kind)
		}
		if r := h.undo(); r.Status != 1 || !strings.Contains(r.Stdout, "without a link") {
			t.Errorf("%s: the host says %+v", kind, r)
		}
		if got := h.must(`cat "$ROOT"/site/elsewhere/*`); got != "other\nother\n" {
			t.Errorf("%s: the files behind the link have %q", kind, got)
		}
	}
}

func TestDamagedCopyIsNotRestored(t *testing.T) {
	h := newHost(t, "dash", nil)
	h.must(`echo old >"$ROOT/site/file"`)
	want, kept := h.record(h.path("file"))
	h.must(`echo new >"$ROOT/site/file"; echo odd >` + sh.Word(kept))
	if _, r := h.Apply(restore.Path{Path: h.path("file"), From: h.state(h.path("file")), To: want, Copy: kept}); !strings.Contains(r.Stderr, "is damaged") {
		t.Errorf("the task says %+v", r)
	}
	if got := h.must(`cat "$ROOT/site/file"`); got != "new\n" {
		t.Errorf("the file has %q", got)
	}
}

func TestModeComesFromTheLogAndNotFromTheCopy(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := newHost(t, kind, nil)
		h.must(`echo old >"$ROOT/site/file" && chmod 4757 "$ROOT/site/file"`)
		want, kept := h.record(h.path("file"))
		h.must(`rm "$ROOT/site/file" && chmod 755 ` + sh.Word(kept))
		r := h.undo()
		if got := h.state(h.path("file")); !got.Same(want) {
			t.Errorf("%s: the file is %+v, want %+v; the host says %+v", kind, got, want, r)
		}
	}
}

// leave writes an after line for the present state of a path.
func (h *host) leave(path string) {
	h.t.Helper()
	s := h.state(path)
	h.line("after", string(s.Type), fmt.Sprintf("%o", s.Mode), fmt.Sprint(s.UID), fmt.Sprint(s.GID), fmt.Sprint(s.Size), "1", cmp.Or(s.Digest+s.Target, "-"), path)
}

func TestHostLeavesWhatTheRunHasNotChanged(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := newHost(t, kind, nil)
		in := func(script sh.Script) string { return h.must(`cd "$ROOT/site" && ` + script) }
		names := []string{"absent", "content", "killed", "mode", "same", "setuid"}
		in(`echo old | tee content killed mode same setuid && chmod 644 content killed mode same && chmod 4755 setuid`)
		for _, name := range names {
			h.record(h.path(name))
		}
		in(`echo run >content && chmod 600 mode setuid`)
		for _, name := range names {
			h.leave(h.path(name))
		}
		h.record(h.path("killed"))
		in(`echo later | tee absent content killed mode same setuid && chmod 640 absent same`)

		if r := h.undo(); r.Status != 0 || r.Stdout+r.Stderr != "" {
			t.Errorf("%s: the host says %+v", kind, r)
		}
		got := in(`for f in ` + sh.Script(strings.Join(names, " ")) + `; do echo $f $(stat -c %a $f) $(cat $f); done`)
		const want = "absent 640 later\ncontent 644 old\nkilled 644 old\nmode 644 later\nsame 640 later\nsetuid 4755 old\n"
		if got != want {
			t.Errorf("%s: the files are\n%swant\n%s", kind, got, want)
		}
	}
}

func TestHostFindsACopyWithAnOddName(t *testing.T) {
	h := newHost(t, "dash", nil)
	p := h.path(name)
	h.must("echo old >" + sh.Word(p))
	want := h.state(p)
	h.must(sh.Cmd("mv", p, h.dir()+"/kept/"+name))
	h.line("before", "c", "file", fmt.Sprintf("%o", want.Mode), fmt.Sprint(want.UID), fmt.Sprint(want.GID), "4", "1", want.Digest, "kept/"+name, p, "-")
	r := h.undo()
	if got := h.state(p); !got.Same(want) {
		t.Errorf("the file is %+v, want %+v; the host says %+v", got, want, r)
	}
}

func TestHostKeepsNoCopyOfALargeFile(t *testing.T) {
	h := newHost(t, "dash", nil)
	h.record(h.path("image"))
	h.must(`truncate -s 65M "$ROOT/site/image"`)
	r := h.undo()
	if left := h.must(`find "$ROOT/site" "$ROOT/state" -type f -size +1000`); r.Status != 0 || left != "" {
		t.Errorf("there is still %q; the host says %+v", left, r)
	}
}

func TestHostUndoesARunInOrder(t *testing.T) {
	systemctl := map[string]string{"systemctl": `case $1 in show | reset-failed) ;; -q) exit 1 ;; *) echo "$*: $(cat "$ROOT/site/twice")" >>"$ROOT/calls" ;; esac`}
	for _, kind := range taskstest.Kinds() {
		h := newHost(t, kind, systemctl)
		in := func(script sh.Script) { h.must(`cd "$ROOT/site" && ` + script) }
		in(`echo 1 >twice && mkdir -p gone/sub tree && echo g >gone/sub/file && echo t >tree/old`)
		for _, name := range []string{"twice", "gone", "gone/sub", "gone/sub/file", "tree", "tree/old", "new", "new/file", "shared"} {
			h.record(h.path(name))
		}
		h.line("tree", "c", h.path("tree"))
		in(`echo 2 >twice && rm -r gone && mkdir new shared && touch new/file shared/foreign tree/added`)
		h.line("after", "file", "644", "0", "0", "0", "1", "-", h.path("tree/added"))
		h.record(h.path("twice"))
		in(`echo 3 >twice`)
		h.line("change", "d", "1", "web", "install it", "-", "-", "package", "-", "-")
		h.line("unit", "d", "systemd", "new.service", "disabled", "inactive", "-", "enabled", "active", "-")
		h.line("repeat", "d", "systemd", "new.service", "restart")
		h.line("unit", "d", "systemd", "old.service", "enabled", "active", "-", "disabled", "inactive", "-")
		h.line("repeat", "d", "systemd", "ssh.service", "reload")

		r := h.undo()
		said := strings.Split(r.Stdout, "\n")
		if r.Status != 1 || len(said) != 3 || said[0] != "install it: not reversed (package)" || !strings.HasPrefix(said[1], h.path("shared")) {
			t.Errorf("%s: the host says %+v", kind, r)
		}
		const tree = ". ./elsewhere ./gone ./gone/sub ./gone/sub/file ./shared ./shared/foreign ./tree ./tree/old ./twice"
		if got := strings.Join(strings.Fields(h.must(`cd "$ROOT/site" && find . | sort`)), " "); got != tree {
			t.Errorf("%s: the tree is %s, want %s", kind, got, tree)
		}
		const calls = "stop new.service: 3\ndisable new.service: 3\nenable old.service: 1\nstart old.service: 1\ntry-reload-or-restart ssh.service: 1\n"
		if got := h.must(`cat "$ROOT/calls"`); got != calls {
			t.Errorf("%s: systemctl was called with\n%swant\n%s", kind, got, calls)
		}
	}
}
