//go:build lab && soak

package systems_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/packages/dnf"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/systemtest"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest/rpmtest"
)

func TestSoakDNF5(t *testing.T) {
	root := systemtest.Build(t, "sid-dnf5", image.Release{Distribution: "debian", Suite: "sid"}, "ansible-core,createrepo-c,dnf5,python3-libdnf5,rpm")
	t.Run("module", func(t *testing.T) { testDNF5Module(t, withToys(t, root)) })
	t.Run("backend", func(t *testing.T) { testDNF5Backend(t, withToys(t, root)) })
	t.Run("tasks", func(t *testing.T) { testDNF5Tasks(t, withToys(t, root)) })
}

const (
	rpmState    = "var/lib/rpm usr/lib/sysimage"
	restoreToys = "cd / && rm -rf " + rpmState + " && tar -xf /state.tar"
	toysAtFirst = "aa-1 app-1 helper-1 libx-1 mta1-1 oldn-1 sec-1 sender-1"

	advisory = `<updates><update type="security"><id>A-1</id><title>toy</title><issued date="2020-01-01 00:00:00"/><pkglist><collection>
<package name="sec" epoch="0" version="2" release="1" arch="noarch"><filename>sec-2-1.noarch.rpm</filename></package>
</collection></pkglist></update></updates>`
)

// withToys starts a host without a network whose dnf is version 5, as on Fedora, and has toysAtFirst.
func withToys(t *testing.T, root string) host {
	type toy = rpmtest.Package
	toys := []toy{
		{Name: "aa"}, {Name: "aa", Version: "2-1"}, {Name: "bb"}, {Name: "sec"}, {Name: "sec", Version: "2-1"},
		{Name: "libx"}, {Name: "helper"}, {Name: "app", Requires: []string{"libx", "helper"}},
		{Name: "oldn"}, {Name: "newn", Provides: []string{"oldn"}, Obsoletes: []string{"oldn < 2"}},
		{Name: "mta1", Provides: []string{"mta"}}, {Name: "mta1", Version: "2-1", Provides: []string{"mta"}}, {Name: "sender", Requires: []string{"mta"}},
		{Name: "rival", Conflicts: []string{"aa"}},
	}
	for i := range toys {
		if toys[i].Version == "" {
			toys[i].Version = "1-1"
		}
	}
	h, repository := enter(t, root, "--net"), rpmtest.Build(t, toys...)
	pack := scratchtest.New(t, "dash", nil, nil).Run(sh.Cmd("tar", "-C", repository, "-cz", "."))
	must(t, pack.Err())
	h.run("mkdir -p /repo /etc/yum.repos.d /etc/rpm && " + sh.Feed([]byte(pack.Stdout), "tar -xzC /repo"))
	h.run(sh.Feed([]byte(advisory), "cat >/updateinfo.xml") + ` && modifyrepo_c /updateinfo.xml /repo/repodata &&
printf '[toy]\nname=toys\nbaseurl=file:///repo\ngpgcheck=0\n' >/etc/yum.repos.d/toy.repo &&
echo 43 >/etc/dnf/vars/releasever && echo '%_pkgverify_level digest' >/etc/rpm/macros.verify && ln -s dnf5 /usr/bin/dnf &&
dnf -qy --setopt=obsoletes=false --exclude=newn install aa-1 app libx mta1-1 oldn sec-1 sender && tar -cf /state.tar ` + rpmState)
	if got := h.toys(); got != toysAtFirst {
		t.Fatalf("the host starts with %s", got)
	}
	return h
}

func (h host) toys() string {
	h.t.Helper()
	return strings.TrimSpace(h.run(`rpm -qa --qf '%{NAME}-%{VERSION}\n' | sort | xargs`))
}

func (h host) modules() *scratchtest.Host {
	m := scratchtest.New(h.t, "dash", dnf.Modules(), nil)
	m.Shell = h.shell
	return m
}

