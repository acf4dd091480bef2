package program_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestARecordIsOnlyWrittenIfItDiffers(t *testing.T) {
	const (
		start = `hrun_state=$ROOT/state file=$ROOT/state/owed/to-reload
mv() { echo written; command mv "$@"; }
sync() { [ "$2" != "$file" ] || echo synced; }
`
		show = ` && sed '1s/.* //; s/.*"task":"\(.*\)".*/\1/' "$file"`
	)
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			for _, c := range []struct {
				before     sh.Script
				task, note string
				want       string
			}{
				{":", "first", ` it's \n`, `written synced changed - it's \n first`},
				{":", "second", ` it's \n`, `synced changed - it's \n first`},
				{":", "third", "other", "written synced changed - other first"},
				{`sed -i '1s/^/earlier-boot/' "$file"`, "fourth", "other", "written synced changed - other first"},
				{`sed -i '$d' "$file"`, "fifth", "other", "written synced changed - other fifth"},
			} {
				record := program.Record{Name: "reload", Notes: []string{c.note}, Origin: program.Origin{Task: c.task}}
				r := h.Run(start + c.before + "\n" + program.MarkPending([]program.Marker{record.Marker()}, "echo changed", "false") + show)
				if got := strings.Join(strings.Fields(r.Stdout), " "); got != c.want || r.Status != 0 {
					t.Errorf("%s, the %s change: got %q, want %q: %v", kind, c.task, got, c.want, r.Err())
				}
			}
		})
	}
}

func TestARecordOutlastsAChangeThatRemovesIt(t *testing.T) {
	h := taskstest.NewHost(t, "dash", nil)
	m := program.Record{Name: "reload"}.Marker()
	if r := h.Run("hrun_state=$ROOT\n" + program.MarkPending([]program.Marker{m}, m.Remove(), "false") + ` && ls "$ROOT/owed"`); r.Stdout != "to-reload\n" {
		t.Errorf("got %+v", r)
	}
}

// Later changes of the same shell rely on that; see [program.NoteSynced].
func TestARecordThatAChangeHasRemovedIsSyncedAgain(t *testing.T) {
	const start = "hrun_state=$ROOT; sync() { echo synced; }\n"
	h := taskstest.NewHost(t, "dash", nil)
	m := program.Record{Name: "reload"}.Marker()
	r := h.Run(start + program.MarkPending([]program.Marker{m}, m.Remove()+" >/dev/null && echo changed", "false"))
	if !strings.HasSuffix(r.Stdout, "changed\nsynced\n") {
		t.Errorf("got %+v", r)
	}
}

func TestTimestampOnlyFillsInAMissingTime(t *testing.T) {
	const (
		start = `hrun_state=$ROOT; read -r this </proc/sys/kernel/random/boot_id
mkdir "$ROOT"/owed && cd "$ROOT"/owed || exit
printf '%s -\nnote\norigin' "$this" >to-restart+it
echo "$this 007" >to-timed; echo "earlier -" >to-old; echo "$this -" >to-other
`
		show = ` && grep '' $(ls -A) | sed "s/$this/this/; s/ [1-9][0-9]*\$/ now/"`
		want = `to-old:earlier -
to-other:this -
to-restart+it:this now
to-restart+it:note
to-restart+it:origin
to-timed:this 007
`
	)
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		r := h.Run(start + program.Timestamp("absent", "restart it", "timed", "old") + show)
		if r.Stdout != want || r.Stderr != "" {
			t.Errorf("%s: got %+v", kind, r)
		}
		r = h.Run("hrun_state=$ROOT/none\n" + program.Timestamp("absent"))
		if r.Status != 0 || r.Stderr != "" {
			t.Errorf("%s, without markers: got %+v", kind, r)
		}
	}
}

// paidBy is an action of a user.
type paidBy sh.Script

func (paidBy) Do() sh.Script     { return "true" }
func (a paidBy) Paid() sh.Script { return sh.Script(a) }

// A guard runs the probe in a condition, where bash ignores "set -e".
func TestSetEEndsPaidInACondition(t *testing.T) {
	m := program.Marker{Name: "h", Action: paidBy(`set -e; test -n "$owed_boot"; false; true`)}
	script := "hrun_state=" + sh.Word(t.TempDir()) + "\n" + program.MarkPending([]program.Marker{m}, ":", "false") + "\n" + sh.Subshell(m.Probe()) + " || :"
	got, err := exec.CommandContext(t.Context(), "bash", "-c", string(script)).CombinedOutput()
	if err != nil || string(got) != program.Pending {
		t.Errorf("printed %q: %v", got, err)
	}
}
