package user

import (
	"io/fs"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestHomeModeFollowsLoginDefs(t *testing.T) {
	testenv.NeedRoot(t)
	for defs, want := range map[string]fs.FileMode{"": 0o755, "UMASK\t\t027\n": 0o750, "HOME_MODE 0700\n#HOME_MODE 0777\nUMASK 022": 0o700} {
		h := taskstest.NewHost(t, "dash", shadow())
		host := deploy("!")
		host["login.defs"] = defs
		having(host)(t, h.Root)
		for _, name := range []string{"deploy", "new"} {
			u := User{Name: name, Home: h.Root + "/home/" + name, CreateHome: true, etc: h.Root + "/etc"}
			if _, r := h.Apply(u); r.Err() != nil {
				t.Fatal(r.Err())
			}
			if info, err := os.Stat(u.Home); err != nil || info.Mode().Perm() != want {
				t.Errorf("with %q, the home of %s has mode %v, %v", defs, name, info.Mode(), err)
			}
		}
	}
}

func TestPrimaryGroupFromADirectoryService(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"getent": `[ "$*" = 'group staff' ] || exit 2; echo 'staff:*:5000:'`})
	having(map[string]string{"passwd": "has:x:1000:5000::/:/bin/sh\nlacks:x:1001:100::/:/bin/sh\n"})(t, h.Root)
	for name, steps := range map[string]int{"has": 0, "lacks": 1, "new": 1} {
		if c, err := h.Plan(User{Name: name, Group: "staff", etc: h.Root + "/etc"}); err != nil || len(c.Steps) != steps {
			t.Errorf("%s: %s%v", name, taskstest.Differences(c), err)
		}
	}
}
