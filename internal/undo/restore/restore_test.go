package restore_test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/undo/restore"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// name has all that a log escapes, and that a shell might expand.
const name = "-a b\t'$c\\n*\nd"

// host has the directory "site", and a record with the run "r1".
type host struct {
	*taskstest.Host
	t      *testing.T
	log    string
	change string // the ID of the last one
}

func newHost(t *testing.T, kind string, commands map[string]string) *host {
	t.Helper()
	h := &host{Host: taskstest.NewHost(t, kind, commands), t: t}
	h.must(`cd "$ROOT" && mkdir -p site/elsewhere state && mkdir -m 700 state/record-1 && mkdir -p state/record-1/000007-r1/kept`)
	h.restart()
	return h
}

// restart empties the log, and begins a change that writes.
func (h *host) restart() {
	h.log = ""
	h.line("run", "r1", "1", "-", "-", "-", "-")
	h.begin("c", "w", "-")
}

// begin starts a change, whose title is its ID.
func (h *host) begin(id, flags, irreversible string) {
	h.change = id
	h.line("change", id, "1", "web", id, "-", flags, irreversible, "-", "-", "-")
}

// in runs a script in the site.
func (h *host) in(script sh.Script) string {
	h.t.Helper()
	return h.must(`cd "$ROOT/site" && umask 022 && ` + script)
}

// do records a script as the work of the last change on some paths.
func (h *host) do(script sh.Script, names ...string) {
	h.t.Helper()
	for _, name := range names {
		h.record(h.path(name))
	}
	h.in(script)
	for _, name := range names {
		h.leave(h.path(name))
	}
}

func (h *host) decide(force bool) restore.Decision {
	h.t.Helper()
	d, err := restore.ParseDecision(h.must("hrun_state=$ROOT/state\n"+restore.Decide("r1", force)), filepath.Dir(h.dir()))
	if err != nil {
		h.t.Fatal(err)
	}
	return d
}

func eachShell(t *testing.T, commands map[string]string, test func(*testing.T, *host)) {
	t.Parallel()
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) { test(t, newHost(t, kind, commands)) })
	}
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
	if err := os.WriteFile(h.dir()+"/log", []byte(h.log+"end\t.\n"), 0o600); err != nil {
		h.t.Fatal(err)
	}
}

func (h *host) state(path string) hostrecord.State {
	h.t.Helper()
	info, err := os.Lstat(path)
	if err != nil {
		return hostrecord.State{Type: hostrecord.Absent}
	}
	raw := info.Sys().(*syscall.Stat_t)
	s := hostrecord.State{Type: hostrecord.Directory, Mode: uint32(raw.Mode) & 0o7777, Size: info.Size()}
	_, err = fmt.Sscan(h.must(sh.Cmd("stat", "-c", "%u %g", path)), &s.UID, &s.GID) // as the host sees them
	switch {
	case err != nil:
	case info.Mode().IsRegular():
		var body []byte
		body, err = os.ReadFile(path)
		s.Type = hostrecord.File
		s.Digest = fmt.Sprintf("%x", sha256.Sum256(body))
	case !info.IsDir():
		s.Type = hostrecord.Link
		s.Target, err = os.Readlink(path)
	}
	if err != nil {
		h.t.Fatal(err)
	}
	return s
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
	h.line("before", h.change, string(s.Type), fmt.Sprintf("%o", s.Mode), fmt.Sprint(s.UID), fmt.Sprint(s.GID), fmt.Sprint(s.Size), "1", value, relative, path, "-")
	return s, kept
}

func (h *host) undo() taskstest.Result { return h.undoWith("") }

