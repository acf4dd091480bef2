// Package record condenses a run into what is worth keeping, and reads that back. A [Recorder]
// turns events into batches, and a [Run] is the sum of those batches.
//
// A stored record is JSON, one value per line: a [Head], and then each [Batch]. Hosts and
// distinct events are written once and referred to by number, and tasks with nothing to report
// are only counted, so a record stays small however many hosts share a result.
package record

import (
	"errors"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
)

// Format is the version of the stored form. Adding a key does not change it.
const Format = 1

// Head says who started a run, when and how.
type Head struct {
	Format    int       `json:"hrun_record"`
	ID        string    `json:"id"`
	Hrun      string    `json:"hrun"` // the version
	Started   time.Time `json:"started"`
	User      string    `json:"user"` // USER@HOST
	Dir       string    `json:"dir"`
	Command   []string  `json:"command"` // with the program's name
	Inventory []string  `json:"inventory,omitempty"`
	Check     bool      `json:"check,omitempty"`

	Printed bool `json:"printed,omitempty"` // it has the commands of all tasks, and their output

	Distributed string `json:"distributed,omitempty"` // the ID of the run, if workers do it
	Undoes      string `json:"undoes,omitempty"`      // the ID of another run, if it is an undo
}

// Batch is what has happened since the previous batch. Times are in milliseconds, and count
// from the start of the run.
type Batch struct {
	Hosts  []string   `json:"hosts,omitempty"`  // numbered from 0, across batches
	Events []event    `json:"events,omitempty"` // likewise
	Seen   [][4]int64 `json:"seen,omitempty"`   // event, host or noHost, time, duration
	End    *end       `json:"end,omitempty"`
}

const noHost = -1

// Exec is the kind of an [Entry] for a command of "hrun exec".
const Exec report.Kind = "exec"

// event is a [report.Event] without its host and its times. The kind progress marks the start
// of a change.
type event struct {
	Kind        report.Kind   `json:"kind"`
	Stage       string        `json:"stage,omitempty"`
	Task        string        `json:"task,omitempty"`
	ID          string        `json:"id,omitempty"`
	Type        report.Type   `json:"type,omitempty"`
	Source      string        `json:"source,omitempty"`
	Result      report.Result `json:"result,omitempty"`
	Found       string        `json:"found,omitempty"`
	Steps       []step        `json:"steps,omitempty"`
	Error       string        `json:"error,omitempty"`
	OfHost      bool          `json:"of_host,omitempty"` // the error started with "HOST: "
	Hint        string        `json:"hint,omitempty"`
	Stdout      string        `json:"stdout,omitempty"`
	Stderr      string        `json:"stderr,omitempty"`
	Tries       int           `json:"tries,omitempty"`
	Playbook    bool          `json:"playbook,omitempty"`
	Bridged     bool          `json:"bridged,omitempty"`
	Opaque      bool          `json:"opaque,omitempty"`
	Provisional bool          `json:"provisional,omitempty"`
	UsesResults bool          `json:"uses_results,omitempty"`
	Ran         bool          `json:"ran,omitempty"`
	Unchecked   bool          `json:"unchecked,omitempty"`
	Harmless    bool          `json:"harmless,omitempty"`
	Accepted    string        `json:"accepted,omitempty"`
	Locked      bool          `json:"locked,omitempty"`
	Warning     string        `json:"warning,omitempty"`
	WarningName string        `json:"warning_name,omitempty"`
	HostKey     *hostKey      `json:"host_key,omitempty"`

	Place    string           `json:"place,omitempty"`
	Role     string           `json:"role,omitempty"`
	Unnamed  bool             `json:"unnamed,omitempty"`
	Leftover *report.Leftover `json:"leftover,omitempty"`
	Edits    []report.Edit    `json:"edits,omitempty"`

	Command   *command   `json:"command,omitempty"`
	Condition *condition `json:"condition,omitempty"`
	Quote     *quote     `json:"quote,omitempty"`
	YAML      string     `json:"yaml,omitempty"`

	BecomeFailed bool `json:"become_failed,omitempty"`

	Status   int  `json:"rc,omitempty"`
	Withheld bool `json:"withheld,omitempty"`  // diffs or output were left out
	TooLarge bool `json:"too_large,omitempty"` // because of a size limit
}

