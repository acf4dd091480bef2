package packages

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
	"github.com/hrun-dev/hrun/tasks/taskstest/debiantest"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
)

// rocky is a host with the real dnf and a repository of toy packages.
func rocky(t testing.TB, kind string) *taskstest.Host {
	t.Helper()
	return rpmtest.NewHost(t, kind,
		rpmtest.Package{Name: "aa", Version: "1.0-1"},
		rpmtest.Package{Name: "aa", Version: "1.1-1"},
		rpmtest.Package{Name: "aa", Version: "2.0-1"},
		rpmtest.Package{Name: "bb", Version: "1.0-1", Epoch: 3, Requires: []string{"aa"}},
		rpmtest.Package{Name: "cc", Version: "1.0-1", Requires: []string{"bb"}, Provides: []string{"virtual"}},
		rpmtest.Package{Name: "needs-the-newest-of-aa-and-a-name-that-takes-two-lines", Version: "1.0-1.of.a.long.release", Conflicts: []string{"aa < 2"}},
		rpmtest.Package{Name: "kernel", Version: "1.0-1"},
		rpmtest.Package{Name: "kernel", Version: "2.0-1"},
		rpmtest.Package{Name: "oldname", Version: "1.0-1"},
		rpmtest.Package{Name: "newname", Version: "1.0-1", Obsoletes: []string{"oldname", "gone"}},
		rpmtest.Package{Name: "conf", Version: "1.0-1", Files: map[string]string{"/etc/conf": "theirs\n"}},
		rpmtest.Package{Name: "conf", Version: "2.0-1", Files: map[string]string{"/etc/conf": "their new one\n"}},
	)
}

// rpms returns what rpm says is installed.
func rpms(t *testing.T, h *taskstest.Host) string {
	t.Helper()
	r := h.Run(`rpm -qa --qf '%{NAME}=%{EVR}\n' | sort | tr '\n' ' '`)
	if err := r.Err(); err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(r.Stdout)
}

func TestDnfLife(t *testing.T) {
	h := rocky(t, "dash")
	debiantest.Write(t, h, "etc/conf", "ours\n")
	for _, step := range []struct {
		set               Set
		shows, then, conf string // conf is what is in the file that was written before its package came
	}{
		{Set{Names: []string{"aa=1.0", "conf=1.0-1", "kernel=1.0-1"}}, `packages: "aa not-installed\nconf not-installed\nkernel not-installed" -> "aa 1.0\nconf 1.0-1\nkernel 1.0-1"` + "\n", "aa=1.0-1 conf=1.0-1 kernel=1.0-1", "ours"},
		{Set{Names: []string{"aa:noarch", "aa.noarch"}}, "", "aa=1.0-1 conf=1.0-1 kernel=1.0-1", "ours"},
		{Set{Latest: []string{"conf", "kernel"}}, `packages: "conf 1.0-1\nkernel 1.0-1" -> "conf 2.0-1\nkernel 2.0-1"` + "\n", "aa=1.0-1 conf=2.0-1 kernel=1.0-1 kernel=2.0-1", "their new one"},
		{Set{Names: []string{"kernel=1.0-1"}}, "", "aa=1.0-1 conf=2.0-1 kernel=1.0-1 kernel=2.0-1", "their new one"},
		{Set{Names: []string{"conf=1.0-1", "bb=1.0-1"}, Absent: []string{"kernel", "nope"}}, `packages: "conf 2.0-1\nbb not-installed\nkernel 1.0-1" -> "conf 1.0-1\nbb 1.0-1\nkernel not-installed"` + "\n", "aa=1.0-1 bb=3:1.0-1 conf=1.0-1", "theirs"},
		{Set{Absent: []string{"aa:noarch"}}, "packages: aa:noarch 1.0-1 -> aa:noarch not-installed\n", "conf=1.0-1", "theirs"},
	} {
		if got := taskstest.Differences(bring(t, h, step.set)); got != step.shows {
			t.Errorf("%s shows %q, want %q", step.set, got, step.shows)
		}
		if got := rpms(t, h); got != step.then {
			t.Errorf("%s leaves %q, want %q", step.set, got, step.then)
		}
		if got := strings.TrimSpace(h.Run("cat /etc/conf").Stdout); got != step.conf {
			t.Errorf("%s leaves the configuration %q, want %q", step.set, got, step.conf)
		}
	}
	if got := h.Run("cat /etc/conf.rpmsave").Stdout; got != "ours\n" {
		t.Errorf("the upgrade has saved %q", got)
	}
}