// testDNF5Module makes each call with Ansible's module and with hrun's.
func testDNF5Module(t *testing.T, h host) {
	h.run(`printf '[main]\nexcludepkgs=aa,libx\n' >/excludes.conf`)
	m := h.modules()
	outcome := func(r module.Result) string {
		return fmt.Sprintf("failed %t, changed %t, with %s", r["failed"] == true, r["changed"] == true, h.toys())
	}
	for _, call := range []string{
		`"name": "libx", "state": "absent"`,
		`"name": "lib*", "state": "absent"`,
		`"name": "libx,bb,aa", "state": "absent"`,
		`"name": "libx", "state": "absent", "autoremove": true`,
		`"name": "libx", "state": "absent", "skip_broken": true`,
		`"name": "libx", "state": "absent", "allowerasing": true`,
		`"name": "libx,app", "state": "absent"`,
		`"name": "app", "state": "absent"`,
		`"name": "app", "state": "absent", "autoremove": true`,
		`"name": "mta", "state": "absent"`,
		`"name": "mta,sender", "state": "absent"`,
		`"name": "aa,sec", "state": "absent", "security": true`,
		`"name": "rival"`,
		`"name": "rival", "allowerasing": true`,
		`"name": "oldn"`,
		`"name": "oldn", "state": "latest"`,
		`"name": "mta", "state": "latest"`,
		`"name": "aa,bb", "state": "latest"`,
		`"name": "libx", "state": "latest"`,
		`"name": "*", "state": "latest"`,
		`"name": "*", "state": "latest", "exclude": "aa"`,
		`"name": "*", "state": "latest", "security": true`,
		`"name": "bb", "security": true`,
		`"name": "bb", "state": "latest", "security": true`,
		`"name": "aa,bb,sec", "state": "latest", "security": true`,
		`"name": "aa", "state": "latest", "conf_file": "/excludes.conf"`,
		`"name": "libx", "state": "latest", "conf_file": "/excludes.conf"`,
	} {
		var args scratchtest.Args
		must(t, json.Unmarshal([]byte("{"+call+"}"), &args))
		var theirs module.Result
		r := h.try(restoreToys + " && " + sh.Feed([]byte(`{"ANSIBLE_MODULE_ARGS": {`+call+"}}"), "cat >/arguments") + " && python3 -m ansible.modules.dnf5 /arguments")
		if err := json.Unmarshal([]byte(r.Stdout), &theirs); err != nil {
			t.Fatalf("%s: %v\n%s%s", call, err, r.Stdout, r.Stderr)
		}
		want := outcome(theirs)
		h.run(restoreToys)
		ours, _ := m.Module("dnf", args)
		if got := outcome(ours); got != want {
			t.Errorf("%s\nhrun:    %s: %v\nAnsible: %s: %v %v", call, got, ours["msg"], want, theirs["msg"], theirs["failures"])
		}
		if ours["failed"] == false {
			m.Check = len(args) <= 2 && args["security"] == nil && args["name"] != "oldn" && args["name"] != "mta" // otherwise only dnf may know
			m.Expect("dnf", args, module.Result{"changed": false})
			m.Check = false
		}
	}
	for _, args := range []scratchtest.Args{{"name": "@Some Tools"}, {"name": "aa", "exclude": "a*"}} {
		if _, err := m.Module("dnf", args); !module.IsUnsupported(err) {
			t.Errorf("%v does not go to the bridge: %v", args, err)
		}
	}
}

// testDNF5Backend has dnf 5 beside another dnf, in a release without the command "do".
func testDNF5Backend(t *testing.T, h host) {
	h.run(`rm /usr/bin/dnf && ln -s true /usr/bin/dnf &&
printf '#!/bin/sh\ncase " $* " in *" do "*) exit 2 ;; esac\nexec /usr/bin/dnf5 "$@"\n' >/usr/local/bin/dnf5 && chmod +x /usr/local/bin/dnf5`)
	m := h.modules()
	got := m.Expect("dnf5", scratchtest.Args{"name": "libx", "state": "absent"}, module.Result{"failed": true})
	if !strings.Contains(fmt.Sprint(got["msg"]), "app") || h.toys() != toysAtFirst {
		t.Errorf("the host has %s after: %v", h.toys(), got["msg"])
	}
	m.Expect("dnf", scratchtest.Args{"name": "app,libx", "state": "absent", "use_backend": "dnf5"},
		module.Result{"results": []string{"Removed: app-1-1.noarch", "Removed: libx-1-1.noarch"}})
}

// testDNF5Tasks: a Set removes dependents with every package manager, and its plan names them.
func testDNF5Tasks(t *testing.T, h host) {
	h.run("echo ID=fedora >/etc/os-release")
	for _, step := range []struct {
		task          tasks.Task
		shows, leaves string
	}{
		{packages.Set{Absent: []string{"libx"}}, "app", "aa-1 helper-1 mta1-1 oldn-1 sec-1 sender-1"},
		{packages.Set{Names: []string{"app"}, Latest: []string{"aa"}}, "libx", "aa-2 app-1 helper-1 libx-1 mta1-1 oldn-1 sec-1 sender-1"},
		{packages.Upgraded{}, "newn", "aa-2 app-1 helper-1 libx-1 mta1-2 newn-1 sec-2 sender-1"},
	} {
		c, err := h.plan(step.task)
		must(t, err)
		var shown string
		for _, s := range c.Steps {
			shown += s.Want + "\n" + h.run(s.Preview)
		}
		h.apply(step.task)
		if got := h.toys(); got != step.leaves || !strings.Contains(shown, step.shows) {
			t.Errorf("%s leaves %s, and shows\n%s", step.task, got, shown)
		}
	}
	h.refuses(packages.Available{Set: packages.Set{Names: []string{"bb", "nosuch"}}}, "no repository of dnf has nosuch")
}
