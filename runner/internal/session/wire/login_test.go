package wire_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// logIn returns a function that runs a batch in a shell that has run the profile, and returns the output.
func logIn(t *testing.T, home string, profile sh.Script) func(*wire.Batch) string {
	return logInWith(t, local.Dialer{}, home, profile)
}

func logInWith(t *testing.T, dialer transport.Dialer, home string, profile sh.Script) func(*wire.Batch) string {
	conn, err := dialer.Dial(t.Context(), inventory.Host{Name: "here"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	shell, err := conn.Shell(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	_, _ = fmt.Fprintf(shell.Stdin, "HOME=%s; cd; %s\n", sh.Word(home), profile) // an error shows below
	s := wire.New(shell, wire.Options{})
	t.Cleanup(func() { s.Finish(time.Minute) })
	return func(b *wire.Batch) (output string) {
		t.Helper()
		if err := s.Do(b, func(r wire.Result) { output += r.Stdout + r.Stderr }); err != nil {
			t.Fatal(err)
		}
		return output
	}
}

func TestRelativePathSuppliesNoTools(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "basename"), []byte("#!/bin/sh\necho wrong\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		for _, profile := range []sh.Script{"PATH=.:$PATH", "PATH=:$PATH"} {
			var b wire.Batch
			b.Enter()
			b.Run(0, wire.Prologue(&program.Login{})+sh.Cmd("cd", dir)+" && basename /right")
			if got := logIn(t, t.TempDir(), profile)(&b); got != "right\n" {
				t.Errorf("%s: got %q, want the system's basename", profile, got)
			}
		}
	})
}

func TestAliasesNameNothingToWatch(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		home := t.TempDir()
		const startUp = `alias follow='tail -f ~/app.log'; . ~/settings
  alias logs="less $HOME/*.log"
`
		if err := os.WriteFile(filepath.Join(home, ".bashrc"), []byte(startUp), 0o644); err != nil {
			t.Fatal(err)
		}
		do := logIn(t, home, ":")
		var first wire.Batch
		first.Watch()
		do(&first)
		for _, file := range []string{"app.log", "settings"} {
			var b wire.Batch
			outdated := false
			b.Run(0, "echo >>"+sh.Word(filepath.Join(home, file)))
			b.Recheck(func() { outdated = true })
			do(&b)
			if outdated != (file == "settings") {
				t.Errorf("after a change to %s, outdated is %t", file, outdated)
			}
		}
	})
}

func TestWatchAfterABatchSeesTheChangesOfTheNext(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		home := t.TempDir()
		do := logIn(t, home, ":")
		var first wire.Batch
		first.WatchAfter()
		do(&first)
		for _, file := range []string{"notes", ".profile"} {
			var b wire.Batch
			outdated := false
			b.Run(0, "echo >>"+sh.Word(filepath.Join(home, file)))
			b.Recheck(func() { outdated = true })
			do(&b)
			if outdated != (file == ".profile") {
				t.Errorf("after a change to %s, outdated is %t", file, outdated)
			}
		}
	})
}

func TestOnlyADirectorysExistenceOutdatesTheShell(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		home := t.TempDir()
		const startUp = "[ -d ~/bin ] && PATH=~/bin:$PATH\n[ -d ~/tools ] && PATH=~/tools:$PATH\n"
		if err := os.WriteFile(filepath.Join(home, ".profile"), []byte(startUp), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			change   sh.Script
			outdated bool
		}{{"touch bin/one", false}, {"chmod 700 bin", false}, {"mkdir tools", true}, {"rmdir tools; touch tools", true}, {"rm -r bin", true}} {
			do := logIn(t, home, "mkdir -p bin")
			var first, b wire.Batch
			first.Watch()
			do(&first)
			outdated := false
			b.Run(0, sh.Cmd("cd", home)+" && "+c.change)
			b.Recheck(func() { outdated = true })
			do(&b)
			if outdated != c.outdated {
				t.Errorf("after %q, outdated is %t", c.change, outdated)
			}
		}
	})
}

