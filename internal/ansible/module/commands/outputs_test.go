package commands

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// late has a child that writes only once the shell has exited, which closes the pipe.
const late = `rm -f gone mark; mkfifo gone; { cat gone; echo late; echo more >&2; echo alive >mark; } & exec 9>gone; echo early`

func TestChildrenAreHeardOut(t *testing.T) {
	everyShell(t, func(t *testing.T, h *scratchtest.Host) {
		taskstest.Files(map[string]string{"/late": late})(t, h.Root)
		for _, h.Call.ReadOnly = range []bool{true, false} {
			h.Expect("shell", args{"cmd": late}, want{"stdout": "early\nlate", "stderr": "more"})
			h.Expect("command", args{"cmd": "cat mark"}, want{"stdout": "alive"})
			h.Expect("raw", args{module.FreeForm: late}, want{"stdout": "early\nlate\n", "stderr": "more\n"})
			h.Expect("script", args{"cmd": "late"}, want{"stdout": "early\nlate\n"})
		}
		h.Call.Async = time.Hour
		job := args{"jid": h.Expect("shell", args{"cmd": late}, nil)["ansible_job_id"]}
		h.Call.Async = 0
		for r, _ := h.Module("async_status", job); r["finished"] == false; r, _ = h.Module("async_status", job) {
			time.Sleep(50 * time.Millisecond)
		}
		h.Expect("async_status", job, want{"stdout": "early\nlate", "stderr": "more"})
	})
}

func TestSilentDaemonLeavesTheOutputAsItIs(t *testing.T) {
	everyShell(t, func(_ *testing.T, h *scratchtest.Host) {
		h.Expect("raw", args{module.FreeForm: `mkfifo stop; cat stop & printf 'a\n\n'; printf b >&2; exit 3`},
			want{"failed": true, "rc": 3, "stdout": "a\n\n", "stderr": "b"})
		h.Expect("shell", args{"cmd": ": >stop"}, nil)
	})
}
