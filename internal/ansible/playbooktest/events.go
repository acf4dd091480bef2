package playbooktest

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/runner/report"
)

// fold turns the events of tasks into each host's tasks as Ansible counts them. The tasks
// that have messages in want get those of their events, after a call of clean.
func fold(events []report.Event, want run, clean func(string) string) map[string][]task {
	hosts := map[string][]task{}
	loops := map[string]string{} // the loop of each host's last event
	for _, e := range events {
		name, _, isItem := strings.Cut(oneLine(clean(e.Task)), " (item=")
		status, loop := string(e.Result), ""
		if e.Result == report.Planned { // a task with check_mode: true
			status = changed
		}
		if status == skipped || name == "Gathering Facts" && status == ok {
			continue
		}
		call, _, further := strings.Cut(e.ID, "[#") // a call has an event for each step that changes something
		if at := strings.LastIndex(call, "["); isItem && at >= 0 {
			call = call[:at]
		}
		loop = e.Stage + "\n" + call
		if !isItem && !further || loop != loops[e.Host] {
			hosts[e.Host] = append(hosts[e.Host], task{name: name, status: status})
		}
		loops[e.Host] = loop
		t := &hosts[e.Host][len(hosts[e.Host])-1]
		if gravity := []string{ok, changed, rescued, failed}; slices.Index(gravity, status) > slices.Index(gravity, t.status) {
			t.status = status
		}
		if i := len(hosts[e.Host]) - 1; i < len(want.hosts[e.Host]) && want.hosts[e.Host][i].name == name {
			if recorded := want.hosts[e.Host][i].messages; recorded != nil {
				t.messages = append(t.messages, message(clean(e.Found), recorded[min(len(t.messages), len(recorded)-1)]))
			}
		}
		if t.status != ok && t.status != changed {
			t.messages = nil
		}
	}
	return hosts
}

// message returns the recorded message if hrun shows it as this text, or else the text in JSON.
func message(text, recorded string) string {
	if shows(text, recorded) {
		return recorded
	}
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) // a string cannot fail
	return strings.TrimSpace(b.String())
}

// shows reports whether a text is the value in JSON as Jinja prints it, on one line. Both
// may start with the name of a variable.
func shows(text, data string) bool {
	if name, rest, ok := strings.Cut(data, ": "); ok && !json.Valid([]byte(data)) {
		text, ok = strings.CutPrefix(text, name+": ")
		return ok && shows(text, rest)
	}
	var s string
	if data != "null" && json.Unmarshal([]byte(data), &s) == nil {
		return text == strings.ReplaceAll(strings.TrimRight(s, "\n"), "\n", " | ")
	}
	got, _ := jinja.Literal("[" + cmp.Or(text, "None") + "]")
	want, ok := jinja.Literal("[" + data + "]")
	return ok && jinja.Equal(got, want)
}
