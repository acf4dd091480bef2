package blamecmd

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/hostvisit"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/secret"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// answer is what the records of one host say about the path.
type answer struct {
	host, path string

	hostrecord.Edit      // its latest entry, in any account
	found, edited   bool // whether it has one, and whether the path now differs from that

	hasRecord bool // some account keeps one
	damaged   bool
	lacksRoot bool // root's record has not been read

	secrets []string // that the recorded runs have masked in paths
}

// search is a recipe that looks a path up on some hosts.
type search struct {
	hosts []inventory.Host
	path  string

	mu  sync.Mutex
	all []answer
}

const stage = "read the host record"

func (s *search) Build(p *recipes.Play) error {
	hostvisit.Stage(p, stage, s.hosts, s.on)
	return nil
}

func (s *search) on(d program.Driver, host inventory.Host) error {
	c := host.Connection
	a := answer{host: host.Name, path: s.path, lacksRoot: !c.Become.Enabled && c.User != "root"}
	for i, account := range hostvisit.Accounts(host) {
		got, err := hostvisit.Read(d, i, account, stage, reading{s.path})
		if err != nil {
			return err
		}
		a.add(got)
	}
	for _, text := range a.secrets {
		d.Infer(text, secret.NoLog)
	}
	a.Task = d.Shown(a.Task)
	a.Path = d.Shown(a.Path)
	a.path = d.Shown(a.path)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, a)
	return nil
}

// add takes in the output of a [reading] that has been planned without an error.
func (a *answer) add(got string) {
	target, record, _ := parse(got)
	a.hasRecord = a.hasRecord || record.Dir != ""
	a.secrets = append(a.secrets, record.Secrets...)
	a.damaged = a.damaged || record.Damaged > 0
	for _, name := range []string{a.path, target} {
		latest, found := record.Path(name)
		if found && (!a.found || latest.Time.After(a.Time)) {
			a.found = true
			a.Edit, a.edited = record.Edited(latest)
		}
	}
}

// answers returns those of the hosts that have answered, by name.
func (s *search) answers() []answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.SortedFunc(slices.Values(s.all), func(a, b answer) int { return cmp.Compare(a.host, b.host) })
}

// reading is a task that is always in sync. Its probe prints where a path leads, and then the record.
type reading struct{ path string }

func (reading) String() string                 { return "host record" }
func (reading) Sample() (before, after string) { return "", "" }

func (r reading) Probe() sh.Script {
	return `printf '%s\0' "$(` + sh.Cmd("readlink", "-f", r.path) + ` 2>/dev/null)"` + "\n" + hostrecord.ReadPresent
}

func (reading) Plan(got string) (tasks.Change, error) {
	_, _, err := parse(got)
	return tasks.Change{}, err
}

func parse(got string) (target string, record *hostrecord.Record, err error) {
	target, printed, _ := strings.Cut(got, "\x00")
	record, err = hostrecord.Parse(printed)
	return target, record, err
}
