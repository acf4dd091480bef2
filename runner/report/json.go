package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"time"

	"github.com/hrun-dev/hrun/tasks"
)

// JSONVersion is the version of the objects in docs/reference/json.md.
const JSONVersion = 1

// MarshalJSON returns the object that docs/reference/json.md describes for the event's kind.
func (e Event) MarshalJSON() ([]byte, error) {
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false) // the caller's encoder decides that
	err := encoder.Encode(e.object())
	return bytes.TrimSpace(b.Bytes()), err
}

func (e Event) object() any {
	switch e.Kind {
	case Host:
		return newHost(e)
	case Skip:
		return skip{newHead(e), e.Stage, e.Host, e.Task, e.Result, e.ID, e.Type, e.Source, e.Found, newCondition(e.Condition)}
	case Progress:
		return progress{newHead(e), e.Stage, e.Host, e.Task, e.Line}
	case Warning:
		return newWarning(e)
	case NewHostKey:
		return newHostKey(e)
	case Done:
		return newSummary(e)
	}
	return newTask(e)
}

// head holds the fields common to all objects.
type head struct {
	V    int       `json:"v"`
	Time time.Time `json:"time"`
	Kind Kind      `json:"kind"`
}

func newHead(e Event) head { return head{JSONVersion, e.Time, e.Kind} }