// with returns the script that installs packages of the repository in no time, and
// without dnf noticing.
func with(packages ...string) sh.Script {
	const force = "$(rpm --force-debian --version >/dev/null 2>&1 && echo --force-debian)" // Debian 12's rpm asks for it
	return "rpm " + force + " --nodeps -i " + words(packages)
}

// TestDnfConforms tries the tasks with the real dnf and rpm.
func TestDnfConforms(t *testing.T) {
	prepare := with("/repo/aa-1.0-1.noarch.rpm") + " && dnf -q makecache"
	taskstest.ConformInTurn(t,
		taskstest.Case{Name: "latest", Host: rocky, Prepare: prepare, Task: is(Set{Latest: []string{"aa"}})},
		taskstest.Case{Name: "lists", Host: rocky, Task: func(string) tasks.Task { return Lists{} }},
	)
}

// A name that dnf would resolve to another package is refused before any change, also for a removal.
func TestDnfRefusals(t *testing.T) {
	h := rocky(t, "dash")
	h.Run(with("/repo/aa-1.0-1.noarch.rpm"))
	const toy = "[toy]\nname=toys\nbaseurl=file:///repo\ngpgcheck=0\n"
	for _, c := range []struct {
		name, repositories, want string
	}{
		{"gone", toy, "there is no package gone: use its replacement: newname"},
		{"virtual", toy, "there is no package virtual: use a package that provides it: cc"},
		{"conf=9", toy, "there is no package conf=9: there is conf=1.0-1 conf=2.0-1"},
		{"bb", "", "there is no package bb: dnf has no enabled repository"},
		{"bb", "[toy]\nname=toys\nbaseurl=file:///repo\ngpgcheck=1\npassword=secret\n", "the repository [toy] has no key to verify its packages with: give it a gpgkey"},
	} {
		debiantest.Write(t, h, "etc/yum.repos.d/toy.repo", c.repositories)
		s := Set{Names: []string{c.name}}
		if c.name != "bb" {
			s.Absent = []string{"aa"}
		}
		_, r := h.Apply(s)
		// The last line is what a failed run shows.
		if r.Status != 1 || !strings.HasSuffix(r.Stderr, "\n"+c.want+"\n") && r.Stderr != c.want+"\n" || strings.Contains(r.Stderr, "secret") {
			t.Errorf("%s: status %d, %q, want %q", s, r.Status, r.Stderr, c.want)
		}
		if got := rpms(t, h); got != "aa=1.0-1" {
			t.Errorf("%s leaves %q", s, got)
		}
	}
}

// A package that is newer than dnf's lists is found. One that no repository has, or has only in an
// older version, counts as the latest.
func TestDnfListsThatAreMissing(t *testing.T) {
	h := rocky(t, "dash")
	rpmtest.Publish(t, h, "more", rpmtest.Package{Name: "conf", Version: "4.0-1"}, rpmtest.Package{Name: "local", Version: "1.0-1"})
	h.Run(with("/repo/aa-1.0-1.noarch.rpm", "/more/conf-4.0-1.noarch.rpm", "/more/local-1.0-1.noarch.rpm"))
	old := "packages: lists of packages older than 1h0m0s -> newer lists, and what they offer\n"
	if got := taskstest.Differences(bring(t, h, Set{Latest: []string{"aa", "conf", "local"}})); got != old || rpms(t, h) != "aa=2.0-1 conf=4.0-1 local=1.0-1" {
		t.Errorf("without lists: %s", got)
	}
	rpmtest.Publish(t, h, "repo", rpmtest.Package{Name: "new", Version: "1.0-1"}, rpmtest.Package{Name: "aa", Version: "3.0-1"})
	bring(t, h, Set{Names: []string{"new", "aa=3.0-1"}})
}

