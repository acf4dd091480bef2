package nftables

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestPersistentTableIsLoadedBeforeItIsSaved(t *testing.T) {
	table := Table{Name: "a", Rules: "chain input {\n}", Persistent: true}
	before, after := table.Sample()
	c, err := table.Plan(before)
	var fields []string
	for _, step := range c.Steps {
		fields = append(fields, step.Field)
	}
	const name = "nftables-hrun-inet-a"
	want := []string{"rules", name + ".nft content", name + ".service content", name + ".conf content", "unit files", "boot", "state"}
	if err != nil || !slices.Equal(fields, want) {
		t.Errorf("planned %q (%v), want %q", fields, err, want)
	}
	c, err = table.Plan(after)
	if err != nil || !c.Empty() {
		t.Errorf("planned %v (%v) afterward", c.Steps, err)
	}
}

func TestTableWarnsOfOtherRulesAtBoot(t *testing.T) {
	table := Table{Name: "a", Rules: "chain input {\n}"}
	persistent := table
	persistent.Persistent = true
	for _, c := range []struct {
		table Table
		saved string
		warns bool
	}{
		{table, "", false},
		{table, header + table.Text(), false},
		{table, header + Table{Name: "a"}.Text(), true},
		{Table{Name: "a", Absent: true}, header + table.Text(), true},
		{persistent.persistence()[0].Task.(Table), header + Table{Name: "a"}.Text(), false},
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"nft": ":", "unshare": ":"})
		saved := h.Root + "/saved"
		if c.saved != "" {
			err := os.WriteFile(saved, []byte(c.saved), 0o644)
			if err != nil {
				t.Fatal(err)
			}
		}
		c.table.state = h.Root
		probe := strings.ReplaceAll(string(c.table.Probe()), table.savedPath(), saved)
		change, err := c.table.Plan(h.Run(sh.Script(probe)).Stdout)
		if err != nil || strings.Contains(change.Warning, "the next boot loads other rules") != c.warns {
			t.Errorf("%+v: warning %q: %v", c, change.Warning, err)
		}
	}
}
