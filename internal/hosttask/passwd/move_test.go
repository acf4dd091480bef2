package passwd

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestInterruptedMoveIsFinished(t *testing.T) {
	// Each of these commands kills the script when it is called for the nth time.
	fakes := map[string]string{"usermod": `echo "$2" >"$ROOT/entry"`, "stat": `[ -e "$ROOT/apart" ] && echo "$4" || echo 1`, "sync": ":"}
	for _, name := range []string{"usermod", "mv", "cp", "rm"} {
		if fakes[name] == "" {
			fakes[name] = "exec /bin/" + name + ` "$@"`
		}
		fakes[name] = `echo >>"$ROOT/calls"; [ "$(wc -l <"$ROOT/calls")" != "$(cat "$ROOT/crash")" ] || { kill -KILL $PPID; exit 1; }` + "\n" + fakes[name]
	}
	h := taskstest.NewHost(t, "dash", fakes)
	run := func(s sh.Script) taskstest.Result {
		return h.Run(sh.Subshell(`cd "$ROOT"`+"\n"+sh.Cmd("sh", "-c", strings.ReplaceAll(string(s), "/var/lib/hrun", h.Root+"/state"))) + " 2>/dev/null")
	}
	a := account{Name: "ann", Home: Home{Path: h.Root + "/new/ann", Move: true, Create: true}}
	converge := func() {
		now, _ := parse(run(`entry=ann:x:1:1::$(cat entry):/bin/sh; printf 'user %s\n' "$entry"` + "\n" + a.Home.look(a.Name)).Stdout)
		var c tasks.Change
		a.Home.plan(&c, a, now)
		run(c.Script())
	}
	for setup, calls := range map[sh.Script]int{":": 5, ": >apart": 8} { // on one file system, and on two
		for n := range calls {
			run(`/bin/rm -rf new state apart calls; mkdir old; echo mine >old/file; echo "$ROOT/old" >entry; ` + setup + "; echo " + sh.Word(string(rune('1'+n))) + " >crash")
			converge()
			run("echo 0 >crash")
			converge()
			if got := run(`cat entry new/ann/file; ls -A new state/*; ls -d old`).Stdout; got != h.Root+"/new/ann\nmine\nnew:\nann\n\nstate/moving-home:\n" {
				t.Errorf("after %q and a crash at call %d, there is:\n%s", setup, n+1, got)
			}
		}
	}
}