// Each repository has a list of its own, whose age counts if it is in use.
func TestDnfOldLists(t *testing.T) {
	h := debiantest.Bare(t, "busybox")
	const hash = "-0123456789abcdef/repodata/x-primary.xml.gz"
	for _, c := range []struct {
		name string
		ages map[string]time.Duration // of files
		old  bool
	}{
		{"no list", map[string]time.Duration{}, true},
		{"new", map[string]time.Duration{"var/cache/dnf/base" + hash: 0}, false},
		{"new, of dnf 5", map[string]time.Duration{"var/cache/libdnf5/base" + hash: 0}, false},
		{"old", map[string]time.Duration{"var/cache/dnf/base" + hash: 2 * time.Hour}, true},
		{"one is old", map[string]time.Duration{"var/cache/dnf/base" + hash: 2 * time.Hour, "var/cache/dnf/base-more" + hash: 0}, true},
		{"a disabled one is old", map[string]time.Duration{"var/cache/dnf/base" + hash: 0, "var/cache/dnf/off" + hash: 2 * time.Hour}, false},
		{"a new repository", map[string]time.Duration{"var/cache/dnf/base" + hash: time.Minute, "etc/yum.repos.d/new.repo": 0}, true},
	} {
		if err := os.RemoveAll(filepath.Join(h.Root, "var")); err != nil {
			t.Fatal(err)
		}
		debiantest.Write(t, h, "etc/yum.repos.d/all.repo", "[base]\nname=x\n[base-more]\nenabled = 1\n[off]\nenabled=0\n")
		c.ages["etc/yum.repos.d/all.repo"] = 24 * time.Hour
		for name, age := range c.ages {
			if !strings.HasSuffix(name, "all.repo") {
				debiantest.Write(t, h, name, "")
			}
			then := time.Now().Add(-age)
			if err := os.Chtimes(filepath.Join(h.Root, name), then, then); err != nil {
				t.Fatal(err)
			}
		}
		if r := h.Run(pkglists.OldDNF(time.Hour)); r.Status > 1 || (r.Status == 0) != c.old {
			t.Errorf("%s: %+v", c.name, r)
		}
	}
	debiantest.Write(t, h, "etc/yum.repos.d/all.repo", "[off]\nenabled=0\n")
	debiantest.Write(t, h, "etc/yum.repos.d/new.repo", "")
	if r := h.Run("rm -r /var/cache\n" + pkglists.OldDNF(time.Hour)); r.Status != 1 {
		t.Errorf("no repository is in use: %+v", r)
	}
}

func TestDnfShowsWhatComesAndGoes(t *testing.T) {
	h := rocky(t, "dash")
	if err := h.Run(with("/repo/aa-1.0-1.noarch.rpm", "/repo/bb-1.0-1.noarch.rpm", "/repo/cc-1.0-1.noarch.rpm") + " && dnf -q makecache").Err(); err != nil {
		t.Fatal(err)
	}
	for want, s := range map[string]Set{
		"removes bb 3:1.0-1\nremoves cc 1.0-1\n":                                                {Absent: []string{"aa"}},
		"upgrades aa 2.0-1\n":                                                                   {Names: []string{"needs-the-newest-of-aa-and-a-name-that-takes-two-lines"}},
		"virtual will not be installed: use a package that provides it: cc\n":                   {Names: []string{"virtual", "conf.noarch"}},
		"oldname will not be installed: use its replacement: newname\ninstalls newname 1.0-1\n": {Names: []string{"oldname"}},
	} {
		c, err := h.Plan(s)
		if err != nil || len(c.Steps) != 1 {
			t.Fatal(c, err)
		}
		if r := h.Run(c.Steps[0].Preview); r.Err() != nil || r.Stdout != want {
			t.Errorf("%s: %+v, want %q", s, r, want)
		}
	}
}

