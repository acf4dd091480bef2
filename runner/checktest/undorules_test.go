package checktest_test

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

// TestUndoDoesNoHarm applies the playbooks A and B, undoes B, and applies A again, while other programs write
// to the host's files. It asserts that
//
//   - nothing that those have written is lost,
//   - the files and the loaded configuration end up as on a host without the undo,
//   - a refusal changes nothing, and only happens for a reason.
func TestUndoDoesNoHarm(t *testing.T) {
	first, last := seedsUpTo(t, soak.Cases(4, 150))
	for seed := first; seed <= last; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			s := newStory(seed)
			undone, plain := newBusyHost(t, s), newBusyHost(t, s)
			t.Cleanup(func() {
				if t.Failed() {
					t.Logf("%+v\nA:\n%s\nB:\n%s\n%s", s.traits, s.a, s.b, strings.ReplaceAll(strings.Join(undone.log, "\n"), undone.dir, "."))
				}
			})
			afterA := undone.applyBoth()
			plain.applyBoth()
			compared := undone.takeBack(afterA)
			must(t, undone.apply("again", s.a))
			must(t, plain.apply("again", s.a))
			undone.expectFiles("A after the undo", plain.files(compared), compared)
		})
	}
}

// The directories of a busy host.
const (
	configured = "conf data extra"
	everything = configured + " loaded store"
)

// busyHost is a host on which a database keeps its file open, and adds a row at each event of a run.
type busyHost struct {
	undoTrial
	story
	dir  string
	rows strings.Builder
}

func newBusyHost(t *testing.T, s story) *busyHost {
	at := scratchSiteOf(t, "a")
	at.reset()
	at.each("set -e; umask 022\n" + s.start)
	host, _ := at.inventory.Host("a")
	h := &busyHost{undoTrial: undoTrial{t: t, at: at, hosts: []inventory.Host{host}, onHost: s.automatic}, story: s, dir: at.root + "/a"}
	table, err := os.OpenFile(h.dir+"/data/table", os.O_WRONLY|os.O_APPEND, 0)
	must(t, err)
	t.Cleanup(func() { must(t, table.Close()) })
	// The probe of a file of up to 64 KiB has its size, so a task gives up on one that keeps growing.
	h.rows.WriteString(strings.Repeat("first rows\n", 7000))
	_, err = table.WriteString(h.rows.String())
	must(t, err)
	h.atEvent = func() {
		row := fmt.Sprintln("row", h.rows.Len())
		h.rows.WriteString(row)
		if _, err := table.WriteString(row); err != nil {
			t.Error(err)
		}
	}
	return h
}

func (h *busyHost) apply(id, text string) error {
	file := write(h.t, h.at.project, "site.yml", strings.ReplaceAll(text, "$DIR", h.dir))
	_, err := h.run(id, playbook.Playbook{Files: []string{file}}, (*runner.Job).Apply)
	return err
}

// applyBoth applies A and B, and returns what A has configured.
func (h *busyHost) applyBoth() (afterA []string) {
	must(h.t, h.apply("a", h.a))
	afterA = h.files(configured)
	if err := h.apply("b", h.b); (err != nil) != h.fails {
		h.t.Fatalf("B: %v", err)
	}
	h.at.each(h.afterwards + "\ntrue")
	return afterA
}

// takeBack undoes B, with flags if that is refused. It returns the directories that A must be able to repair.
func (h *busyHost) takeBack(afterA []string) (compared string) {
	theirs := h.foreignLines(".")
	before := h.files(everything + " ../../state/a/owed")
	err := h.undo("undo", "b")
	h.expectKept("the undo", theirs, ".")
	switch {
	case !h.isDisturbed() && err != nil:
		h.t.Errorf("the undo fails for no reason: %v", err)
	case !h.isDisturbed():
		h.expectFiles("the undo", afterA, configured)
	}
	if err == nil || h.automatic { // that cannot refuse
		return everything
	}
	h.expectFiles("the refusal", before, everything+" ../../state/a/owed")

	_, err = h.run("insist", undo.Recipe{Run: "b", Hosts: h.hosts, Force: h.force, Partial: h.partial}, (*runner.Job).Apply)
	if err != nil {
		h.expectFiles("the second refusal", before, everything+" ../../state/a/owed")
	}
	if err != nil && h.partial {
		h.t.Errorf("a partial undo fails: %v", err)
	}
	h.expectKept("the undo with flags", theirs, ". ../../state")
	return configured + " loaded" // the archive may only be in the record now
}

// files lists some directories, with the checksums of all files but the data.
func (h *busyHost) files(dirs string) []string {
	return sortedLines(h.at.each(`find ` + dirs + ` ! -name owed -printf '%p %M %l\n' -type f ! -path 'data/*' -exec cksum {} + 2>/dev/null; true`))
}

func (h *busyHost) expectFiles(what string, want []string, dirs string) {
	if differences := difference(want, h.files(dirs)); len(differences) > 0 {
		h.t.Errorf("%s leaves other files:\n%s", what, strings.Join(differences[:min(len(differences), 20)], "\n"))
	}
}

// foreignLines returns the lines in some directories that hrun has not written. A daemon's memory is no copy.
func (h *busyHost) foreignLines(dirs string) []string {
	// Between its ends, the large archive has only zeros.
	const read = `\( -size -2048 -exec cat {} + -o -exec head -n 1 {} \; -exec tail -c 999 {} \; \)`
	return sortedLines(h.at.each("find " + dirs + " -name loaded -prune -o -type f " + read + " | grep -a '^theirs'; true"))
}

// expectKept looks for the lines in some directories. The data must be whole in their place, whatever the flags.
func (h *busyHost) expectKept(what string, lines []string, dirs string) {
	left := h.foreignLines(dirs)
	inPlace := h.foreignLines("data")
	for _, line := range lines {
		if !slices.Contains(left, line) || strings.Contains(line, "data/") && !slices.Contains(inPlace, line) {
			h.t.Errorf("%s has lost %q", what, line)
		}
	}
	h.atEvent() // it is lost if the file was replaced
	if got := h.at.each("cat data/table"); got != h.rows.String() {
		h.t.Errorf("%s leaves %d of the table's %d bytes", what, len(got), h.rows.Len())
	}
}
