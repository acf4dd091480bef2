package hostrecord_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// printSample returns what Read prints on a host that has the record in testdata. That stands for those
// which hosts already have, so it must not change.
func printSample(t *testing.T) string {
	t.Helper()
	state := t.TempDir()
	dir := filepath.Join(state, hostrecord.Name)
	if err := os.CopyFS(dir, os.DirFS("testdata/record-1")); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", "hrun_state=$1; chmod 700 \"$2\"\n"+string(hostrecord.Read), "sh", state, dir)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func parse(t *testing.T, output string) *hostrecord.Record {
	t.Helper()
	r, err := hostrecord.Parse(output)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestSampleOfFormat1(t *testing.T) {
	r := parse(t, printSample(t))
	var got strings.Builder
	for _, l := range r.Logs {
		fmt.Fprintf(&got, "%s by %s: %v\n", l.ID, l.Person, l.Sources)
		for _, c := range l.Changes {
			fmt.Fprintf(&got, " %s, outcome %d %q %v %v\n", c.Task, c.Outcome, c.Irreversible, c.Units, c.Repeats)
			for _, e := range c.Entries {
				fmt.Fprintf(&got, "  %q %s %o > %s: %s%s\n", e.Path, e.Before.Type, e.Before.Mode, e.After.Type, e.Copy, e.Lost)
			}
		}
	}
	const want = `38f1d4f5 by ann@desk: [site.yml]
 Configure, outcome 1 "" [] []
  "/srv/app.conf" file 644 > file: 000007-38f1d4f5/kept/phuh571.1
 Create, outcome 1 "" [] []
  "/srv/new.conf" absent 0 > file: 
 Clean up, outcome 1 "" [] []
  "/srv/old" directory 755 > absent: 
  "/srv/old/a b" file 644 > absent: 000007-38f1d4f5/kept/phuh573.4
  "/srv/old/link" link 777 > absent: 
 Tell, outcome 1 "command" [] []
5c361208 by bob@laptop: [./site]
 unit web, outcome 1 "" [{{systemd web.service} {disabled inactive } {enabled active }}] []
 handler reload web, outcome 2 "" [] [{{systemd web.service} reload}]
 file /current/a	b, outcome 0 "" [] []
  "/srv/a\tb\\\n" file 4750 > : its copy has been dropped
`
	if got.String() != want || r.Damaged != 0 {
		t.Errorf("%d damaged lines, and:\n%s", r.Damaged, &got)
	}
	for name, want := range map[string]string{
		"/etc/sudoers.d/eve": "folded Make it true false file",
		"/srv/dash":          "folded Link it true true link",
		"/srv/app.conf":      "38f1d4f5 Configure false false file",
		"/srv/new.conf":      "38f1d4f5 Create true false file",
		"/current/a\tb":      "5c361208 file /current/a\tb false false ",
	} {
		l, _ := r.Path(name)
		if got := fmt.Sprint(l.Run.ID, " ", l.Task, " ", l.Created, l.Edited, " ", l.Left.Type); got != want {
			t.Errorf("%q: %q, want %q", name, got, want)
		}
	}
	if r.Units["old.service"].Unit.Mask != "masked" || r.Units["web.service"].Unit.Boot != "enabled" {
		t.Errorf("units: %+v", r.Units)
	}
}

// A log that ends at any byte is an earlier log, and random damage names no copy outside the record.
func TestCutAndDamagedLogs(t *testing.T) {
	output := printSample(t)
	for end := strings.Index(output, "\n==> "); end < len(output); end++ {
		if r := parse(t, output[:end]); r.Damaged != 0 {
			t.Fatalf("damaged if it ends with %q", output[end-40:end])
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"\t", "\n", "\t.\n", "../", "/", "-", "\\", "\x00", ""}
	for range 2000 {
		at := len("record ") + random.IntN(len(output)-20)
		r := parse(t, output[:at]+pieces[random.IntN(len(pieces))]+output[at+random.IntN(10):])
		for _, l := range r.Logs {
			for _, c := range l.Changes {
				for _, e := range c.Entries {
					if !filepath.IsAbs(e.Path) || e.Copy != "" && !strings.HasPrefix(filepath.Clean(e.Copy), l.Dir+"/kept/") {
						t.Fatalf("%+v", e)
					}
				}
			}
		}
	}
}

func TestIndexKeepsWhatTheLogsKnew(t *testing.T) {
	r := parse(t, printSample(t))
	f, needed := r.Fold(hostrecord.Run{ID: "next", Time: r.Logs[1].Time.Add(hostrecord.MaxAge + time.Second)})
	if !needed || f.Number != "000008" {
		t.Fatalf("%+v", f)
	}
	folded := parse(t, "record /r\n==> 000008.index <==\n"+f.Index)
	maps.DeleteFunc(r.Paths, func(_ string, l hostrecord.Latest) bool { return l.Left.Type == hostrecord.Absent })
	if !reflect.DeepEqual(folded.Paths, r.Paths) || !reflect.DeepEqual(folded.Units, r.Units) {
		t.Errorf("got %+v\nwant %+v", folded, r)
	}
}

func TestLimits(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	record := func(runs int, copied int64, padding int) *hostrecord.Record {
		var b strings.Builder
		for n := 1; n <= runs; n++ {
			fmt.Fprintf(&b, "\nkept %06d-r%[1]d", n)
		}
		for n := 1; n <= runs; n++ {
			file := hostrecord.Change{ID: "c", Time: now}.Lines("") + fmt.Sprintf("before\tc\tfile\t644\t0\t0\t%d\t0\t-\tkept/c\t/f\t-\t.\n", copied)
			fmt.Fprintf(&b, "\n==> %06d-r%[1]d/log <==\n%s%s%s", n, hostrecord.Run{ID: fmt.Sprint("r", n), Time: now}.Line(), file, strings.Repeat(" ", padding))
		}
		return parse(t, "record /r"+b.String())
	}
	for name, c := range map[string]struct {
		record *hostrecord.Record
		undoes string
		want   string // the last run to go
	}{
		"within them":      {record(hostrecord.MaxRuns-1, 1, 0), "", ""},
		"too many runs":    {record(hostrecord.MaxRuns+1, 1, 0), "", "000002"},
		"large copies":     {record(5, 100<<20, 0), "", "000003"},
		"large logs":       {record(2, 1, 5<<20), "", "000001"},
		"one being undone": {record(5, 100<<20, 0), "r2", "000001"},
	} {
		if f, _ := c.record.Fold(hostrecord.Run{ID: "next", Time: now, Undoes: c.undoes}); f.Number != c.want {
			t.Errorf("%s: %q, want %q", name, f.Number, c.want)
		}
	}
}
