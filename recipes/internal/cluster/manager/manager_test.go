package manager

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/maintenance"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

const header = "# Written by hrun; changes are lost.\n"

func vips() []vip.Address { return []vip.Address{{VIP: netip.MustParsePrefix("192.0.2.9/24")}} }

// node returns a function that runs scripts on a scratch host, whose units are all in one
// state. Its results have no scratch directory in their paths.
func node(t *testing.T, active, boot string, files map[string]string) func(sh.Script) (string, error) {
	cached := "enabled" // what systemd remembers is always wrong
	if boot == cached {
		cached = "disabled"
	}
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": `case $* in
*--value*ActiveState*) echo ` + active + ` ;;
"is-enabled -- unit.service") echo ` + boot + ` ;;
*) printf 'Id=unit.service\nActiveState=` + active + `\nUnitFileState=` + cached + `\n'; [ ` + active + ` != silent ] ;;
esac`})
	taskstest.Files(files)(t, h.Root)
	inside := strings.NewReplacer("/etc/", h.Root+"/etc/", "/var/lib/", h.Root+"/var/lib/",
		"/usr/", h.Root+"/usr/", "/run/", h.Root+"/run/")
	return func(script sh.Script) (string, error) {
		r := h.Run(sh.Script(inside.Replace("hrun_state=/var/lib/hrun\n" + string(script))))
		return strings.ReplaceAll(r.Stdout, h.Root, ""), r.Err()
	}
}

func TestClaim(t *testing.T) {
	conf := Keepalived.config()
	for _, c := range []struct {
		manager                        Manager
		file, body, active, boot, want string
	}{
		{Keepalived, conf, header, "active", "disabled", "hrun"},
		{Keepalived, conf, header, "activating", "disabled", "hrun"},
		{Keepalived, conf, header, "failed", "enabled", "hrun"},
		{Keepalived, conf, header, "inactive", "disabled", ""},
		{Keepalived, conf, header, "silent", "", "error"},
		{Keepalived, conf, "192.0.2.9/24\n", "active", "enabled", "other"},
		{Keepalived, conf, "192.0.2.90/24\n", "active", "enabled", ""},
		{Pacemaker, Pacemaker.config(), header, "inactive", "enabled", "hrun"},
		{Pacemaker, Pacemaker.config(), "totem {}\n", "active", "enabled", ""},
		{Pacemaker, maintenance.CIB, `<primitive class="systemd" type="haproxy">`, "active", "enabled", "other"},
		{Pacemaker, maintenance.CIB, `<nvpair name="ip" value="192.0.2.9"/>`, "active", "enabled", "other"},
	} {
		got, err := node(t, c.active, c.boot, map[string]string{c.file: c.body})(c.manager.claim(vips(), "exit") + `printf %s "$claim"`)
		if err != nil {
			got = "error"
		}
		if got != c.want {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestSweepGoesByTheLinksOfAUnit(t *testing.T) {
	for boot, want := range map[string]string{"enabled": "enabled haproxy\n", "disabled": "", "enabled-runtime": ""} {
		if got, err := node(t, "inactive", boot, nil)(listing() + "enabled haproxy"); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", boot, got, err, want)
		}
	}
}

func TestSoleHeedsPeersThatAnswer(t *testing.T) {
	s, lost := Sole{Manager: Keepalived, Group: "lb"}, errors.New("no answer")
	answers := []recipes.Answer{{Host: "a", Printed: "\n"}, {Host: "b", Printed: "hrun\n"}, {Host: "c", Err: lost}}
	faults, err := s.judge("a", answers)
	if err != nil || !strings.HasSuffix(faults.Error(), "pacemaker already manages b") || !strings.Contains(faults.Hint(), "hapx/retire") {
		t.Errorf("got %q, %v", faults, err)
	}
	if _, err := s.judge("c", answers); !errors.Is(err, lost) {
		t.Errorf("a node that cannot tell about itself: %v", err)
	}
}

func TestSoleIgnoresNodesThatTheRunRetires(t *testing.T) {
	s := Sole{Manager: Keepalived, retiring: map[Manager][]string{Pacemaker: {"a", "b"}, Keepalived: {"c"}}}
	answers := []recipes.Answer{{Host: "a", Printed: "hrun\n"}, {Host: "b", Printed: "hrun\n", Excluded: true}, {Host: "c", Printed: "hrun\n"}}
	if faults, err := s.judge("a", answers); err != nil || !strings.HasSuffix(faults.Error(), "already manages b, c") {
		t.Errorf("got %q, %v", faults, err)
	}
}

// planned returns the fields that a role would change, and its errors.
func planned(t *testing.T, run func(sh.Script) (string, error), role recipes.RoleFunc) (fields string) {
	t.Helper()
	h, err := recipestest.Host("a", role)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range h.Work {
		if _, is := w.Task.(tasks.Questioner); is {
			continue // it reads this machine's addresses
		}
		printed, err := run(w.Task.Probe())
		if err != nil {
			t.Fatal(err)
		}
		change, err := w.Task.Plan(printed)
		for _, s := range change.Steps {
			fields += "|" + s.Field
		}
		if err != nil {
			fields += fmt.Sprint("|", err)
		}
	}
	return fields + "|"
}

func TestRetirementTakesOnlyItsOwn(t *testing.T) {
	const watchdog, owed = sbin + "proxy-watchdog", "/var/lib/hrun/owed/to-"
	hapx, vrrp := Pacemaker.config(), Keepalived.config()
	for name, c := range map[string]struct {
		files       map[string]string
		goes, stays []string
	}{
		"alone": {
			map[string]string{hapx: header + "  cluster_name: lb\n", watchdog: "", owed + "gate+of+lb+pause": "", owed + "gate+of+web": ""},
			[]string{"corosync", "haproxy", watchdog, owed + "gate+of+lb+pause", hapx}, []string{owed + "gate+of+web"},
		},
		"beside its rival": {
			map[string]string{hapx: header, vrrp: header, watchdog: ""},
			[]string{hapx}, []string{"haproxy", watchdog, vrrp},
		},
		"never set up": {map[string]string{hapx: "totem {}\n", watchdog: ""}, nil, []string{"corosync", "haproxy", watchdog, hapx}},
	} {
		got := planned(t, node(t, "active", "enabled", c.files), Retirement{Manager: Pacemaker}.retire)
		for _, field := range append(c.goes, c.stays...) {
			if strings.Contains(got, "|"+field+"|") != slices.Contains(c.goes, field) {
				t.Errorf("%s: %s is wrong in %s", name, field, got)
			}
		}
		if c.goes != nil && !strings.HasSuffix(got, hapx+"|") {
			t.Errorf("%s: the configuration does not go last: %s", name, got)
		}
	}
}

func TestRetirementLeavesNoFailedUnit(t *testing.T) {
	run := node(t, "failed", "disabled", map[string]string{Keepalived.config(): header})
	if got := planned(t, run, Retirement{Manager: Keepalived}.retire); !strings.Contains(got, "|vrrp-health.service|") {
		t.Errorf("got %s", got)
	}
}

func TestRetirementSparesOtherResources(t *testing.T) {
	const cib = `<primitive id="main" class="ocf" type="IPaddr2">
<primitive class="ocf" id="hrun-vip-1" type="IPaddr2">
<primitive id="proxy" class="systemd" type="haproxy"/>
<primitive id="fence" class="stonith" type="fence_ipmilan">
<primitive id="db" class="ocf" type="pgsql">
`
	r := Retirement{Manager: Pacemaker, Resource: "main"}
	for conf, want := range map[string]string{header: "which would stop too: db|", "totem {}\n": "was not written by hrun|"} {
		run := node(t, "active", "enabled", map[string]string{Pacemaker.config(): conf, maintenance.CIB: cib})
		if got := planned(t, run, r.check); !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
