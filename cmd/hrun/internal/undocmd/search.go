package undocmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/hostvisit"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/output"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// account is one account of a host, with the runs that it has recorded.
type account struct {
	host inventory.Host // connects to it
	dir  string
	runs []logged // oldest first
}

// logged is the little that is needed of a run's log. A fleet's logs would fill the memory.
type logged struct {
	hostrecord.Run
	owners      []string // the hosts whose tasks it has
	firstChange string   // its random ID tells whether two hosts have the same log; may be empty
}

func summarize(log hostrecord.Log) logged {
	l := logged{Run: log.Run}
	for _, c := range log.Changes {
		l.firstChange = cmp.Or(l.firstChange, c.ID)
		if !slices.Contains(l.owners, c.Host) {
			l.owners = append(l.owners, c.Host)
		}
	}
	return l
}

func (a account) log(id string) (l logged, found bool) {
	i := slices.IndexFunc(a.runs, func(l logged) bool { return l.ID == id })
	if i < 0 {
		return l, false
	}
	return a.runs[i], true
}

// search is a recipe that lists the runs in the records of hosts. A playbook may work both as the login
// user and as root, and each has its own record.
type search struct {
	asked   []inventory.Host
	past    past
	partial bool

	mu       sync.Mutex
	hosts    map[string][]account // that have answered; the login user comes first
	warnings []string
}

// search reports the hosts that do not answer.
func (f *undoFlags) search(ctx context.Context, in *invocation.Invocation, client *runner.Client, hosts []inventory.Host, p past) (*search, error) {
	s := &search{asked: hosts, past: p, partial: f.partial, hosts: map[string][]account{}}
	job, err := client.Preview(ctx, searchRecipe{s})
	if err != nil {
		return s, err
	}
	in.Mask(job.Secrets)
	out := output.Opened(f.output.AdHoc(in, job.Hosts()), in.WithName)
	_, err = job.Check(ctx, report.Func(func(e report.Event) {
		if e.Kind == report.Host || e.Kind == report.NewHostKey || e.Result == report.Failed || e.Result == report.Unreachable {
			out.Report(e)
		}
	}))
	for _, warning := range s.warnings {
		in.Warn(warning)
	}
	return s, errors.Join(err, out.Close())
}

type searchRecipe struct{ s *search }

func (r searchRecipe) Build(p *recipes.Play) error {
	hostvisit.Stage(p, "read the record", r.s.asked, r.s.on)
	return nil
}