type step struct {
	Field    string   `json:"field"`
	Was      string   `json:"was"`
	Want     string   `json:"want"`
	Expect   string   `json:"expect,omitempty"`
	Op       tasks.Op `json:"op,omitempty"`
	Planned  string   `json:"planned,omitempty"`
	Done     string   `json:"done,omitempty"`
	Complete bool     `json:"complete,omitempty"`
	Path     string   `json:"path,omitempty"`
}

type command struct {
	Line   string `json:"line,omitempty"`
	Status int    `json:"rc,omitempty"`
	Stdout string `json:"stdout,omitempty"`
	Stderr string `json:"stderr,omitempty"`
}

type condition struct {
	Keyword string      `json:"keyword"`
	Text    string      `json:"text"`
	Values  [][2]string `json:"values,omitempty"` // name and text
}

type quote struct {
	Source string `json:"source"`
	Text   string `json:"text"`
}

type hostKey struct {
	Name        string `json:"name"`
	Type        string `json:"type"`
	Fingerprint string `json:"fingerprint"`
	File        string `json:"file"`
}

// end is how a run ended. A run that was killed has none.
type end struct {
	Status  int      `json:"status"`
	Elapsed int64    `json:"elapsed"`
	Stopped bool     `json:"interrupted,omitempty"`
	Pending bool     `json:"pending,omitempty"`
	Left    bool     `json:"detached,omitempty"`
	Attach  string   `json:"attach,omitempty"`
	Partial bool     `json:"partial,omitempty"`
	Errors  []string `json:"errors,omitempty"`
	Omitted int      `json:"omitted,omitempty"` // results for which there was no room

	AsRoot []string `json:"as_root,omitzero"` // see [Ending]

	OmittedSkips int `json:"omitted_skips,omitempty"` // likewise

	Summary *summary   `json:"summary,omitempty"`
	Spans   [][2]int64 `json:"spans,omitempty"` // by host: its first and last activity
	Tasks   []*tally   `json:"tasks,omitempty"`
	Slowest *slowest   `json:"slowest,omitempty"`
}

type summary struct {
	Check   bool      `json:"check,omitempty"`
	Elapsed int64     `json:"elapsed"`
	Hosts   []*counts `json:"hosts"` // by host; null for one that took no part

	Failed      bool `json:"failed,omitempty"`
	Interrupted bool `json:"interrupted,omitempty"`
	ReadOnly    bool `json:"read_only,omitempty"`
}

type counts struct {
	OK          int  `json:"ok,omitempty"`
	Planned     int  `json:"planned,omitempty"`
	Changed     int  `json:"changed,omitempty"`
	Waiting     int  `json:"waiting,omitempty"`
	Failed      int  `json:"failed,omitempty"`
	Skipped     int  `json:"skipped,omitempty"`
	Unreachable bool `json:"unreachable,omitempty"`
	Trips       int  `json:"trips,omitempty"`
	Locked      bool `json:"locked,omitempty"`
	Rescued     int  `json:"rescued,omitempty"`
	Unchecked   int  `json:"unchecked,omitempty"`
	Harmless    int  `json:"harmless,omitempty"`

	Inapplicable int `json:"inapplicable,omitempty"`

	BecomeFailed bool `json:"become_failed,omitempty"`

	Provisional int `json:"provisional,omitempty"`
	Accepted    int `json:"accepted,omitempty"`

	Rollback report.Rollback `json:"rollback,omitempty"`
}

