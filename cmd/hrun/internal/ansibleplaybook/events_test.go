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

	"github.com/hrun-dev/hrun/internal/dev/testenv"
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

// withEvents starts a command line whose callback writes events like those of ansible-runner.
const withEvents = "mkdir events && EVENTS=$PWD/events ANSIBLE_CALLBACK_PLUGINS=callbacks ANSIBLE_STDOUT_CALLBACK=events ansible-playbook -i inventory "

func TestEventsAreAsRecorded(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	for name, status := range jobs {
		t.Run(name, func(t *testing.T) {
			p := newJob(t)
			p.expect(withEvents+"project/"+name+".yml", status)
			p.compareEvents(name, p.events("events"), false)
		})
	}
}

// A later job would take "(secret)" for the value.
func TestSecretArtifactsAreLeftOut(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	p := newJob(t)
	p.write("password", "opensesame\n")
	p.write("stats.yml", `- hosts: a
  gather_facts: false
  tasks:
    - set_stats: {data: {plain: 1, nested: {value: "{{ token }}"}}}
    - {set_stats: {data: {hidden: 1}}, no_log: true}
`)
	p.expect(withEvents+"-e @vault.yml --vault-password-file password stats.yml", 0, "set_stats gives to nested", "stats.yml:5")
	if got := p.describe(p.events("events")); !strings.Contains(got, `artifact_data={"plain":1}`) {
		t.Error(got)
	}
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
// events for one task are sorted by host. Releases of ansible-core differ in when they report a
// notification, so those come last, and in whether they report an included role, so that is left out.
func (p project) describe(events []event) string {
	events = slices.DeleteFunc(events, func(e event) bool {
		isCall := strings.HasPrefix(e.Event, "playbook_") || strings.HasPrefix(e.Event, "runner_")
		included, isInclude := e.Data["included_file"].(string)
		return !isCall || isInclude && !filepath.IsAbs(included)
	})
	isNotification := func(e event) bool { return e.Event == "playbook_on_notify" }
	notifications := slices.DeleteFunc(slices.Clone(events), func(e event) bool { return !isNotification(e) })
	events = append(slices.DeleteFunc(events, isNotification), notifications...)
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
		fields := []string{"host", "task", "ignore_errors", "res"}
		switch e.Event {
		case "playbook_on_notify":
			fields = []string{"host", "handler"}
		case "playbook_on_include":
			fields = []string{"included_file"}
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
// the wording of its own errors and diffs.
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
			const omitted = "invocation exception warnings deprecations include_args diff start end delta uid gid owner group src"
			return strings.HasPrefix(key, "_ansible_") || slices.Contains(strings.Fields(omitted), key)
		})
		for key, item := range v {
			v[key] = stable(item)
		}
	}
	return v
}

// The callback imitates an ansible-runner that reads its files only while the bridge waits, or that keeps them.
func TestAHandlersStartDoesNotReplaceAnUnreadOne(t *testing.T) {
	testenv.NeedPrograms(t, "ansible")
	for reader, want := range map[string]string{"os.remove(file)": "new new", "None": "new replaced"} {
		t.Run(want, func(t *testing.T) {
			p := withCallbacks(t)
			p.write("twice.yml", `- hosts: a
  gather_facts: false
  tasks: [{debug: {}, changed_when: true, notify: Reload}, meta: flush_handlers, {debug: {}, changed_when: true, notify: Reload}]
  handlers: [{name: Reload, debug: {}}]
`)
			p.callback("runner", "def v2_playbook_on_handler_task_start(self, task):",
				"    import hrun_bridge, types",
				"    file = 'job_events/%s-partial.json' % task._uuid",
				"    note('replaced' if os.path.exists(file) else 'new')",
				"    open(file, 'w').close()",
				"    hrun_bridge.events.time = types.SimpleNamespace(sleep=lambda _: "+reader+")")
			p.expect("mkdir job_events && AWX_ISOLATED_DATA_DIR=$PWD ansible-playbook -i one twice.yml", 0)
			p.lines("runner.log", want)
		})
	}
}
