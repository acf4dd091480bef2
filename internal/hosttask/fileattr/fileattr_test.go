package fileattr_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestModes(t *testing.T) {
	for _, c := range []struct {
		mode              string
		number, directory bool
		old, want         uint32
	}{
		{mode: "644", want: 0o644},
		{mode: "0o600", want: 0o600},
		{mode: "0000", old: 0o644},
		{mode: "420", number: true, want: 0o644},
		{mode: "644", number: true, want: 0o1204},
		{mode: "u=rwX,go=rX", old: 0o600, want: 0o644},
		{mode: "u=rwX,go=rX", directory: true, want: 0o755},
		{mode: "a+X", old: 0o700, want: 0o711},
		{mode: "+w", old: 0o444, want: 0o644},
		{mode: "u+x,g=u", old: 0o640, want: 0o770},
		{mode: "u=rw-w+xs,g+s,o+t", old: 0o600, want: 0o7500},
		{mode: "go=", old: 0o3777, want: 0o700},
	} {
		m, err := fileattr.ParseMode(c.mode, c.number)
		if got := m.Apply(c.old, c.directory); err != nil || got != c.want {
			t.Errorf("%+v: got %o, %v", c, got, err)
		}
	}
	for _, bad := range []string{"0999", "17777", "rwx", "u+q", "gx=r", "preserve", "-1"} {
		if m, err := fileattr.ParseMode(bad, false); err == nil {
			t.Errorf("%q was read as %q", bad, m)
		}
	}
}

func set(name string, a fileattr.Attributes) func(string) tasks.Task {
	return func(root string) tasks.Task {
		return fileattr.Set{Path: hostfile.Path{Name: root + name}, Attributes: a}
	}
}

func TestSet(t *testing.T) {
	one := taskstest.Files(map[string]string{"/d/it's a": "x"})
	taskstest.Conform(t,
		taskstest.Case{Name: "mode", Setup: one, Task: set("/d/it's a", fileattr.Attributes{Mode: "0"})},
		taskstest.Case{Name: "unknown owner", Setup: one, Refused: "has no user nosuch", Task: set("/d", fileattr.Attributes{Owner: "nosuch"})},
		taskstest.Case{Name: "unknown group", Setup: one, Refused: "has no group nosuch", Task: set("/d", fileattr.Attributes{Group: "nosuch"})},
		taskstest.Case{Name: "absent", Refused: "does not exist", Task: set("/no/such", fileattr.Attributes{Mode: "600"})},
		taskstest.Case{Name: "flags", Setup: one, MachineTools: true, Task: set("/d", fileattr.Attributes{Flags: "+i"}), Commands: map[string]string{
			"lsattr": `echo "--$(cat "$ROOT/flags")--e- $2"`, "chattr": `echo "${1#+}" >"$ROOT/flags"`,
		}},
	)
}

func TestSetOwner(t *testing.T) {
	testenv.NeedRoot(t)
	one := taskstest.Files(map[string]string{"/d/it's a": "x"})
	taskstest.Conform(t,
		taskstest.Case{Name: "group alone", Setup: one, Task: set("/d/", fileattr.Attributes{Group: "daemon", Mode: "g+s"})},
		taskstest.Case{Name: "set-id survives chown", Setup: one, Prepare: `chmod 4755 "$ROOT"/d/*`, Task: set("/d/it's a", fileattr.Attributes{Owner: "daemon", Mode: "4755"})},
		taskstest.Case{Name: "through links", Setup: one, Prepare: `cd "$ROOT"; ln -s d e; ln -s "../e/it's a" d/l`, Task: set("/e/../e/l", fileattr.Attributes{Owner: "4711"})},
		taskstest.Case{Name: "in sync", Setup: one, InSync: true, Task: set("/d/it's a", fileattr.Attributes{Mode: "u+r", Owner: "root", Group: "0"})},
	)
}

func TestContext(t *testing.T) {
	task := set("/f", fileattr.Attributes{Context: [4]string{"_default", "", "httpd_t", ""}})("")
	status := hostfile.Sample(hostfile.Path{Name: "/f"}, 0o100644, "", "")
	if c, err := task.Plan(status); err != nil || !c.Empty() {
		t.Errorf("without SELinux: %v, %v", c, err)
	}
	c, err := task.Plan(status + "context a_u:object_r:etc_t:s0:c1\ndefault system_u:x_r:y_t:s0\n")
	if want := "chcon -h system_u:object_r:httpd_t:s0:c1 /f"; err != nil || !strings.Contains(string(c.Script()), want) {
		t.Errorf("got %q, %v; want %q", c.Script(), err, want)
	}
}
