package nftables

import (
	"slices"
	"testing"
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