// tally counts the results of a task that are not kept one by one.
type tally struct {
	Stage   string      `json:"stage,omitempty"`
	Task    string      `json:"task"`
	Type    report.Type `json:"type,omitempty"`
	OK      int         `json:"ok,omitempty"`
	Skipped int         `json:"skipped,omitempty"`
	Span    [2]int64    `json:"span"`
	Periods periods     `json:"periods,omitempty"`
	Place   string      `json:"place,omitempty"` // of an unnamed task
}

func store(e Entry) event {
	s := event{
		Kind: e.Kind, Stage: e.Stage, Task: e.Task, ID: e.ID, Type: e.Type, Result: e.Result, Found: e.Found, Hint: e.Hint, Stdout: e.Stdout,
		Stderr: e.Stderr, Tries: e.Tries, Bridged: e.Bridged, Locked: e.Locked, Warning: e.Warning, HostKey: (*hostKey)(e.HostKey),
		Playbook: e.Playbook, Leftover: e.Leftover, Edits: e.Edits, Place: e.Place, Role: e.Role, Unnamed: e.Unnamed, BecomeFailed: e.BecomeFailed,
		Source: e.Source, WarningName: e.WarningName, Status: e.Status, Withheld: e.Withheld, TooLarge: e.TooLarge,
		Opaque: e.Opaque, Provisional: e.Provisional, Ran: e.Ran, Unchecked: e.Unchecked, Harmless: e.Harmless,
		Command: (*command)(e.Command), Quote: (*quote)(e.Quote), YAML: e.YAML, Accepted: e.Accepted, UsesResults: e.UsesResults,
	}
	if c := e.Condition; c != nil {
		s.Condition = &condition{Keyword: c.Keyword, Text: c.Text}
		for _, v := range c.Values {
			s.Condition.Values = append(s.Condition.Values, [2]string{v.Name, v.Text})
		}
	}
	if e.Err != nil {
		s.Error, s.OfHost = strings.CutPrefix(e.Err.Error(), e.Host+": ")
	}
	for _, d := range e.Steps {
		s.Steps = append(s.Steps, step{d.Field, d.Was, d.Want, d.Expect, d.Op, d.Summary.Planned, d.Summary.Done, d.Summary.Complete, d.Path})
	}
	return s
}

// load reverses store, except for the host in the error.
func (s event) load() Entry {
	e := Entry{Status: s.Status, Withheld: s.Withheld, TooLarge: s.TooLarge, Event: report.Event{
		Kind: s.Kind, Stage: s.Stage, Task: s.Task, ID: s.ID, Type: s.Type, Result: s.Result, Found: s.Found, Hint: s.Hint, Stdout: s.Stdout,
		Stderr: s.Stderr, Tries: s.Tries, Bridged: s.Bridged, Locked: s.Locked, Warning: s.Warning, HostKey: (*report.HostKey)(s.HostKey),
		Playbook: s.Playbook, Leftover: s.Leftover, Edits: s.Edits, Place: s.Place, Role: s.Role, Unnamed: s.Unnamed, BecomeFailed: s.BecomeFailed,
		Source: s.Source, WarningName: s.WarningName, Opaque: s.Opaque, Provisional: s.Provisional, Ran: s.Ran, Unchecked: s.Unchecked, Harmless: s.Harmless,
		Command: (*report.Command)(s.Command), Quote: (*report.Quote)(s.Quote), YAML: s.YAML, Accepted: s.Accepted, UsesResults: s.UsesResults,
	}}
	if c := s.Condition; c != nil {
		e.Condition = &report.Condition{Keyword: c.Keyword, Text: c.Text}
		for _, v := range c.Values {
			e.Condition.Values = append(e.Condition.Values, report.Value{Name: v[0], Text: v[1]})
		}
	}
	if s.Error != "" {
		e.Err = errors.New(s.Error)
	}
	for _, d := range s.Steps {
		e.Steps = append(e.Steps, report.Step{
			Field: d.Field, Was: d.Was, Want: d.Want, Expect: d.Expect, Op: d.Op, Path: d.Path, Summary: tasks.Summary{Planned: d.Planned, Done: d.Done, Complete: d.Complete},
		})
	}
	return e
}
