package ndjson

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// Whatever can be printed is described, below the heading of its kind.
func TestEveryKeyIsDocumented(t *testing.T) {
	text, err := os.ReadFile("../../../docs/reference/json.md")
	if err != nil {
		t.Fatal(err)
	}
	parts := strings.Split(string(text), "\n## ")
	sections := map[string]string{"": parts[0]}
	for _, part := range parts[1:] {
		kind, _, _ := strings.Cut(strings.TrimPrefix(part, "`"), "`")
		sections[kind] = part
	}
	var out bytes.Buffer
	r := New(&out)
	r.Exec(time.Time{}, report.Exec{Err: io.EOF, Hint: "x"})
	r.Facts(time.Time{}, report.Facts{})
	for _, kind := range []report.Kind{report.Task, report.Skip, report.Host, report.Progress, report.Warning, report.NewHostKey, report.Done} {
		r.write(report.Event{
			Kind: kind, Stage: "x", Task: "x", ID: "1", Type: report.TypeTask, Found: "x", Digest: "x", Err: io.EOF, Hint: "x", Stdout: "x", Stderr: "x", Tries: 2, Line: "x",
			Opaque: true, Provisional: true, Ran: true, YAML: "x", Quote: &report.Quote{},
			Command: &report.Command{Line: "x", Stdout: "x", Stderr: "x"}, Condition: &report.Condition{},
			Steps: []report.Step{{Want: "x\n", Expect: "x", Op: tasks.Run, Path: "x"}}, Summary: &report.Summary{Hosts: map[string]report.Counts{"": {Locked: true, Rescued: 1}}},
		})
	}
	for line := range strings.Lines(out.String()) {
		var object head
		if err := json.Unmarshal([]byte(line), &object); err != nil {
			t.Fatal(err)
		}
		section := sections[""] + sections[object.Kind]
		for _, key := range regexp.MustCompile(`"(\w+)":`).FindAllStringSubmatch(line, -1) {
			if !strings.Contains(section, "`"+key[1]+"`") && !strings.Contains(section, `"`+key[1]+`"`) {
				t.Errorf("docs/reference/json.md does not say below %q what %q is", object.Kind, key[1])
			}
		}
	}
}
