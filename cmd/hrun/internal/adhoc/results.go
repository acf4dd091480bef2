package adhoc

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/ansible/observe"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/report/human"
)

// results reports a run with what its module returns. It holds a host's events back until the
// result is there, so that no other host comes between them.
type results struct {
	observe.Nothing

	in     *invocation.Invocation
	to     output.AdHoc
	module string
	json   bool

	mu   sync.Mutex
	held []report.Event
	err  error // of the first failed write
}

// moduleResult is the JSON object of kind "result".
type moduleResult struct {
	V      int            `json:"v"`
	Time   time.Time      `json:"time"`
	Kind   string         `json:"kind"`
	Host   string         `json:"host"`
	Task   string         `json:"task"`
	Result string         `json:"result"`
	Data   map[string]any `json:"data"`
}

// Report implements [report.Reporter].
func (r *results) Report(e report.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e.Hint = r.in.WithName(e.Hint)
	switch e.Kind {
	case report.Task:
		r.held = append(r.held, e)
		return
	case report.Host, report.Done:
		r.send(r.take(e.Host))
	}
	r.to.Report(e)
}

// take removes and returns the held events of a host, or of all for "".
func (r *results) take(host string) (events []report.Event) {
	r.held = slices.DeleteFunc(r.held, func(e report.Event) bool {
		mine := host == "" || e.Host == host
		if mine {
			events = append(events, e)
		}
		return mine
	})
	return events
}

func (r *results) send(events []report.Event) {
	for _, e := range events {
		if !r.json {
			e.Stage = ""
			if e.Result == report.OK {
				e.Found = cmp.Or(e.Found, "no change") // or else it would only be counted
			}
		}
		r.to.Report(e)
	}
}

// Item implements [observe.Observer]. A role that the module includes may have loops.
func (r *results) Item(host string, got observe.Result) { r.Result(host, got) }

// Result implements [observe.Observer]. It prints the events of a call, and then its result.
func (r *results) Result(host string, got observe.Result) {
	data := got.AsPrinted()
	if data == nil {
		return
	}
	if got.Hidden {
		data = map[string]any{"censored": "the result is hidden by no_log"}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	events := r.take(host)
	if len(events) == 0 {
		return
	}
	last := &events[len(events)-1]
	if r.json {
		r.send(events)
		r.write(encode(moduleResult{report.JSONVersion, time.Now(), "result", host, last.Task, string(last.Result), data}, ""))
		return
	}
	if e, ok := r.commandOutput(*last, data); ok {
		r.to.Exec(last.Time, e)
		return
	}
	if r.module == "debug" {
		last.Found, last.YAML = "", "" // they repeat the result
		last.Printed = nil
	}
	r.send(events)
	maps.DeleteFunc(data, func(key string, _ any) bool { // what has been said
		return slices.Contains([]string{"changed", "failed", "exception", "stdout_lines", "stderr_lines"}, key) ||
			key == "msg" && last.Err != nil && strings.Contains(last.Err.Error(), fmt.Sprint(data[key]))
	})
	if len(data) > 0 {
		text, err := encode(data, "  ")
		r.write("    "+strings.ReplaceAll(human.Clean(strings.TrimSpace(text)), "\n", "\n    ")+"\n", err)
	}
}

// commandOutput returns the result of a command that has run, which is shown as text.
func (r *results) commandOutput(last report.Event, data map[string]any) (e report.Exec, ok bool) {
	rc, _ := data["rc"].(json.Number)
	status, err := rc.Int64()
	e = report.Exec{Host: last.Host, Status: int(status), Took: last.Took}
	e.Stdout, _ = data["stdout"].(string)
	e.Stderr, _ = data["stderr"].(string)
	explained := last.Result == report.Changed || last.Result == report.Failed && status != 0 && e.Stdout+e.Stderr != ""
	return e, err == nil && explained && slices.Contains([]string{"command", "shell", "raw", "script"}, r.module)
}

func encode(v any, indent string) (string, error) {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", indent)
	err := encoder.Encode(v)
	return b.String(), err
}

func (r *results) write(text string, err error) {
	if err == nil {
		_, err = fmt.Fprint(r.in.Stdout, text)
	}
	if err != nil && r.err == nil {
		r.err = &cmderr.ReportError{Err: err}
	}
}

// close returns a [*cmderr.ReportError] if the report could not be written.
func (r *results) close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.send(r.take(""))
	r.to.Close()
	return cmp.Or(output.WriteError(r.to), r.err)
}