// dnf 5 writes its table like this.
func TestDnf5Table(t *testing.T) {
	const table = `Package       Arch   Version Repository   Size
Installing:
 newname      noarch 0:1.0-1 toy        0.0   B
   replacing oldname noarch 0:1.0-2 toy 0.0   B
Upgrading:
 aa           noarch 1:2.0-1 toy        0.0   B
   replacing aa noarch 1:1.0-1 toy      0.0   B

Transaction Summary:
 Installing:         1 package
 Upgrading:          1 package
`
	h := taskstest.NewHost(t, "busybox", nil)
	if r := h.Run(sh.Feed([]byte(table), dnfTable)); r.Stdout != "installs newname 1.0-1 noarch\nremoves oldname 1.0-2 noarch\nupgrades aa 1:2.0-1 noarch\n" {
		t.Errorf("%+v", r)
	}
}

func TestDnfUpgraded(t *testing.T) {
	h := rocky(t, "dash")
	prepare := "dnf -q -y install cc && " + with("/repo/conf-1.0-1.noarch.rpm", "/repo/kernel-1.0-1.noarch.rpm", "/repo/oldname-1.0-1.noarch.rpm") + " && rm -r /var/cache/dnf/*"
	if err := h.Run(prepare).Err(); err != nil {
		t.Fatal(err)
	}
	bring(t, h, Set{Absent: []string{"cc"}}) // what it needed stays
	for _, step := range []struct {
		task        Upgraded
		shows, then string
	}{
		{Upgraded{Sources: []string{"conf", "nope"}}, "packages: lists of packages older than 1h0m0s -> newer lists, and what they offer\n", "aa=2.0-1 bb=3:1.0-1 conf=2.0-1 kernel=1.0-1 oldname=1.0-1"},
		{
			Upgraded{Autoremove: true},
			`packages: "aa 2.0-1\nbb 3:1.0-1\nkernel 1.0-1\nnewname not-installed\noldname 1.0-1" -> "aa not-installed\nbb not-installed\nkernel 2.0-1\nnewname 1.0-1\noldname not-installed"` + "\n",
			"conf=2.0-1 kernel=1.0-1 kernel=2.0-1 newname=1.0-1",
		},
	} {
		if got := taskstest.Differences(bring(t, h, step.task)); got != step.shows {
			t.Errorf("%+v shows %s, want %s", step.task, got, step.shows)
		}
		if got := rpms(t, h); got != step.then {
			t.Errorf("%+v leaves %q, want %q", step.task, got, step.then)
		}
	}
	_, r := h.Apply(Set{Names: []string{"oldname"}})
	if want := "dnf does not install oldname, because another package has replaced it: name newname instead\n"; r.Status != 1 || !strings.HasSuffix(r.Stderr, want) {
		t.Errorf("%+v, want %q", r, want)
	}
}

// Without dnf, rpm's packages cannot be changed; and a broken database is not one
// without packages.
func TestRpmThatIsNotAsItShouldBe(t *testing.T) {
	h := rocky(t, "dash")
	if r := h.Run("command() { false; }\n" + Set{Names: []string{"aa"}}.Probe()); r.Status != 1 || !strings.Contains(r.Stderr, "install dnf first") {
		t.Errorf("%+v", r)
	}
	if r := h.Run("echo nonsense >/var/lib/rpm/rpmdb.sqlite\n" + Set{Names: []string{"aa"}}.Probe()); r.Status == 0 {
		t.Errorf("of a broken database the probe printed %q", r.Stdout)
	}
}

// dnf5 before 5.4.3 rejects "--".
func TestDNFGetsNoEndOfOptions(t *testing.T) {
	var d dnf
	s := Set{Names: []string{"aa"}, Latest: []string{"bb"}}
	c := changes{install: []string{"aa"}, remove: []string{"cc"}}
	separator := regexp.MustCompile(`(dnf|repoquery|remove|install|upgrade) [^|;&\n]* -- `)
	for _, script := range []sh.Script{d.removal(c), d.installation(s, c), Upgraded{Sources: []string{"aa"}}.dnfUpgrade()} {
		if found := separator.FindString(string(script)); found != "" {
			t.Errorf("the script has %q", found)
		}
	}
}
