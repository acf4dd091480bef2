package packages

import (
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
	"github.com/hrun-dev/hrun/tasks/taskstest/susetest"
)

// TestRealZypper has subtests, because they share a repository.
func TestRealZypper(t *testing.T) {
	repository := rpmtest.Build(t,
		rpmtest.Package{Name: "aa", Version: "1.0-1"},
		rpmtest.Package{Name: "aa", Version: "2.0-1"},
		rpmtest.Package{Name: "bb", Version: "1.0-1", Epoch: 1, Requires: []string{"aa"}, Recommends: []string{"cc"}},
		rpmtest.Package{Name: "cc", Version: "1.0-1", Provides: []string{"virtual"}},
		rpmtest.Package{Name: "dd", Version: "1.0-1", Provides: []string{"virtual"}, Conflicts: []string{"cc"}, Obsoletes: []string{"gone"}},
		rpmtest.Package{Name: "ee", Version: "1.0-1", Requires: []string{"virtual"}, Files: map[string]string{"/etc/conf": "theirs\n"}},
	)
	host := func(t testing.TB, kind string) *taskstest.Host { return susetest.NewHost(t, kind, repository) }
	taskstest.ConformInTurn(t, taskstest.Case{Name: "new host", Host: host, Task: is(Set{Names: []string{"bb=1:1.0-1"}, Latest: []string{"aa"}})})

	t.Run("life", func(t *testing.T) {
		h := host(t, "dash")
		debiantest.Write(t, h, "etc/conf", "ours\n")
		const list = `rpm -qa --qf '%{NAME}-%{VERSION}\n' | sort`
		lives(t, h, list, []day{
			{
				Set{Names: []string{"aa=1.0-1", "bb", "cc.noarch"}, Absent: []string{"nope"}},
				`packages: "aa not-installed\nbb not-installed\ncc.noarch not-installed" -> "aa 1.0-1\nbb installed\ncc.noarch installed"`, "", "aa-1.0 bb-1.0 cc-1.0",
			},
			{Set{Latest: []string{"aa", "ee"}}, `packages: "aa 1.0-1\nee not-installed" -> "aa 2.0-1\nee latest"`, "", "aa-2.0 bb-1.0 cc-1.0 ee-1.0"},
			{Set{Names: []string{"dd", "aa=1.0-1"}, Absent: []string{"cc"}}, `packages: "dd not-installed\naa 2.0-1\ncc 1.0-1" -> "dd installed\naa 1.0-1\ncc not-installed"`, "", "aa-1.0 bb-1.0 dd-1.0 ee-1.0"},
		})
		upgrades(t, h, Upgraded{}.zypperProbe(), Upgraded{}.zypperUpgrade(), "aa|1.0-1|2.0-1\n")
		lives(t, h, list, []day{
			{Set{Absent: []string{"aa"}}, "packages: aa 2.0-1 -> aa not-installed", "removes bb 1:1.0-1\n", "dd-1.0 ee-1.0"},
		})
		if r := h.Run("cat /etc/conf /etc/conf.rpmnew"); r.Stdout != "ours\ntheirs\n" {
			t.Errorf("a configuration that was there before its package is %+v", r)
		}
	})

	// What can be had is known in spite of a repository that cannot be read.
	t.Run("no package", func(t *testing.T) {
		h := host(t, "dash")
		debiantest.Write(t, h, "etc/zypp/repos.d/gone.repo", "[gone]\nname=gone\nbaseurl=dir:/gone\nenabled=1\n")
		_, r := h.Apply(Set{Names: []string{"aa=9", "cc", "virtual"}})
		for _, want := range []string{"continuing with the existing package lists", "there is no package aa=9: there is aa=1.0-1 aa=2.0-1 (zypper refresh failed)\n", "there is no package virtual: use a package that provides it: cc dd (zypper refresh failed)\n"} {
			if r.Status != 1 || !strings.Contains(r.Stderr, want) {
				t.Errorf("status %d, %s, want %q", r.Status, r.Stderr, want)
			}
		}
		c, err := h.Plan(Set{Names: []string{"cc", "virtual"}})
		if err != nil || len(c.Steps) != 1 || c.Steps[0].Was != "cc not-installed\nvirtual not-installed" {
			t.Fatalf("%+v, %v", c, err)
		}
		if said := h.Run(c.Steps[0].Preview).Stdout; said != "virtual will not be installed: use a package that provides it: cc dd\n" {
			t.Errorf("check says %q", said)
		}
		if r := h.Run("sed -i s/enabled=1/enabled=0/ /etc/zypp/repos.d/*\n" + refreshZypper([]string{"cc"}, time.Hour)); !strings.Contains(r.Stderr, "there is no package cc: zypper has no enabled repository") {
			t.Errorf("without a repository: %+v", r)
		}
	})
}

// day is one of a host's life: what a set shows there, what it previews, and what
// is then installed.
type day struct {
	set                     Set
	shows, previews, leaves string
}

// lives applies the sets in order. List prints the installed packages.
func lives(t *testing.T, h *taskstest.Host, list sh.Script, days []day) {
	t.Helper()
	for _, d := range days {
		c, err := h.Plan(d.set)
		if err != nil || taskstest.Differences(c) != d.shows+"\n" {
			t.Fatalf("%s shows %q, %v, want %q", d.set, taskstest.Differences(c), err, d.shows)
		}
		if r := h.Run(c.Steps[0].Preview); r.Status != 0 || r.Stdout != d.previews {
			t.Errorf("%s: the preview is %q, status %d, %s", d.set, r.Stdout, r.Status, r.Stderr)
		}
		if r := h.Run(c.Script()); r.Status != 0 {
			t.Fatalf("%s: %v", d.set, r.Err())
		}
		if left, err := h.Plan(d.set); err != nil || !left.Empty() {
			t.Errorf("%s leaves %s, %v", d.set, taskstest.Differences(left), err)
		}
		if got := strings.Join(strings.Fields(h.Run(list).Stdout), " "); got != d.leaves {
			t.Errorf("%s leaves %q, want %q", d.set, got, d.leaves)
		}
	}
}

// upgrades checks that the probe prints something, and no longer does so after the
// upgrade.
func upgrades(t *testing.T, h *taskstest.Host, probe, upgrade sh.Script, want string) {
	t.Helper()
	if r := h.Run(probe); r.Status != 0 || r.Stdout != want {
		t.Errorf("%+v, want %q", r, want)
	}
	if r := h.Run(upgrade); r.Status != 0 {
		t.Error(r.Err())
	}
	if r := h.Run(probe); r.Status != 0 || r.Stdout != "" {
		t.Errorf("after the upgrade %+v", r)
	}
}
