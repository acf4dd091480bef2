package packages

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/pkgtool"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/hosttask/yum"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// State is what is to become of the packages of a [Request].
type State string

// The states. "installed" and "removed" are other words for Present and Absent.
const (
	Present State = "present"
	Latest  State = "latest"
	Absent  State = "absent"
)

// Request leaves the meaning of names to the host's package manager, like Ansible's package module.
// Choose it over [Set] only for its options, or if a name is a virtual package or a pattern, or has a
// version in another form. There may be no names. The package lists are used as they are; [Refresh]
// renews them.
type Request struct {
	Names   []string // each may hold several, with commas between them
	State   State    // empty means Present
	Manager Manager  // empty means the one that [Owner] finds

	// These fail the task if the host's package manager is not one of those named.
	Recommends   *bool    // apt, dnf, zypper: install recommended packages; nil means as apt is configured, yes for dnf, and no for zypper
	Autoremove   bool     // apt, dnf: also remove the dependencies that nothing needs
	Downgrade    bool     // apt, dnf: allow an older version than the installed one
	Purge        bool     // apt: also remove configuration files
	Release      string   // apt: prefer this release, such as "bookworm-backports"
	Repositories []string // dnf: also use these disabled repositories
	Exclude      []string // dnf: patterns of packages to leave alone
	Unsigned     bool     // apt, dnf: accept packages that no trusted key has signed
	Force        bool     // apt: like Unsigned and Downgrade, and also change held and essential packages

	SkipRepositories []string // dnf: do not use these; applies before Repositories

	Environment map[string]string // variables for the package manager, such as http_proxy
}

var (
	_ tasks.Task       = Request{}
	_ tasks.Sampler    = Request{}
	_ tasks.Declarer   = Request{}
	_ tasks.Questioner = Request{}
)

func (r Request) state() string {
	return string(cmp.Or(map[State]State{"installed": Present, "removed": Absent}[r.State], r.State, Present))
}

// split returns the items of a list whose entries may be lists with commas again.
func split(list []string) (items []string) {
	for item := range strings.SplitSeq(strings.Join(list, ","), ",") {
		item = strings.TrimSpace(item)
		if item != "" {
			items = append(items, item)
		}
	}
	return items
}

// Validate checks the state and the manager, and what the manager is asked for if that is set.
func (r Request) Validate() error {
	if !slices.Contains([]State{Present, Latest, Absent}, State(r.state())) {
		return fmt.Errorf("packages: the state is %q, want %s, %s or %s", r.State, Present, Latest, Absent)
	}
	return r.choice().validate()
}

// String returns "packages STATE NAME...".
func (r Request) String() string {
	return web.Public(strings.Join(append([]string{"packages", r.state()}, split(r.Names)...), " "))
}

// Probe prints the state of the packages, after the package manager if that is not set.
func (r Request) Probe() sh.Script { return r.choice().probe() }

// Question implements [tasks.Questioner].
func (r Request) Question() tasks.Question { return r.choice().question() }

// Effects implements [tasks.Declarer].
func (r Request) Effects(got string) tasks.Effects { return r.choice().effects(got) }

// Sample simulates a host with the Manager, or else a Debian host.
func (r Request) Sample() (before, after string) { return r.choice().sample() }

// Plan returns one transaction. If the package manager has to decide whether there is anything to
// do, the task counts as a change only if there was.
func (r Request) Plan(got string) (tasks.Change, error) {
	if err := r.Validate(); err != nil {
		return tasks.Change{}, err
	}
	m, c, err := r.choice().plan(got)
	switch {
	case m == Zypper && strings.HasSuffix(got, pkgtool.Transactional):
		return c, &tasks.FinalError{Err: errors.New("hrun cannot change packages through transactional-update")}
	case c.Empty():
	case m == APT && c.Steps[0].Field == aptget.Marked:
		c.Found = uncounted.Note
	case m == DNF:
		countIf(&c, `grep -Eq '^(Installed|Removed): ([^ ]+$|module )'`)
	case m == Zypper:
		countIf(&c, sh.Cmd("grep", "-qF", pkgtool.Solvable))
	case m == Pacman:
		countIf(&c, sh.Cmd("awk", `after { found = 1 } $0 == "`+pkgtool.Differences+`" { after = 1 } END { exit !found }`))
	}
	return c, err
}

// countIf makes a change of one step count only if a test of its output succeeds.
func countIf(c *tasks.Change, test sh.Script) { c.Steps[0].Do = uncounted.Unless(c.Steps[0].Do, test) }

