package wire_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/runner/internal/session/wire"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// chain does links and returns what came back, as "KIND TASK PRINTED".
func chain(t *testing.T, s *wire.Session, links []wire.Link, end int) string {
	t.Helper()
	var b wire.Batch
	var later []wire.Probe
	for task := len(links); task < end; task++ {
		later = append(later, wire.Probe{Task: task})
	}
	b.Chain(links, later...)
	var got []string
	for _, r := range do(t, s, &b) {
		got = append(got, fmt.Sprintf("%s %d %s", r.Kind, r.Task, strings.ReplaceAll(r.Stdout, "\n", " ")))
	}
	return strings.Join(got, "|")
}

func TestChainStopsWhereAGuardFails(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		s := open(t, wire.Options{})
		dir := sh.Word(t.TempDir())
		rs := probe(t, s, "ls "+dir, "ls "+dir+"; echo second", "echo third")
		got := chain(t, s, []wire.Link{
			{Task: 0, Guard: wire.Guard(rs[0].Stdout), Script: "touch " + dir + "/made"},
			{Task: 1, Guard: wire.Guard(rs[1].Stdout), Script: "touch " + dir + "/never"},
			{Task: 2, Guard: wire.Guard(rs[2].Stdout)},
		}, 3)
		if want := "apply 0 |probe 0 made |stale 1 |probe 1 made second |probe 2 third "; got != want {
			t.Fatalf("%q", got)
		}
	})
}

// If a change fails or has no effect, a chain stops, as single tasks would.
func TestChainStopsWhereALinkFails(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		for name, c := range map[string]struct {
			remedy sh.Script
			want   string
		}{
			"it works":                      {"echo 1 >made", "apply 0 |probe 0 1 |apply 1 |probe 1 here |stale 2 |probe 2 third "},
			"the remedy fails":              {"exit 1", "apply 0 |stale 3 "},
			"the remedy does nothing":       {"true", "apply 0 |probe 0 none |stale 3 "},
			"the probe fails after it":      {"mkdir made", "apply 0 |probe 0 |stale 3 "},
			"the probe prints NUL after it": {"printf 'none\\0\\n' >made", "apply 0 |probe 0 none\x00 |apply 1 |probe 1 here |stale 2 |probe 2 third "},
		} {
			t.Run(name, func(t *testing.T) {
				s := open(t, wire.Options{})
				cd := "cd " + sh.Word(t.TempDir()) + " && "
				rs := probe(t, s, cd+"if [ -e made ]; then cat made; else echo none; fi", cd+"if [ -e other ]; then echo here; fi", "echo third")
				got := chain(t, s, []wire.Link{
					{Task: 0, Guard: wire.Guard(rs[0].Stdout), Script: cd + c.remedy},
					{Task: 1, Guard: wire.Guard(rs[1].Stdout), Script: cd + "touch other"},
				}, 3)
				if got != c.want {
					t.Errorf("%q", got)
				}
			})
		}
	})
}

// The probe's output after a change is compared on the host, and must still arrive unchanged.
func TestChainPassesOnWhatAProbePrints(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		s := open(t, wire.Options{})
		dir := sh.Word(t.TempDir())
		body := "printf 'a\\0b\\377\\n\\n'; head -c 300000 /dev/zero; printf 'no newline'; echo words >&2"
		rs := probe(t, s, "cd "+dir+"; if [ -e made ]; then "+sh.Script(body)+"; fi", ":")
		var b wire.Batch
		b.Chain([]wire.Link{{Task: 0, Guard: wire.Guard(rs[0].Stdout), Script: "touch " + dir + "/made"}}, wire.Probe{Task: 1})
		r := do(t, s, &b)[1]
		if want := "a\x00b\xff\n\n" + strings.Repeat("\x00", 300000) + "no newline"; r.Stdout != want || r.Stderr != "words\n" || r.Status != 0 {
			t.Errorf("status %d, %d bytes: %.60q, %q", r.Status, len(r.Stdout), r.Stdout, r.Stderr)
		}
	})
}

func TestEditRunsOnlyFromItsOutputAndGoesOnOnlyWithItsStatus(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		const seen = "it's *\n"
		for name, c := range map[string]struct {
			before, remedy sh.Script
			want           string
		}{
			"it works":                 {":", "mkdir made", "apply 0 |probe 0 it's * |apply 1 next |stale 2 "},
			"one more newline":         {"echo", "mkdir made", "stale 0 |probe 0  it's * |probe 1 "},
			"the probe fails":          {"trap 'exit 10' 0", "mkdir made", "stale 0 |probe 0 it's * |probe 1 "},
			"the remedy does nothing":  {":", ":", "apply 0 |probe 0 it's * |stale 1 |probe 1 "},
			"the probe fails after it": {"[ ! -e made ] || exit 1", "mkdir made", "apply 0 |probe 0 |stale 2 "},
		} {
			s, dir := open(t, wire.Options{}), t.TempDir()
			cd := "cd " + sh.Word(dir) + "; "
			probe(t, s, cd+c.before+"; printf %s "+sh.Word(seen), "")
			got := chain(t, s, []wire.Link{
				{Task: 0, Guard: wire.Guard(seen), Seen: seen, Script: cd + c.remedy, Edit: &program.Edit{Path: dir + "/made", Was: effect.Absent, Status: "4*"}},
				{Task: 1, Guard: wire.Guard(""), Script: "echo next", Always: true},
			}, 2)
			if got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	})
}

