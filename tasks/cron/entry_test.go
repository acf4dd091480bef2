package cron

import "testing"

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