func (r Request) choice() choice { return choice{r.Manager, r.with, r.Environment} }

// with returns the task for one package manager.
func (r Request) with(m Manager) (tasks.Task, error) {
	for _, option := range []struct {
		name string
		set  bool
		of   []Manager
	}{
		{"Recommends", r.Recommends != nil, []Manager{APT, DNF, Zypper}},
		{"Autoremove", r.Autoremove, []Manager{APT, DNF}},
		{"Downgrade", r.Downgrade, []Manager{APT, DNF}},
		{"Purge", r.Purge, []Manager{APT}},
		{"Release", r.Release != "", []Manager{APT}},
		{"Repositories", len(split(r.Repositories)) > 0, []Manager{DNF}},
		{"SkipRepositories", len(split(r.SkipRepositories)) > 0, []Manager{DNF}},
		{"Exclude", len(split(r.Exclude)) > 0, []Manager{DNF}},
		{"Unsigned", r.Unsigned, []Manager{APT, DNF}},
		{"Force", r.Force, []Manager{APT}},
	} {
		if option.set && !slices.Contains(option.of, m) {
			return nil, fmt.Errorf("%s does not work with %s", option.name, m)
		}
	}
	w := pkgtool.Wish{Names: split(r.Names), State: r.state()}
	switch {
	case len(w.Names) == 0 && !r.Autoremove:
		return installer.Read{}, nil
	case m == APT:
		return r.withAPT(w.Names)
	case m == DNF:
		return r.withDNF(w.Names)
	case m == Zypper:
		return pkgtool.Zypper(w, r.Recommends != nil && *r.Recommends)
	case m == APK:
		return pkgtool.APK(w), nil
	case w.State == pkgtool.Absent && slices.ContainsFunc(w.Names, installer.IsURL):
		return nil, errors.New("a package cannot be removed by its URL")
	}
	return pkgtool.Pacman(w, false, false), nil
}

// The seconds for which a Request or a Refresh waits for a lock.
const aptPatience, dnfPatience = 60, 30

func (r Request) withAPT(names []string) (tasks.Task, error) {
	o := aptget.Options{
		Dpkg: []string{"force-confdef", "force-confold"}, LockTimeout: aptPatience,
		Release: r.Release, Purge: r.Purge, Autoremove: r.Autoremove, Downgrade: r.Downgrade, Unauthenticated: r.Unsigned, Force: r.Force,
	}
	if r.Recommends != nil {
		o.Recommends = map[bool]string{true: "--install-recommends", false: "--no-install-recommends"}[*r.Recommends]
	}
	switch everything := r.state() == aptget.Latest && slices.Contains(names, "*"); {
	case len(names) == 0:
		return o.Simulated("autoremove"), nil
	case everything && len(names) > 1:
		return nil, errors.New("the name * upgrades everything and must stand alone")
	case everything:
		return o.Simulated("upgrade", "--with-new-pkgs"), nil
	}
	specs, err := aptget.ParseSpecs(names, r.state())
	return aptget.Selection{Specs: specs, State: r.state(), Options: o}, err
}

func (r Request) withDNF(names []string) (tasks.Task, error) {
	t := dnfTransaction()
	t.State, t.Autoremove, t.Downgrade = r.state(), r.Autoremove, r.Downgrade
	t.Settings.WeakDependencies = r.Recommends == nil || *r.Recommends
	if t.Autoremove && t.State != yum.Absent {
		return nil, errors.New("with dnf, Autoremove needs the state absent")
	}
	add := func(option string, values []string) {
		for _, value := range split(values) {
			t.Options = append(t.Options, option+value)
		}
	}
	add("--disablerepo=", r.SkipRepositories)
	add("--enablerepo=", r.Repositories)
	add("--exclude=", r.Exclude)
	if r.Unsigned {
		t.Options, t.Settings.Signatures = append(t.Options, "--nogpgcheck"), false
	}
	for _, name := range names {
		spec, err := yum.ParseSpec(name)
		if err != nil {
			return nil, err
		}
		if yum.IsFile(spec) && t.State == yum.Absent {
			return nil, errors.New("a package cannot be removed by a file or a URL")
		}
		t.Specs = append(t.Specs, spec)
	}
	return t, nil
}

func dnfTransaction() yum.Transaction {
	return yum.Transaction{
		State: yum.Present, LockTimeout: dnfPatience, Verify: true,
		Settings: yum.Settings{Signatures: true, Certificates: true, WeakDependencies: true},
	}
}