func TestLinkWithoutAProbeExpectsNoOutput(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		s := open(t, wire.Options{})
		probe(t, s, "", "")
		got := chain(t, s, []wire.Link{
			{Task: 0, Guard: wire.Guard(""), Script: "echo runs", Always: true},
			{Task: 1, Guard: wire.Guard("output"), Script: "echo never", Always: true},
		}, 2)
		if want := "apply 0 runs |stale 1 |probe 1 "; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

// A staged script removes its file as soon as it starts.
func TestStagedRemedyRemovesItsFile(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		s := open(t, wire.Options{})
		dir := t.TempDir()
		stage := func(name string, remedy sh.Script) string {
			path := filepath.Join(dir, name)
			if err := os.WriteFile(path, []byte(wire.Staged(remedy)), 0o600); err != nil {
				t.Fatal(err)
			}
			return path
		}
		// Longer than any shell reads ahead, so that it is read after its removal.
		long := "ls " + sh.Word(dir) + "\n: " + sh.Script(strings.Repeat("x", 2<<20)) + "\ntouch " + sh.Word(filepath.Join(dir, "done")) + "\necho end"
		rs := probe(t, s, "ls "+sh.Word(dir))
		got := chain(t, s, []wire.Link{
			{Task: 0, Guard: wire.Guard(rs[0].Stdout), Script: "touch " + sh.Word(filepath.Join(dir, "first"))},
		}, 1)
		if want := "apply 0 |probe 0 first |stale 1 "; got != want {
			t.Fatalf("%q", got)
		}
		got = chain(t, s, []wire.Link{{Task: 0, Guard: guardOfListing("first", "it's staged"), Script: wire.RunStaged, Staged: stage("it's staged", long)}}, 1)
		if want := "apply 0 first end |probe 0 done first |stale 1 "; got != want {
			t.Errorf("%q", got)
		}
		got = chain(t, s, []wire.Link{{Task: 0, Guard: wire.Guard("something else"), Script: wire.RunStaged, Staged: stage("unused", long)}}, 1)
		if want := "stale 0 |probe 0 done first "; got != want {
			t.Errorf("%q", got)
		}
		if _, err := run(s, "hrun_staged="+sh.Word(stage("killed", "kill -9 $$"))+"; . \"$hrun_staged\""); err == nil {
			t.Error("the shell survived")
		}
		if _, err := os.Stat(filepath.Join(dir, "killed")); !os.IsNotExist(err) {
			t.Errorf("a remedy that killed the shell left its file: %v", err)
		}
	})
}

// The change removes its own upload, however it ends, because the connection may be gone before the
// chain finishes.
func TestUploadIsRemovedByItsRemedy(t *testing.T) {
	inEveryShell(t, func(t *testing.T) {
		for name, remedy := range map[string]sh.Script{
			"used":   `(cp "$hrun_upload" used)`,
			"moved":  `mv "$hrun_upload" used`,
			"exits":  `cp "$hrun_upload" used; exit 0`,
			"failed": `cp "$hrun_upload" used; false`,
		} {
			s := open(t, wire.Options{})
			dir := t.TempDir()
			upload := filepath.Join(dir, "it's uploaded")
			if err := os.WriteFile(upload, []byte("body"), 0o600); err != nil {
				t.Fatal(err)
			}
			cd := "cd " + sh.Word(dir) + " && "
			rs := probe(t, s, cd+"if [ -e used ]; then echo used; fi", cd+"ls")
			got := chain(t, s, []wire.Link{
				{Task: 0, Guard: wire.Guard(rs[0].Stdout), Script: cd + "{ " + remedy + "\n}", Upload: upload},
				{Task: 1, Guard: wire.Guard("used\n"), Script: "echo alone"},
			}, 2)
			want := "apply 0 |probe 0 used |apply 1 alone |probe 1 used |stale 2 "
			if name == "failed" {
				want = "apply 0 |stale 2 "
			}
			if got != want {
				t.Errorf("%s: %q", name, got)
			}
		}
	})
}

func guardOfListing(names ...string) string { return wire.Guard(strings.Join(names, "\n") + "\n") }
