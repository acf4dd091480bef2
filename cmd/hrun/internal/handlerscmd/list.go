package handlerscmd

import (
	"cmp"
	"encoding/json"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/report"
)

// pending is a pending handler of a host, in all its accounts.
type pending struct {
	host, name string
	shown      string // the name without secrets
	origin     report.Leftover
	paths      []string // without secrets
}

// findings collects the pending handlers of hosts. It is safe for concurrent use.
type findings struct {
	mu     sync.Mutex
	byName map[[2]string]pending
}

func (f *findings) add(d program.Driver, r program.Record) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.byName == nil {
		f.byName = map[[2]string]pending{}
	}
	key := [2]string{d.Host(), program.Marker{Name: r.Name}.Label()}
	p := f.byName[key]
	p.host, p.name = key[0], key[1]
	p.shown = d.Mask(p.name)
	p.origin = cmp.Or(p.origin, report.Leftover{Since: r.Origin.Time, Task: d.Mask(r.Origin.Task), Source: d.Mask(r.Origin.Source)})
	if path := d.Mask(r.Path); !slices.Contains(p.paths, path) { // the login user may be root
		p.paths = append(p.paths, path)
	}
	f.byName[key] = p
	return nil
}

func (f *findings) sorted() (all []pending) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, p := range f.byName {
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b pending) int { return cmp.Or(cmp.Compare(a.host, b.host), cmp.Compare(a.name, b.name)) })
	return all
}

// table returns the handlers under the names of their hosts.
func table(all []pending) string {
	var b strings.Builder
	for i, p := range all {
		if i == 0 || p.host != all[i-1].host {
			b.WriteString(reporttext.Line(p.host) + "\n")
		}
		b.WriteString("  " + reporttext.Line(p.shown) + "\n")
		if notified := reporttext.Notified(p.origin); notified != "" {
			b.WriteString("    " + notified + "\n")
		}
	}
	return b.String()
}

// pendingObject is the JSON object of kind "pending".
type pendingObject struct {
	V      int       `json:"v"`
	Time   time.Time `json:"time"`
	Kind   string    `json:"kind"`
	Host   string    `json:"host"`
	Name   string    `json:"name"`
	Since  time.Time `json:"since,omitzero"`
	Task   string    `json:"task,omitempty"`
	Source string    `json:"source,omitempty"`
	Paths  []string  `json:"paths"`
}

// print lists the handlers. Complete says that all hosts have answered.
func (f *handlersFlags) print(in *invocation.Invocation, all []pending, hosts []inventory.Host, complete bool) (err error) {
	switch {
	case f.output.JSON():
		encoder := json.NewEncoder(in.Stdout)
		encoder.SetEscapeHTML(false)
		for _, p := range all {
			o := p.origin
			err = cmp.Or(err, encoder.Encode(pendingObject{report.JSONVersion, time.Now(), "pending", p.host, p.shown, o.Since, o.Task, o.Source, p.paths}))
		}
	case len(all) > 0 || !complete:
		_, err = io.WriteString(in.Stdout, table(all))
	case slices.ContainsFunc(hosts, func(h inventory.Host) bool { return !h.Connection.Become.Enabled && h.Connection.State == "" }):
		_, err = io.WriteString(in.Stdout, "No handler is pending for the login user; -b also lists those of root.\n")
	default:
		_, err = io.WriteString(in.Stdout, "No handler is pending.\n")
	}
	if err != nil {
		return &cmderr.ReportError{Err: err}
	}
	return nil
}
