package file_test

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestKeepingConforms(t *testing.T) {
	user, group, _ := strings.Cut(stranger(), ":")
	content := func(f file.Content) func(string) tasks.Task {
		return func(root string) tasks.Task {
			f := f
			f.Path, f.Body, f.Mode = root+"/f", "new\n", file.KeepMode
			return f
		}
	}
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "new", Task: content(file.Content{Owner: "-:" + group})},
		taskstest.Case{Name: "kept", Task: content(file.Content{}), Setup: write("f", "new\n", 0o600), InSync: true},
		taskstest.Case{Name: "given away", Task: content(file.Content{Owner: user + ":-", DatedBackup: true}), Setup: write("f", "old\n", 0o755|fs.ModeSetuid)},
		taskstest.Case{Name: "if absent", Task: content(file.Content{IfAbsent: true})},
		taskstest.Case{Name: "if absent, present", Task: content(file.Content{IfAbsent: true}), Setup: write("f", "old\n", 0o600), InSync: true},
		taskstest.Case{Name: "parents alike", Task: func(root string) tasks.Task {
			return file.Directory{Path: root + "/a/b", Mode: file.KeepMode, Owner: user + ":-", ParentsAlike: true}
		}},
		taskstest.Case{Name: "no access", Setup: write("f", "", 0o644), Task: func(root string) tasks.Task {
			return file.Attributes{Path: root + "/f", Mode: file.NoAccess}
		}},
		taskstest.Case{Name: "stat", InSync: true, Setup: write("f", "", 0o644), Task: func(root string) tasks.Task { return file.Stat{Path: root + "/f"} }},
	)
}

func TestKeepModeFollowsTheLoginsUmask(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	for want, task := range map[fs.FileMode]tasks.Task{
		0o640: file.Content{Path: h.Root + "/640", Mode: file.KeepMode},
		0o750: file.Directory{Path: h.Root + "/750/a", Mode: file.KeepMode, ParentsAlike: true},
	} {
		c, err := task.Plan(h.Run("hrun_umask=0027\n" + task.Probe()).Stdout)
		if r := h.Run(c.Script()); err != nil || r.Status != 0 {
			t.Fatalf("%s: %v %s", task, err, r.Stderr)
		}
		name, _, _ := strings.Cut(task.String()[strings.Index(task.String(), h.Root)+len(h.Root)+1:], "/")
		if info, err := os.Stat(h.Root + "/" + name); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s: got %v, %v, want mode %v", task, info, err, want)
		}
	}
}

func TestAVariableInAPathIsAWarning(t *testing.T) {
	const p = "/home/$USER/a"
	for task, got := range map[tasks.Task]string{
		file.Content{Path: p}: "absent\n", file.Directory{Path: p}: "absent\n", file.Absent{Path: p}: "missing\n",
		file.Stat{Path: p}: "", file.EditLine{Path: p, Absent: true}: "missing\n",
	} {
		if c, err := task.Plan(got); err != nil || !strings.Contains(c.Warning, "expands no variables") {
			t.Errorf("%s: got the warning %q, %v", task, c.Warning, err)
		}
	}
}

func TestEditsConform(t *testing.T) {
	old := write("f", "a=1\nb=1\na=2\n", 0o600)
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "line", Setup: old, Task: func(root string) tasks.Task {
			return file.EditLine{Path: root + "/f", Match: `^a(?==)`, Line: "a=3", Mode: 0o640, Owner: stranger()}
		}},
		taskstest.Case{Name: "no line, no directory", InSync: true, Task: func(root string) tasks.Task {
			return file.EditLine{Path: root + "/d/f", Match: "a", Absent: true}
		}},
		taskstest.Case{Name: "no file", Refused: "is absent", Task: func(root string) tasks.Task { return file.EditLine{Path: root + "/f", Line: "a"} }},
		taskstest.Case{Name: "block with parents", Task: func(root string) tasks.Task {
			return file.EditBlock{Path: root + "/d/e/f", Body: "x", Create: true}
		}},
		taskstest.Case{Name: "text that grows", Setup: old, Task: func(root string) tasks.Task {
			return file.EditText{Path: root + "/f", Match: `(\d)$`, With: `\1\1`}
		}},
		taskstest.Case{Name: "option", Setup: old, Task: func(root string) tasks.Task {
			return file.EditINI{Path: root + "/f", Section: "s", Option: "a", Value: "1"}
		}},
	)
}

func TestEditThroughALinkSparesItsTarget(t *testing.T) {
	const got = "link-owner 0:0 root:root\n"
	rest := safelink.Told("/real") + "file 644 2:2 bin:bin\ntext\na\n"
	for owner, want := range map[string]string{"": "", "root:root": "", "-:daemon": "owner of the link", "0:1": "owner of the link", "daemon:root": "refused"} {
		c, err := file.EditLine{Path: "/f", Line: "a", Mode: 0o600, Owner: owner}.Plan(got + rest)
		var fields []string
		for _, s := range c.Steps {
			fields = append(fields, s.Field)
		}
		if _, ok := errors.AsType[*file.KindError](err); ok {
			fields = append(fields, "refused")
		} else if err != nil || !strings.Contains(c.Warning, "/real keeps its mode 644") {
			t.Errorf("%q: got the warning %q, %v", owner, c.Warning, err)
		}
		if got := strings.Join(fields, ", "); got != want {
			t.Errorf("%q: got %q, want %q", owner, got, want)
		}
	}
	taskstest.Conform(t, taskstest.Case{Name: "link", Task: func(root string) tasks.Task {
		_, group, _ := strings.Cut(stranger(), ":")
		return file.EditLine{Path: root + "/l", Line: "b", Mode: 0o600, Owner: "-:" + group}
	}, Setup: func(t testing.TB, root string) {
		write("f", "a\n", 0o644)(t, root)
		symlink("f", "l")(t, root)
	}})
}

func TestNoParentIsLeftHalfMade(t *testing.T) {
	for name, chmod := range map[string]string{"failure": "exit 1", "signal": "kill -TERM $$"} {
		h := taskstest.NewHost(t, "dash", map[string]string{
			"chmod": `[ -e "$ROOT/tried" ] || { : >"$ROOT/tried"; ` + chmod + `; }; exec /bin/chmod "$@"`,
		})
		task := file.Directory{Path: h.Root + "/a/b", Mode: 0o750, ParentsAlike: true}
		h.Apply(task)
		h.Apply(task)
		if r := h.Run(`stat -c %a "$ROOT/a" "$ROOT/a/b"`); r.Stdout != "750\n750\n" {
			t.Errorf("after a %s, the next run leaves the modes %q", name, r.Stdout)
		}
	}
}