// on reads the record of the login user, and that of the user whom it may become. It only tries to become
// root unasked if root may have a record of the run. If that is refused, it goes on without, unless
// that is known to leave a part of the run.
func (s *search) on(d program.Driver, host inventory.Host) error {
	shared := hostvisit.SharesState(host)
	first, rootHasRecord, err := read(d, 0, hostvisit.LoginAccount(host))
	if err != nil {
		return failure(d, err)
	}
	usedRoot, known := s.past.usedRoot(host.Name)
	if _, found := first.log(s.past.id); found && known && !usedRoot {
		rootHasRecord = false
	}
	accounts := []account{first}
	var warnings []string
	asked := host.Connection.Become.Enabled
	if !shared && (asked || rootHasRecord) {
		other := host
		other.Connection.Become.Enabled = true
		second, _, err := read(d, 1, other)
		switch {
		case err != nil && asked:
			return failure(d, err)
		case err != nil && usedRoot && !s.partial:
			return failure(d, &program.Failure{Err: fmt.Errorf("the run has made changes as root, whose record cannot be read (--partial undoes the others): %w", err)})
		case err != nil:
			warnings = append(warnings, fmt.Sprintf("%s: root's record cannot be read, so no change that the run has made as root is undone: %v", host.Name, err))
		case second.dir != first.dir:
			accounts = append(accounts, second)
		}
	}
	if user := cmp.Or(host.Connection.Become.User, "root"); user != "root" && rootHasRecord && !shared {
		warnings = append(warnings, fmt.Sprintf("%s: become leads to %s, so no change that the run has made as root is undone", host.Name, user))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hosts[host.Name] = accounts
	s.warnings = append(s.warnings, warnings...)
	return nil
}

// failure reports a task that has failed, and returns the error that ends the flow.
func failure(d program.Driver, err error) error {
	if failed, ok := errors.AsType[*program.Failure](err); ok {
		return d.Report(program.Verdict{ID: "1", Title: reading{}.String(), Err: failed.Err})
	}
	return err
}

func read(d program.Driver, index int, host inventory.Host) (a account, rootHasRecord bool, err error) {
	got, err := hostvisit.Read(d, index, host, reading{}.String(), reading{})
	if err != nil {
		return a, false, err
	}
	printed, rootHasRecord := strings.CutPrefix(got, rootLine+"\n")
	found, err := hostrecord.Parse(printed)
	if err != nil {
		return a, false, &program.Failure{Err: err}
	}
	a = account{host: host, dir: found.Dir}
	for _, log := range found.Logs {
		a.runs = append(a.runs, summarize(log))
	}
	return a, rootHasRecord, nil
}

// reading is a task whose probe prints the record. It starts with rootLine for another user, if root may have one.
type reading struct{}

const rootLine = "root has a record"

func (reading) String() string                    { return "host record" }
func (reading) Sample() (before, after string)    { return "", "" }
func (reading) Plan(string) (tasks.Change, error) { return tasks.Change{}, nil }

func (reading) Probe() sh.Script {
	return `root=/var/lib/hrun
if [ -d $root ] && [ ! -O $root ] && { [ ! -x $root ] || [ -d $root/` + hostrecord.Name + ` ]; }; then echo ` + rootLine + `; fi
` + hostrecord.Read
}

// choose returns the run whose ID is or starts with a name, or the latest one.
func (s *search) choose(name string) (hostrecord.Run, error) {
	runs := map[string]hostrecord.Run{}
	var latest hostrecord.Run
	for _, host := range slices.Sorted(maps.Keys(s.hosts)) {
		for _, a := range s.hosts[host] {
			for _, run := range a.runs {
				if strings.HasPrefix(run.ID, name) {
					runs[run.ID] = run.Run
				}
			}
			if n := len(a.runs); n > 0 && isLater(a.runs[n-1].Run, latest) {
				latest = a.runs[n-1].Run
			}
		}
	}
	ids := slices.Sorted(maps.Keys(runs))
	switch {
	case name == last && latest.Undoes != "":
		return latest, fmt.Errorf("the last run on these hosts, %s, is an undo: name %s to finish it, or %[1]s to take it back", latest.ID, latest.Undoes)
	case name == last && latest.ID != "":
		return latest, nil
	case name == last:
		return latest, fmt.Errorf("no host has a record of any run; hosts only keep one if the inventory sets %s", hostrecord.Variable)
	case runs[name].ID != "":
		return runs[name], nil
	case len(ids) == 1:
		return runs[ids[0]], nil
	case len(ids) > 1:
		return latest, fmt.Errorf("the IDs of %d runs start with %q: %s", len(ids), name, joined(ids))
	}
	return latest, fmt.Errorf("no host has a record of run %s: %s", name, whyNone())
}

// isLater lets an undo win a tie, since records have whole seconds, and "last" has to refuse after one.
func isLater(run, other hostrecord.Run) bool {
	if run.Time.Equal(other.Time) {
		return other.Undoes == ""
	}
	return run.Time.After(other.Time)
}

func whyNone() string {
	return fmt.Sprintf("it has changed nothing there, %s was not set, or it has expired (after %d days or %d runs, or to save space)",
		hostrecord.Variable, int(hostrecord.MaxAge.Hours()/24), hostrecord.MaxRuns)
}

// recipe returns the undo of a run, on the hosts and in the accounts that have recorded it. Of several
// names for one machine, it takes the first.
func (s *search) recipe(id string) undo.Recipe {
	r := undo.Recipe{Run: id}
	taken := map[string]bool{}
	for _, host := range s.asked {
		var accounts []account
		for _, a := range s.hosts[host.Name] {
			l, found := a.log(id)
			key := l.firstChange + a.dir
			if found && !taken[key] {
				accounts = append(accounts, a)
				taken[key] = l.firstChange != ""
			}
		}
		if len(accounts) > 0 {
			r.Hosts = append(r.Hosts, accounts[0].host)
		}
		if len(accounts) > 1 {
			r.AsRoot = append(r.AsRoot, accounts[1].host)
		}
	}
	return r
}

// lacking returns an error for the hosts that the run has changed, according to the history, and of whose changes no
// record knows. It warns of other hosts that keep none, since the run may have delegated work to them.
func (s *search) lacking(in *invocation.Invocation, id string, p past) error {
	recorded := map[string]bool{}
	for name, accounts := range s.hosts {
		for _, a := range accounts {
			l, found := a.log(id)
			recorded[name] = recorded[name] || found
			for _, owner := range l.owners {
				recorded[owner] = true
			}
		}
	}
	var lost, unknown []string
	changed := p.changed()
	for _, host := range s.asked {
		_, keepsRecord := hostrecord.Options{}.For(host)
		switch {
		case s.hosts[host.Name] == nil, recorded[host.Name]:
		case changed[host.Name]:
			lost = append(lost, host.Name)
		case !keepsRecord:
			unknown = append(unknown, host.Name)
		}
	}
	if unknown != nil {
		in.Warn(fmt.Sprintf("%s is not set for %s, so whatever the run has changed there stays", hostrecord.Variable, joined(unknown)))
	}
	if lost == nil {
		return nil
	}
	return fmt.Errorf("run %s is not undone on %s, which it has changed: there is no record of it there", id, joined(lost))
}
