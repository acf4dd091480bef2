package report_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestStepDiff(t *testing.T) {
	for _, c := range []struct{ name, was, want, diff string }{
		{"single words", "0600", "0644", ""},
		{"nothing", "", "", ""},
		{"new file", "", "a\nb\n", "--- content (was)\n+++ content (want)\n@@ -0,0 +1,2 @@\n+a\n+b\n"},
		{"absent file", "absent", "a\nb\n", "--- content (absent)\n+++ content (want)\n@@ -0,0 +1,2 @@\n+a\n+b\n"},
		{"emptied file", "a\n", "", "--- content (was)\n+++ content (want)\n@@ -1 +0,0 @@\n-a\n"},
		{"one line of three", "a\nb\nc\n", "a\nB\nc\n",
			"--- content (was)\n+++ content (want)\n@@ -1,3 +1,3 @@\n a\n-b\n+B\n c\n"},
		{"end of line", "a", "a\n",
			"--- content (was)\n+++ content (want)\n@@ -1 +1 @@\n-a\n\\ No newline at end of file\n+a\n"},
	} {
		got := report.Step{Field: "content", Was: c.was, Want: c.want}.Diff()
		if got != c.diff {
			t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, c.diff)
		}
	}
}

func TestOnlyJSONNamesTheFieldInADiff(t *testing.T) {
	s := report.Step{Field: "content", Path: "/etc/motd", Was: "a\n", Want: "b\n"}
	if got := s.Diff(); !strings.HasPrefix(got, "--- /etc/motd (was)\n+++ /etc/motd (want)\n") {
		t.Errorf("the diff is\n%s", got)
	}
	got, err := json.Marshal(report.Event{Kind: report.Task, Steps: []report.Step{s}})
	want := `"diff":"--- content (was)\n+++ content (want)\n@@ -1 +1 @@\n-a\n+b\n","path":"/etc/motd"`
	if err != nil || !strings.Contains(string(got), want) {
		t.Errorf("got %s, %v; want %s in it", got, err, want)
	}
}

func TestDiffOfALongFileIsThatOfAllItsLines(t *testing.T) {
	var head string
	for i := range 600 {
		head += fmt.Sprintln("line", i)
	}
	for _, c := range [][2]string{{"", "new\n"}, {"old\n", ""}, {"a\nb\nc\n", "x\nb\nc\n"}, {"a", "a\n"}, {"", ""}, {"a\n" + head + "b\n", head}} {
		s := report.Step{Field: "f", Was: head + c[0], Want: head + c[1]}
		want, _ := udiff.ToUnified("f (was)", "f (want)", s.Was, udiff.Lines(s.Was, s.Want), 3)
		if got := s.Diff(); got != want || strings.Contains(got, "\n \n") {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}
