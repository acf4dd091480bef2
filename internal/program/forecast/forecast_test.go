package forecast

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

func twoNamesOfOneMachine(t *testing.T) (a, b *host) {
	m := &Machine{}
	return hostOf(t, m), hostOf(t, m)
}

func TestHostsOfAMachineSeeOnlyCommittedChanges(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*host)
		reads  []effect.Resource
	}{
		"a name":    {func(h *host) { h.plan("change", remove("/etc/group")) }, effect.Path.Of("/etc/group")},
		"a mode":    {func(h *host) { h.plan("change", chmod("/etc/group", 0o600)) }, effect.Path.Of("/etc/group")},
		"a value":   {func(h *host) { h.plan("change", store(effect.User, "bob", "altered")) }, effect.User.Of("bob")},
		"a command": {func(h *host) { h.declare("change", effect.Anything.All()) }, effect.Anything.All()},
		"a pattern": {func(h *host) {
			h.task("change").Record(Change{Effects: alters(effect.Path.Of("group")), Harmless: true})
		}, effect.Path.Of("group")},
	} {
		a, b := twoNamesOfOneMachine(t)
		sees := func(h *host) []any { return []any{h.Cause(c.reads), h.Empty()} }
		c.change(a)
		equal(t, name+" on its own host", sees(a), []any{"change", false})
		equal(t, name+" before the commit", sees(b), []any{"", true})
		a.Commit()
		b.Commit()
		equal(t, name+" after the commit", sees(b), []any{"change", false})
	}
}

func TestLaterChangeHidesACommittedOne(t *testing.T) {
	a, b := twoNamesOfOneMachine(t)
	a.plan("first", write("/etc/new", "first"), chmod("/etc/app", 0o700), store(effect.User, "app", effect.Created))
	a.Commit()
	b.plan("second", write("/etc/new", "second"), set("/etc/app", effect.Attributes{Mode: 0o711, Owner: "app"}))
	want := paths{"/etc/new": "file 640 alice:users second", "/etc/app": "dir 711 app:root"}
	b.wantFiles(want)
	b.Commit()
	a.wantFiles(want)
}

func TestRemovingADirectoryDropsTheCommittedFilesInIt(t *testing.T) {
	a, b := twoNamesOfOneMachine(t)
	a.plan("write", write("/etc/app/old", "text"), write("/etc/app/sub/old", "text"), write("/etc/apple", "text"))
	a.Commit()
	b.plan("recreate", remove("/etc/app"), mkdir("/etc/app"), mkdir("/etc/app/sub"))
	want := paths{"/etc/app/old": "absent", "/etc/app/sub/old": "absent", "/etc/app/sub": "dir 750 alice:users", "/etc/apple": "file 640 alice:users text"}
	b.wantFiles(want)
	b.Commit()
	a.wantFiles(want)
}

func TestHostsThatCreateOneDirectoryKeepEachOthersFiles(t *testing.T) {
	a, b := twoNamesOfOneMachine(t)
	a.plan("a", mkdir("/srv/new"), write("/srv/new/a", "a"))
	b.plan("b", mkdir("/srv/new"), write("/srv/new/b", "b"))
	a.Commit()
	b.Commit()
	a.wantFiles(paths{"/srv/new/a": "file 640 alice:users a", "/srv/new/b": "file 640 alice:users b"})
}
