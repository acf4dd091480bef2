//go:build soak

package packages

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/hosttask/uncounted"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
	"github.com/hrun-dev/hrun/tasks/taskstest/susetest"
)

// pair is a call of the module package, and the tasks that it is converted to.
type pair struct {
	args  args
	tasks []tasks.Task
}

// request returns the pair for names and a state.
func request(names string, state packages.State) pair {
	return pair{args{"name": names, "state": string(state)}, []tasks.Task{packages.Request{Names: []string{names}, State: state}}}
}

func refreshing() pair {
	return pair{args{"name": []any{}, "update_cache": true}, []tasks.Task{packages.Refresh{}}}
}

// apply returns how tasks turn out, as the engine judges them.
func apply(h *taskstest.Host, all []tasks.Task) string {
	outcome := "ok"
	for _, task := range all {
		c, err := h.Plan(task)
		if err != nil {
			return "failed"
		}
		counts, r := !c.Empty() && c.Found != uncounted.Note, h.Run(c.Script())
		if r.Status != 0 {
			return "failed"
		}
		if uncounted.Judged(c.Script()) {
			counts = !uncounted.Idle(r.Stdout)
		}
		if counts {
			outcome = "changed"
		}
	}
	return outcome
}

// compare gives twin hosts the pairs in order. Want lists the outcomes, and list prints what is installed.
func compare(t *testing.T, twin func() *taskstest.Host, list sh.Script, want string, pairs ...pair) {
	t.Helper()
	theirs, ours := scratchtest.New(t, "dash", Modules(), nil), twin()
	theirs.Host = twin()
	for _, h := range []*taskstest.Host{theirs.Host, ours} {
		h.Shell.Env = append(h.Shell.Env, "TMPDIR=/tmp")
	}
	var outcomes []string
	for _, p := range pairs {
		outcome := "ok"
		if result, err := theirs.Module("package", p.args); err != nil {
			outcome = "failed"
		} else if result["changed"] == true {
			outcome = "changed"
		}
		if got := apply(ours, p.tasks); got != outcome {
			t.Errorf("%v: the tasks are %s, and the module is %s", p.args, got, outcome)
		}
		if got, installed := ours.Run(list).Stdout, theirs.Run(list).Stdout; got != installed {
			t.Errorf("%v: the tasks leave %q, and the module %q", p.args, got, installed)
		}
		outcomes = append(outcomes, outcome)
	}
	if got := strings.Join(outcomes, " "); got != want {
		t.Errorf("the outcomes are %q, want %q", got, want)
	}
}

func TestSoakRequestWithAPT(t *testing.T) {
	t.Parallel()
	twin := func() *taskstest.Host {
		h := debiantest.NewHost(t, "dash")
		debiantest.Publish(t, h,
			debiantest.Package{Name: "aa", Version: "1.0"}, debiantest.Package{Name: "aa", Version: "2.0"},
			debiantest.Package{Name: "bb", Version: "1.0", Control: "Depends: dd\nRecommends: cc\nProvides: virtual\n"},
			debiantest.Package{Name: "cc", Version: "1.0"}, debiantest.Package{Name: "dd", Version: "1.0"})
		return h
	}
	compare(t, twin, "dpkg-query -W; apt-mark showauto",
		"failed changed ok changed ok changed ok changed failed changed changed changed ok",
		request("aa", packages.Present), // the lists are not refreshed
		refreshing(),
		pair{args{"name": []any{}}, []tasks.Task{packages.Request{}}},
		request("virtual,aa=1*", packages.Present),
		request("virtual,dd", packages.Present), // only marks dd
		request("a*", packages.Latest), request("*", packages.Latest),
		request("b*", packages.Absent), request("aa=1.0", packages.Present),
		pair{args{"name": "aa=1.0", "allow_downgrade": true}, []tasks.Task{packages.Request{Names: []string{"aa=1.0"}, Downgrade: true}}},
		pair{args{"name": "dd,cc", "state": "absent", "autoremove": true}, []tasks.Task{
			packages.Request{Names: []string{"dd", "cc"}, State: packages.Absent, Autoremove: true},
		}},
		pair{args{"name": "bb", "install_recommends": false, "update_cache": true}, []tasks.Task{
			packages.Refresh{Uncounted: true}, packages.Request{Manager: packages.APT, Names: []string{"bb"}, Recommends: new(false)},
		}},
		pair{args{"cache_valid_time": 3600}, []tasks.Task{packages.Refresh{CacheAge: time.Hour}}},
	)
}

func rpms() []rpmtest.Package {
	return []rpmtest.Package{
		{Name: "aa", Version: "1.0-1"}, {Name: "aa", Version: "2.0-1"}, {Name: "cc", Version: "1.0-1"},
		{Name: "bb", Version: "1.0-1", Provides: []string{"virtual"}, Recommends: []string{"cc"}},
	}
}

func TestSoakRequestWithDNF(t *testing.T) {
	t.Parallel()
	compare(t, func() *taskstest.Host { return rpmtest.NewHost(t, "dash", rpms()...) }, "rpm -qa | sort",
		"changed ok changed ok ok changed failed failed failed changed changed",
		request("virtual,aa-1.0", packages.Present), request("virtual", "installed"), request("aa", packages.Latest), request("a*", packages.Latest),
		refreshing(), request("bb", "removed"), request("nosuch", packages.Present),
		pair{args{"name": "aa", "purge": true}, []tasks.Task{packages.Request{Names: []string{"aa"}, Purge: true}}},
		pair{args{"name": "bb", "disablerepo": "*"}, []tasks.Task{packages.Request{Names: []string{"bb"}, SkipRepositories: []string{"*"}}}},
		request("cc", packages.Absent),
		pair{args{"name": "bb", "exclude": "c*", "disable_gpg_check": true}, []tasks.Task{
			packages.Request{Names: []string{"bb"}, Exclude: []string{"c*"}, Unsigned: true},
		}},
	)
}

func TestSoakRequestWithZypper(t *testing.T) {
	t.Parallel()
	built := rpmtest.Build(t, rpms()...)
	compare(t, func() *taskstest.Host { return susetest.NewHost(t, "dash", built) }, "rpm -qa | sort",
		"ok changed ok changed ok changed",
		refreshing(), request("virtual,aa=1.0", packages.Present), request("virtual", packages.Present),
		request("aa", packages.Latest), request("aa", packages.Latest), request("bb", packages.Absent),
	)
}

func TestSoakRequestWithPacman(t *testing.T) {
	t.Parallel()
	compare(t, func() *taskstest.Host { return arch(t) }, "pacman --query",
		"changed ok changed ok changed ok failed changed",
		refreshing(), refreshing(), request("app", packages.Present), request("virtual", packages.Present), request("toys", packages.Present),
		request("file:///repo/g1-1-1-any.pkg.tar", packages.Present), request("lib", packages.Absent), request("toys", packages.Absent),
	)
}