func TestOnlyTheShellsOwnGroupsOutdateIt(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		testenv.NeedNamespaces(t)
		groups := filepath.Join(t.TempDir(), "group")
		if err := os.WriteFile(groups, []byte("ann:x:1000:\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		do := logInWith(t, local.Prefix(func(inventory.Host) []string {
			return []string{"unshare", "-rm", "sh", "-c", `mount --bind "$0" /etc/group && exec "$@"`, groups}
		}), t.TempDir(), "USER=ann")
		var first wire.Batch
		first.Watch()
		do(&first)
		for _, member := range []string{"bob", "eve", "ann"} {
			var b wire.Batch
			outdated := false
			b.Run(0, "echo "+sh.Word("staff:x:50:"+member)+" >>"+sh.Word(groups))
			b.Recheck(func() { outdated = true })
			do(&b)
			if outdated != (member == "ann") {
				t.Errorf("once %s is in a group, outdated is %t", member, outdated)
			}
		}
	})
}

func TestChainEndsAfterAnEditOfTheGroupsUnderAnotherName(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		testenv.NeedNamespaces(t)
		groups := filepath.Join(t.TempDir(), "group")
		if err := os.WriteFile(groups, []byte("ann:x:1000:\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		do := logInWith(t, local.Prefix(func(inventory.Host) []string {
			return []string{"unshare", "-rm", "sh", "-c", `mount --bind "$0" /etc/group && exec "$@"`, groups}
		}), t.TempDir(), "USER=ann")
		for _, c := range []struct{ member, want string }{{"bob", "ran\n"}, {"ann", ""}} {
			var b wire.Batch
			b.Watch()
			b.Define(0, "")
			b.Define(1, "")
			join := "echo " + sh.Word("staff:x:50:"+c.member) + " >>" + sh.Word(groups)
			b.Chain([]wire.Link{
				{Task: 0, Guard: wire.Guard(""), Script: join, Edit: &program.Edit{Path: groups, Was: effect.Absent, Status: "8*"}},
				{Task: 1, Guard: wire.Guard(""), Script: "echo ran", Always: true, Fresh: true},
			})
			if got := do(&b); got != c.want {
				t.Errorf("once %s is in a group, the chain prints %q", c.member, got)
			}
		}
	})
}

func TestWholeSecondsHideNoChangeOfTheLogin(t *testing.T) {
	const stat = `#!/bin/sh
shift 4; PATH=/usr/bin:/bin exec stat -L -c '%f 9999999999 %n|%i %s 2020-01-01 00:00:00.000000000 +0000' -- "$@"
`
	inEveryShell(t, func(t *testing.T) {
		testenv.NeedNamespaces(t)
		for _, c := range []struct {
			file, text string
			outdated   bool
		}{{"group", "staff:x:50:eve", false}, {"group", "staff:x:50:ann", true}, {".profile", "umask 077", true}} {
			home := t.TempDir()
			for name, text := range map[string]string{"group": "staff:x:50:bob\n", ".profile": "umask 022\n", "stat": stat} {
				if err := os.WriteFile(filepath.Join(home, name), []byte(text), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			do := logInWith(t, local.Prefix(func(inventory.Host) []string {
				return []string{"unshare", "-rm", "sh", "-c", `mount --bind "$0" /etc/group && exec "$@"`, filepath.Join(home, "group")}
			}), home, "USER=ann hrun_tools=$HOME:; echo 'echo 0' >hrun-self; chmod +x hrun-self")
			var first, b wire.Batch
			first.Watch()
			do(&first)
			outdated := false
			b.Run(0, "echo "+sh.Word(c.text)+" >"+sh.Word(filepath.Join(home, c.file)))
			b.Recheck(func() { outdated = true })
			do(&b)
			if outdated != c.outdated {
				t.Errorf("with %q in %s, outdated is %t", c.text, c.file, outdated)
			}
		}
	})
}
