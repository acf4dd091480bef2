package cron

import (
	"strings"
	"testing"
)

func TestEntryWarnsOfAFileThatCronIgnores(t *testing.T) {
	for file, warns := range map[string]bool{"lab.cron": true, "lab": false, "/etc/cron.d/lab": false} {
		entry := Entry{Name: "backup", Command: "true", User: "root", File: file}
		before, _ := entry.Sample()
		change, err := entry.Plan(before)
		if err != nil || (change.Warning != "") != warns {
			t.Errorf("%s: got the warning %q and %v, want a warning: %t", file, change.Warning, err, warns)
		}
	}
}

func TestEntryWarnsOfAJobThatCronMisreads(t *testing.T) {
	for _, c := range []struct {
		entry Entry
		want  string
	}{
		{Entry{Schedule: "0 24 * * *"}, "may ignore all of /etc/cron.d/shared"},
		{Entry{Command: "date +%F"}, "ends the command"},
		{Entry{Schedule: "0 23 * * *", Command: `date +\%F`}, ""},
		{Entry{Schedule: "0 24 * * *", Command: "date +%F", Disabled: true}, ""},
		{Entry{Command: "50%", Variable: true}, ""},
	} {
		e := c.entry
		e.Name, e.User, e.File = "job", "root", "shared"
		before, _ := e.Sample()
		change, err := e.Plan(before)
		if err != nil || !strings.Contains(change.Warning, c.want) || c.want == "" && change.Warning != "" {
			t.Errorf("%+v: got %q and %v, want %q", c.entry, change.Warning, err, c.want)
		}
	}
}
