package blamecmd

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

func (f *blameFlags) print(in *invocation.Invocation, all []answer) (err error) {
	encoder := json.NewEncoder(in.Stdout)
	encoder.SetEscapeHTML(false)
	for _, a := range all {
		if f.output.JSON() {
			err = encoder.Encode(a.object())
		} else {
			_, err = io.WriteString(in.Stdout, a.text())
		}
		if err != nil {
			return &cmderr.ReportError{Err: err}
		}
	}
	return nil
}

// object is the JSON object of kind "blame".
type object struct {
	V       int       `json:"v"`
	Time    time.Time `json:"time"`
	Kind    string    `json:"kind"`
	Host    string    `json:"host"`
	Path    string    `json:"path"`
	Run     string    `json:"run,omitempty"`
	Changed time.Time `json:"changed,omitzero"`
	User    string    `json:"user,omitempty"`
	Commit  string    `json:"commit,omitempty"`
	Project string    `json:"project,omitempty"`
	Task    string    `json:"task,omitempty"`
	Place   string    `json:"place,omitempty"`
	Edited  bool      `json:"edited,omitempty"`
}

func (a answer) object() object {
	o := object{
		V: report.JSONVersion, Time: time.Now(), Kind: "blame", Host: a.host, Path: a.path,
		Run: a.Run.ID, Changed: a.Time, User: a.Run.Person, Commit: a.Run.Commit, Project: a.Run.Project,
		Task: a.Task, Place: a.Place, Edited: a.edited,
	}
	if a.found {
		o.Path = a.Path
	}
	return o
}

func (a answer) text() string {
	var b strings.Builder
	add := func(label, text string) {
		if text != "" {
			fmt.Fprintf(&b, "  %-8s %s\n", label, reporttext.Line(text))
		}
	}
	b.WriteString(reporttext.Line(a.host) + "\n")
	if a.found {
		add("path", a.Path)
		add("changed", a.Time.Local().Format("2006-01-02 15:04 MST"))
		add("by", a.Run.Person)
		add("run", a.Run.ID)
		add("from", strings.Join(a.Run.Sources, " "))
		add("commit", a.Run.Commit)
		add("task", a.Task)
		add("source", a.Place)
		add("now", a.state())
	} else {
		b.WriteString("  " + a.whyUnknown() + "\n")
	}
	if a.damaged {
		b.WriteString("  The record is damaged, so a later change may be missing.\n")
	}
	return b.String()
}

func (a answer) state() string {
	switch {
	case a.edited && a.Removed:
		return "removed on the host since"
	case a.edited:
		return "edited on the host since"
	case !a.Left.Known():
		return "unknown: the run has not recorded its result"
	case a.Left.Type == hostrecord.Absent:
		return "removed by that run"
	}
	return ""
}

func (a answer) whyUnknown() string {
	why := "No recorded run has changed " + reporttext.Line(a.path)
	if !a.hasRecord {
		why = "This account keeps no record; set " + hostrecord.Variable + " to start one"
	}
	if a.lacksRoot {
		return why + ". With -b, hrun also reads root's record."
	}
	return why + "."
}
