package ansibleplaybook_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"
)

// jobs has the playbooks in testdata/job/project, with their exit codes. testdata/recorded has the
// events that ansible-runner reports for them with a current Ansible. TestSoakRunnerEvents checks
// those files, and rewrites them with -update.
var jobs = map[string]int{"loops": 4, "includes": 4, "failures": 4}

func newJob(t *testing.T) project { return newProject(t).withJob() }

// withJob makes the project a private data directory of ansible-runner.
func (p project) withJob() project {
	p.must(os.CopyFS(p.dir, os.DirFS("testdata/job")))
	p.write("inventory/group_vars/all.yml", p.read("group_vars/all.yml"))
	return p
}

// event is an event of ansible-runner.
type event struct {
	Counter int
	Event   string
	Stdout  string
	Data    map[string]any `json:"event_data"`
}

func (e event) host() string {
	host, _ := e.Data["host"].(string)
	return host
}

// events returns the events in a directory, in their order.
func (p project) events(dir string) (all []event) {
	files, err := filepath.Glob(p.path(dir + "/*.json"))
	p.must(err)
	for _, file := range files {
		if strings.HasSuffix(file, "-partial.json") { // ansible-runner has yet to read it
			continue
		}
		text, err := os.ReadFile(file)
		p.must(err)
		var e event
		p.must(json.Unmarshal(text, &e))
		all = append(all, e)
	}
	slices.SortFunc(all, func(a, b event) int { return cmp.Compare(a.Counter, b.Counter) })
	return all
}

func (p project) compareEvents(name string, events []event, update bool) {
	file, got := "testdata/recorded/events-"+name+".txt", p.describe(events)
	if update {
		p.must(os.WriteFile(file, []byte(got), 0o644))
	}
	want, err := os.ReadFile(file)
	p.must(err)
	if diff := udiff.Unified("recorded", "reported", string(want), got); diff != "" {
		p.Errorf("the events of %s differ:\n%s", name, diff)
	}
}

// describe returns a line for each event of a callback. Hosts work at the same time, so their
// events for one task are sorted by host.
func (p project) describe(events []event) string {
	events = slices.DeleteFunc(events, func(e event) bool {
		return !strings.HasPrefix(e.Event, "playbook_") && !strings.HasPrefix(e.Event, "runner_")
	})
	for start := 0; start < len(events); start++ {
		end := start
		for end < len(events) && events[end].host() != "" {
			end++
		}
		slices.SortStableFunc(events[start:end], func(a, b event) int { return cmp.Compare(a.host(), b.host()) })
		start = end
	}
	var lines strings.Builder
	for _, e := range events {
		fields := []string{"host", "task", "handler", "ignore_errors", "res", "included_file"}
		switch e.Event {
		case "playbook_on_play_start":
			fields = []string{"name", "pattern"}
		case "playbook_on_task_start":
			fields = []string{"name", "task", "task_action", "task_path", "role", "is_conditional"}
		case "playbook_on_stats":
			fields = []string{"processed", "ok", "changed", "dark", "failures", "skipped", "rescued", "ignored", "artifact_data"}
		}
		lines.WriteString(e.Event)
		for _, field := range fields {
			if e.Data[field] != nil {
				text, err := json.Marshal(stable(e.Data[field]))
				p.must(err)
				fmt.Fprintf(&lines, " %s=%s", field, text)
			}
		}
		lines.WriteString("\n")
	}
	return strings.ReplaceAll(lines.String(), p.dir, "DIR")
}

var errorText = regexp.MustCompile(`^Task failed: |refused|is undefined`)

// stable removes from a result what depends on the machine and the time, Ansible's internals, and
// the wording of its own errors.
func stable(v any) any {
	switch v := v.(type) {
	case string:
		if errorText.MatchString(v) {
			return "..."
		}
	case []any:
		for i, item := range v {
			v[i] = stable(item)
		}
	case map[string]any:
		if v["censored"] != nil || v["_ansible_no_log"] == true {
			return "censored"
		}
		if facts, _ := v["ansible_facts"].(map[string]any); facts["ansible_system"] != nil {
			v["ansible_facts"] = facts["ansible_system"]
		}
		if v["state"] == "directory" {
			delete(v, "size")
		}
		maps.DeleteFunc(v, func(key string, _ any) bool {
			const omitted = "invocation exception warnings deprecations include_args start end delta uid gid owner group src"
			return strings.HasPrefix(key, "_ansible_") || slices.Contains(strings.Fields(omitted), key)
		})
		for key, item := range v {
			v[key] = stable(item)
		}
	}
	return v
}