func (h *host) undoWith(functions sh.Script) taskstest.Result {
	return h.Run("hrun_state=$ROOT/state\n" + restore.OnHost() + functions + "\nundo_runs r1")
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
				want, _ := h.record(p)
				recorded := h.log
				for _, after := range states() {
					put(after)
					h.log = recorded
					h.leave(p)
					for _, target := range h.decide(false).Paths {
						target.Task.Show = true
						back(h, target.Task)
					}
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
		if r := h.undo(); r.Status != 0 || r.Stderr != "" || !strings.HasPrefix(r.Stdout, "restored /") {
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

// leave writes an after line for the present state of a path.
func (h *host) leave(path string) {
	h.t.Helper()
	s := h.state(path)
	h.line("after", string(s.Type), fmt.Sprintf("%o", s.Mode), fmt.Sprint(s.UID), fmt.Sprint(s.GID), fmt.Sprint(s.Size), "1", cmp.Or(s.Digest+s.Target, "-"), path, h.change)
}

func TestNoLinkIsFollowed(t *testing.T) {
	eachShell(t, nil, func(t *testing.T, h *host) {
		h.in(`mkdir etc && echo old >etc/changed`)
		h.do(`echo other | tee etc/changed >etc/created`, "etc/changed", "etc/created")
		task := h.decide(false).Paths[0].Task
		h.in(`mv etc/* elsewhere && rmdir etc && ln -s elsewhere etc`)
		if _, r := h.Apply(task); !strings.Contains(r.Stderr, "without a link") {
			t.Errorf("the task says %+v", r)
		}
		if r := h.undoWith("gives_access() { true; }"); r.Status != 1 || !strings.Contains(r.Stdout, "a link leads to that") {
			t.Errorf("the host says %+v", r)
		}
		if got := h.in(`cat elsewhere/*`); got != "other\nother\n" {
			t.Errorf("the files behind the link have %q", got)
		}
	})
}

func TestDamagedCopyIsNotRestored(t *testing.T) {
	h := newHost(t, "dash", nil)
	h.in(`echo old >file`)
	h.do(`echo new >file`, "file")
	task := h.decide(false).Paths[0].Task
	h.must(`echo odd >` + sh.Word(task.Copy))
	if _, r := h.Apply(task); !strings.Contains(r.Stderr, "is damaged") {
		t.Errorf("the task says %+v", r)
	}
	if r := h.undo(); r.Status != 1 || h.in(`cat file`) != "new\n" {
		t.Errorf("the file has %q; the host says %+v", h.in(`cat file`), r)
	}
}

func TestModeComesFromTheLogAndNotFromTheCopy(t *testing.T) {
	eachShell(t, nil, func(t *testing.T, h *host) {
		h.in(`echo old >file && chmod 4757 file`)
		want, kept := h.record(h.path("file"))
		h.in(`rm file && chmod 755 ` + sh.Word(kept))
		r := h.undo()
		if got := h.state(h.path("file")); !got.Same(want) {
			t.Errorf("the file is %+v, want %+v; the host says %+v", got, want, r)
		}
	})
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

func TestHostRemovesOnlyWhatItHasKept(t *testing.T) {
	h := newHost(t, "dash", nil)
	h.do(`echo new >file`, "file")
	if r := h.undoWith("cp() { false; }; ln() { false; }"); r.Status != 1 || !h.state(h.path("file")).Exists() {
		t.Fatalf("without a copy, the host says %+v", r)
	}
	r := h.undoWith("cp() { false; }") // as on a full disk
	if r.Status != 0 || h.state(h.path("file")).Exists() || h.must(`cat "$ROOT"/state/record-1/*-undo-r1/kept/*`) != "new\n" {
		t.Errorf("the host says %+v", r)
	}
}

func TestHostUndoesARunInOrder(t *testing.T) {
	systemctl := map[string]string{"systemctl": `case $1 in show | reset-failed) ;; -q) exit 1 ;; *) echo "$*: $(cat "$ROOT/site/twice")" >>"$ROOT/calls" ;; esac`}
	eachShell(t, systemctl, func(t *testing.T, h *host) {
		h.in(`echo 1 >twice && mkdir -p gone/sub tree && echo g >gone/sub/key && echo t >tree/old`)
		h.do(`echo 2 >twice && rm -r gone && mkdir new shared && touch new/file shared/foreign tree/added`,
			"twice", "gone", "gone/sub", "gone/sub/key", "tree", "tree/old", "new", "new/file", "shared")
		h.leave(h.path("tree/added"))
		h.begin("d", "w", "-")
		h.do(`echo 3 >twice`, "twice")
		h.line("notify", "d", "to-tell", "-")
		h.line("unit", "d", "systemd", "new.service", "disabled", "inactive", "-", "enabled", "active", "-")
		h.line("repeat", "d", "systemd", "new.service", "restart")
		h.line("unit", "d", "systemd", "old.service", "enabled", "active", "-", "disabled", "inactive", "-")
		h.line("repeat", "d", "systemd", "ssh.service", "reload")
		h.begin("install", "w", "package")

		r := h.undoWith(`gives_access() { case $2 in */key | ssh.*) ;; *) false ;; esac; }; access_restored() { echo access; }`)
		const said = `not restored: install (package)
not restored: shared is not empty: it has 1 entry that undo may not remove
pending: to-tell
restored gone
restored gone/sub
restored gone/sub/key
restored unit ssh.service
access
restored unit new.service
restored tree/added
restored new/file
restored new
restored twice
restored unit old.service
`
		if got := strings.ReplaceAll(r.Stdout+r.Stderr, h.path("")+"/", ""); r.Status != 0 || got != said {
			t.Errorf("status %d, and the host says\n%s", r.Status, got)
		}
		const tree = ". ./elsewhere ./gone ./gone/sub ./gone/sub/key ./shared ./shared/foreign ./tree ./tree/old ./twice"
		if got := strings.Join(strings.Fields(h.in(`find . | sort`)), " "); got != tree {
			t.Errorf("the tree is %s, want %s", got, tree)
		}
		const calls = "try-reload-or-restart ssh.service: 3\nstop new.service: 3\ndisable new.service: 3\nenable old.service: 1\nstart old.service: 1\n"
		if got := h.must(`cat "$ROOT/calls"`); got != calls {
			t.Errorf("systemctl was called with\n%swant\n%s", got, calls)
		}
		if got := h.in(`stat -c %Y gone gone/sub; ls ../state/owed`); got != "1\n1\nto-tell\n" {
			t.Errorf("the times of the directories, and the pending handlers: %q", got)
		}
	})
}

func TestHostDoesNotQuoteAnInitSystemsScript(t *testing.T) {
	h := newHost(t, "dash", map[string]string{"rc-update": "echo password=hunter2x; exit 1"})
	h.line("unit", "c", "openrc", "hrun-toy", "enabled", "-", "-", "disabled", "-", "-")
	r := h.undoWith(":")
	if r.Status == 0 || !strings.Contains(r.Stdout, "hrun-toy: its enable has failed") || strings.Contains(r.Stdout+r.Stderr, "hunter2x") {
		t.Errorf("got %+v", r)
	}
}