func text(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

// cause returns the cause of a failure, or "" if its message says no more.
func cause(f Failure) string {
	if f.Cause == f.Message {
		return ""
	}
	return f.Cause
}

// progress is what a host is doing now.
type progress struct {
	head
	Stage string `json:"stage,omitempty"`
	Host  string `json:"host"`
	Task  string `json:"task,omitempty"`
	Line  string `json:"line,omitempty"`
}

// task is the result of a task or handler on one host.
type task struct {
	head
	Stage  string `json:"stage"`
	Host   string `json:"host"`
	Task   string `json:"task"`
	Result Result `json:"result"`
	Found  string `json:"found,omitempty"`
	Steps  []step `json:"steps,omitempty"`
	Digest string `json:"digest,omitempty"` // in check mode, if the task differs
	Error  string `json:"error,omitempty"`
	Stdout string `json:"stdout,omitempty"`
	Stderr string `json:"stderr,omitempty"`
	Hint   string `json:"hint,omitempty"`
	TookMS int64  `json:"took_ms"`
	Tries  int    `json:"tries,omitempty"` // if it was tried more than once
	ID     string `json:"id,omitempty"`
	Type   Type   `json:"type,omitempty"`
	Source string `json:"source,omitempty"`

	Place    string    `json:"place,omitempty"`
	Role     string    `json:"role,omitempty"`
	Leftover *Leftover `json:"leftover,omitempty"`
	Edits    []Edit    `json:"edits,omitempty"`

	Bridged bool `json:"bridged,omitempty"` // the result is the word of a module that hrun does not implement

	Opaque      bool `json:"opaque,omitempty"`
	Provisional bool `json:"provisional,omitempty"`
	Ran         bool `json:"ran,omitempty"`
	Unchecked   bool `json:"unchecked,omitempty"`
	Harmless    bool `json:"harmless,omitempty"`

	Accepted string `json:"accepted,omitempty"`

	Cause     string     `json:"cause,omitempty"`
	Command   *command   `json:"command,omitempty"`
	Condition *condition `json:"condition,omitempty"`
	Quote     *quote     `json:"quote,omitempty"`
	YAML      string     `json:"yaml,omitempty"`
}

type command struct {
	Line   string `json:"line,omitempty"`
	Status int    `json:"rc"`
	Stdout string `json:"stdout,omitempty"`
	Stderr string `json:"stderr,omitempty"`
}

type condition struct {
	Keyword string            `json:"keyword"`
	Text    string            `json:"text"`
	Values  map[string]string `json:"values,omitempty"`
}

func newCondition(c *Condition) *condition {
	if c == nil {
		return nil
	}
	values := make(map[string]string, len(c.Values))
	for _, v := range c.Values {
		values[v.Name] = v.Text
	}
	return &condition{c.Keyword, c.Text, values}
}

type quote struct {
	Source string `json:"source"`
	Text   string `json:"text"`
}

// skip is a task that does not apply to a host.
type skip struct {
	head
	Stage     string     `json:"stage"`
	Host      string     `json:"host"`
	Task      string     `json:"task"`
	Result    Result     `json:"result"`
	ID        string     `json:"id,omitempty"`
	Type      Type       `json:"type,omitempty"`
	Source    string     `json:"source,omitempty"`
	Reason    string     `json:"reason,omitempty"`
	Condition *condition `json:"condition,omitempty"`
}

// step is one difference. Diff is set for multi-line values, and Expect if the task
// predicts side effects.
type step struct {
	Field  string   `json:"field"`
	Was    string   `json:"was"`
	Want   string   `json:"want"`
	Diff   string   `json:"diff,omitempty"`
	Expect string   `json:"expect,omitempty"`
	Op     tasks.Op `json:"op,omitempty"`

	Path    string `json:"path,omitempty"`
	Summary string `json:"summary,omitempty"`
}

func newTask(e Event) task {
	f := e.Failure()
	t := task{
		head: newHead(e), Stage: e.Stage, Host: e.Host, Task: e.Task, ID: e.ID, Type: e.Type, Source: f.Source, Result: e.Result, Found: f.Found, Digest: e.Digest,
		Error: f.Message, Stdout: f.Stdout, Stderr: f.Stderr, Hint: f.Hint, TookMS: e.Took.Milliseconds(), Bridged: e.Bridged,
		Opaque: e.Opaque, Provisional: e.Provisional, Ran: e.Ran, Unchecked: e.Unchecked, Harmless: e.Harmless,
		Cause: cause(f), Command: (*command)(f.Command), Condition: newCondition(f.Condition), Quote: (*quote)(f.Quote), YAML: e.YAML,
	}
	t.Place, t.Role, t.Leftover = e.Place, e.Role, e.Leftover
	t.Accepted = e.Accepted
	t.Edits = e.Edits
	if e.Tries > 1 {
		t.Tries = e.Tries
	}
	for _, s := range e.Steps {
		summary := ""
		switch {
		case !e.Playbook || s.Op == tasks.Run: // its values are never withheld
		case e.Result == Changed || e.Result == OK && e.Took > 0:
			summary = s.Summary.Done
		default:
			summary = s.Summary.Planned
		}
		diff := Step{Field: s.Field, Was: s.Was, Want: s.Want}.Diff() // in version 1, its header names the field
		t.Steps = append(t.Steps, step{s.Field, s.Was, s.Want, diff, s.Expect, s.Op, s.Path, summary})
	}
	return t
}

// host is a host that has dropped out of the run.
type host struct {
	head
	Stage        string `json:"stage,omitempty"`
	Host         string `json:"host"`
	Result       Result `json:"result"`
	Locked       bool   `json:"locked,omitempty"`
	BecomeFailed bool   `json:"become_failed,omitempty"`
	Error        string `json:"error"`
	Stderr       string `json:"stderr,omitempty"`
	Hint         string `json:"hint,omitempty"`
	Cause        string `json:"cause,omitempty"`
}

func newHost(e Event) host {
	f := e.Failure()
	return host{newHead(e), e.Stage, e.Host, e.Result, e.Locked, e.BecomeFailed, f.Message, f.Stderr, f.Hint, cause(f)}
}

// hostKey is a key recorded on first contact.
type hostKey struct {
	head
	Host        string `json:"host"`
	Name        string `json:"name"`
	Type        string `json:"type"`
	Fingerprint string `json:"fingerprint"`
	File        string `json:"file"`
}

func newHostKey(e Event) hostKey {
	k := cmp.Or(e.HostKey, &HostKey{})
	return hostKey{newHead(e), e.Host, k.Name, k.Type, k.Fingerprint, k.File}
}

// warning is a risk in the configuration.
type warning struct {
	head
	Warning string `json:"warning"`
	Name    string `json:"name,omitempty"`
}

func newWarning(e Event) warning { return warning{newHead(e), e.Warning, e.WarningName} }

// summary is the outcome of the run, and always the last object.
type summary struct {
	head
	Check     bool              `json:"check"`
	ElapsedMS int64             `json:"elapsed_ms"`
	Hosts     map[string]counts `json:"hosts"`
	Drift     Drift             `json:"drift,omitempty"`

	SlowestTasks []timing `json:"slowest_tasks,omitempty"`
	SlowestRoles []timing `json:"slowest_roles,omitempty"`
}

type counts struct {
	OK          int  `json:"ok"`
	Planned     int  `json:"planned"`
	Changed     int  `json:"changed"`
	Waiting     int  `json:"waiting"`
	Failed      int  `json:"failed"`
	Skipped     int  `json:"skipped"`
	Unreachable bool `json:"unreachable"`
	Trips       int  `json:"trips"`
	Locked      bool `json:"locked,omitempty"`
	Rescued     int  `json:"rescued,omitempty"`
	Unchecked   int  `json:"unchecked,omitempty"`
	Harmless    int  `json:"harmless,omitempty"`

	Inapplicable int `json:"inapplicable,omitempty"`

	BecomeFailed bool `json:"become_failed,omitempty"`

	Provisional int `json:"provisional,omitempty"`
	Accepted    int `json:"accepted,omitempty"`

	Rollback Rollback `json:"rollback,omitempty"`
}

func newSummary(e Event) summary {
	s := summary{head: newHead(e), Hosts: map[string]counts{}}
	if e.Summary == nil {
		return s
	}
	s.Check, s.ElapsedMS, s.Drift = e.Summary.Check, e.Summary.Elapsed.Milliseconds(), e.Summary.Drift()
	if ranked := e.Summary.Slowest; ranked != nil {
		s.SlowestTasks, s.SlowestRoles = newTimings(ranked.Tasks), newTimings(ranked.Roles)
	}
	for name, c := range e.Summary.Hosts {
		s.Hosts[name] = counts(c)
	}
	return s
}
