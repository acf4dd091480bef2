package command_test

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestExec(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			h.Shell.Env = append(h.Shell.Env, "HOME=/home/nobody", "hrun_login="+h.Root, "hrun_umask=027")
			taskstest.Files(map[string]string{"/a b/x.txt": ""})(t, h.Root)
			for _, c := range []struct {
				task command.Exec
				want string
			}{
				{command.Exec{Line: `printf '%s|' ~/a "b c" $V $NOPE * ;`, Environment: map[string]string{"V": "1 2"}}, "/home/nobody/a|b c|1 2|$NOPE|*|;|"},
				{command.Exec{Args: []string{"echo", "a  b"}}, "a  b\n"},
				{command.Exec{Line: "echo a", Args: []string{}}, "a\n"},
				{command.Exec{Line: "pwd; umask", Shell: "/bin/sh"}, h.Root + "\n0027\n"},
				{command.Exec{Line: "/bin/sh -c 'echo $0'", Environment: map[string]string{"PATH": "/nowhere"}}, "/bin/sh\n"},
				{command.Exec{Line: "ls", Directory: "a b", Removes: "*.txt", Creates: "never"}, "x.txt\n"},
				{command.Exec{Line: "echo ran", Creates: "a b/*.txt"}, ""},
				{command.Exec{Line: "echo ran", Removes: "never"}, ""},
			} {
				change, r := h.Apply(c.task)
				if r.Err() != nil || r.Stdout != c.want || change.Empty() != (c.want == "") {
					t.Errorf("%s: got %+v, want %q", c.task, r, c.want)
				}
				if r := h.Run(c.task.Do()); r.Err() != nil || r.Stdout != c.want {
					t.Errorf("%s as an action: got %+v, want %q", c.task, r, c.want)
				}
			}
			if c, err := h.Plan(command.Exec{Line: "pwd", ReadOnly: true}); err != nil || !c.Empty() || c.Output != h.Root+"\n" {
				t.Errorf("a command that only reads has planned %+v, %v", c, err)
			}
			for _, failing := range []command.Exec{{Line: "false"}, {Line: "nosuch"}, {Line: "true", Directory: "nosuch", Creates: "x"}} {
				if h.Run(failing.Do()).Status == 0 {
					t.Errorf("%s has succeeded", failing)
				}
			}
		})
	}
}

func TestInvalidExec(t *testing.T) {
	for _, e := range []command.Exec{
		{}, {Line: " ", Shell: "/bin/sh"}, {Line: "echo 'a"}, {Line: "a", Args: []string{"b"}},
		{Line: "a", ReadOnly: true, Creates: "b"}, {Line: "a", Environment: map[string]string{"a;b": ""}},
	} {
		if _, err := e.Plan(""); err == nil {
			t.Errorf("%+v is accepted", e)
		}
	}
}
