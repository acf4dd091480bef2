package logcmd

import (
	"encoding/json"
	"io"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/record"
	"github.com/hrun-dev/hrun/runner/report"
)

// runObject is the JSON object of kind "run".
type runObject struct {
	V           int          `json:"v"`
	Time        time.Time    `json:"time"`
	Kind        string       `json:"kind"`
	ID          string       `json:"id,omitempty"`
	Distributed string       `json:"distributed,omitempty"`
	Hrun        string       `json:"hrun"`
	User        string       `json:"user,omitempty"`
	Dir         string       `json:"dir,omitempty"`
	Command     []string     `json:"command"`
	Inventory   []string     `json:"inventory,omitempty"`
	Check       bool         `json:"check"`
	Result      string       `json:"result"`
	Drift       report.Drift `json:"drift,omitempty"`
	ExitCode    int          `json:"exit_code"`
	ElapsedMS   int64        `json:"elapsed_ms"`
	Hosts       []string     `json:"hosts"`
	Changed     []string     `json:"changed"`
	Failed      []string     `json:"failed"`
	Errors      []string     `json:"errors,omitempty"`
	Unfinished  []unfinished `json:"unfinished,omitempty"`
	Omitted     int          `json:"omitted,omitempty"`
}

type unfinished struct {
	Stage string `json:"stage"`
	Host  string `json:"host"`
	Task  string `json:"task"`
}

func writeRun(w io.Writer, run *record.Run) error {
	o := runObject{
		V: report.JSONVersion, Time: run.Started, Kind: "run", ID: run.ID, Hrun: run.Hrun, User: run.User, Dir: run.Dir, Command: run.Command,
		Inventory: run.Inventory, Check: run.Check, Result: run.Result(), ExitCode: run.Status, ElapsedMS: run.Elapsed.Milliseconds(),
		Hosts:   run.HostNames(func(report.Counts) bool { return true }),
		Changed: run.HostNames(func(c report.Counts) bool { return c.Changed > 0 }),
		Failed:  run.HostNames(func(c report.Counts) bool { return c.Failed > 0 || c.Unreachable }),
		Errors:  run.Errors, Omitted: run.Omitted, Distributed: run.Distributed,
	}
	if run.State != record.Ended {
		o.ExitCode = -1
	}
	if run.Summary != nil {
		o.Drift = run.Summary.Drift()
	}
	for _, e := range run.Unfinished {
		o.Unfinished = append(o.Unfinished, unfinished{e.Stage, e.Host, e.Task})
	}
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(o)
}
