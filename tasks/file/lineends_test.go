package file_test

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// A line matches with either line ending, and a new one gets the file's.
func TestLineEndsOfWindows(t *testing.T) {
	const block = "x\r\n# BEGIN hrun b\r\nmax=1\r\n# END hrun b\r\n"
	for name, c := range map[string]struct {
		task      tasks.Task
		was, want string
	}{
		"line is there":             {file.Line{Path: "/f", Line: "a=1"}, "a=1\r\nb=1\r\n", "a=1\r\nb=1\r\n"},
		"line is added":             {file.Line{Path: "/f", Line: "a=1"}, "b=1\r\n", "b=1\r\na=1\r\n"},
		"line is added to the last": {file.Line{Path: "/f", Line: "a=1"}, "c=1\r\nb=1", "c=1\r\nb=1\r\na=1\r\n"},
		"line goes before all":      {file.Line{Path: "/f", Line: "a=1", Before: "^b=1$"}, "b=1\r\n", "a=1\r\nb=1\r\n"},
		"line goes after one":       {file.Line{Path: "/f", Line: "a=1", After: "^b=1$"}, "b=1\r\nc\n", "b=1\r\na=1\r\nc\n"},
		"line replaces":             {file.Line{Path: "/f", Line: "a=1", Match: "^a=.$"}, "a=2\r\nb\r\na=3\r\n", "a=1\r\nb\r\n"},
		"line goes":                 {file.Line{Path: "/f", Line: "a=1", Absent: true}, "a=1\r\nb\r\n", "b\r\n"},
		"match goes":                {file.Line{Path: "/f", Match: "^a=1$", Absent: true}, "a=1\r\nb\r\n", "b\r\n"},
		"line asks for it":          {file.Line{Path: "/f", Line: "a=1\r", Match: "^a=.\r$"}, "a=2\r\n", "a=1\r\n"},
		"block is there":            {file.Block{Path: "/f", Name: "b", Body: "max=1"}, block, block},
		"block changes":             {file.Block{Path: "/f", Name: "b", Body: "max=2\n"}, block, "x\r\n# BEGIN hrun b\r\nmax=2\r\n# END hrun b\r\n"},
		"block is added":            {file.Block{Path: "/f", Name: "b", Body: "max=1"}, "x\r\n", block},
		"block goes":                {file.Block{Path: "/f", Name: "b", Absent: true}, block, "x\r\n"},
	} {
		got := c.was
		for range 2 { // once to change it, and once to see that nothing is left to do
			change, err := c.task.Plan("file 644 0:0 root:root\ntext\n" + got)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if !change.Empty() {
				got = change.Steps[0].Want
			}
			if got != c.want {
				t.Errorf("%s: %q becomes %q, want %q", name, c.was, got, c.want)
			}
		}
	}
}

func TestReplaceWarnsIfItMixesLineEnds(t *testing.T) {
	for name, c := range map[string]struct {
		match, with, was string
		warns            bool
	}{
		"drops one":       {`^a=.*$`, "a=2", "a=1\r\nb=1\r\n", true},
		"adds a line":     {`^a=1`, "a=2\nc=1", "a=1\r\nb=1\r\n", true},
		"keeps it":        {`^a=[^\r\n]*`, "a=2", "a=1\r\nb=1\r\n", false},
		"converts all":    {`\r$`, "", "a=1\r\nb=1\r\n", false},
		"already mixed":   {`^a=.*$`, "a=2", "a=1\r\nb=1\r\nc=1\n", false},
		"adds one itself": {`^a=1$`, "a=2\r", "a=1\nb=1\n", false},
	} {
		change, err := file.Replace{Path: "/f", Match: c.match, With: c.with}.Plan(file.Text{}.Prints(c.was))
		if err != nil || change.Empty() || (change.Warning != "") != c.warns {
			t.Errorf("%s: got warning %q and error %v", name, change.Warning, err)
		}
	}
}
