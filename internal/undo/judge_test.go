package undo

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/restore"
)

func file(digest string, mode uint32, uid int) hostrecord.State {
	return hostrecord.State{Type: hostrecord.File, Digest: digest, Mode: mode, UID: uid}
}

func TestVerdicts(t *testing.T) {
	const logged = 1000
	var (
		unknown   hostrecord.State
		absent    = hostrecord.State{Type: hostrecord.Absent}
		directory = hostrecord.State{Type: hostrecord.Directory, Mode: 0o755}
		old, left = file("old", 0o644, 0), file("new", 0o600, 4)
		other     = file("other", 0o600, 4)
	)
	at := func(s hostrecord.State, age int64) restore.Found {
		return restore.Found{State: s, Placed: true, Changed: logged + age}
	}
	for name, c := range map[string]struct {
		target
		want verdict
	}{
		"as it was left":                  {target{before: old, left: left, now: at(left, 99)}, restorable},
		"edited":                          {target{before: old, left: left, now: at(other, 0)}, refused},
		"removed":                         {target{before: old, left: left, now: at(absent, 0)}, refused},
		"created again":                   {target{before: old, left: absent, now: at(other, 0)}, refused},
		"created by the run, then edited": {target{before: absent, left: left, now: at(other, 0)}, refused},
		"a third mode":                    {target{before: old, left: left, now: at(file("new", 0o640, 4), 0)}, refused},
		"a third owner":                   {target{before: old, left: left, now: at(file("new", 0o600, 5), 0)}, refused},
		"half restored":                   {target{before: old, left: file("old", 0o600, 4), now: at(file("old", 0o600, 0), 99)}, restorable},
		"between two types":               {target{before: directory, left: left, now: at(absent, 99)}, restorable},
		"without its directory":           {target{before: old, left: absent, now: restore.Found{State: absent}}, refused},

		"killed, with the planned content": {target{before: old, left: unknown, planned: []string{"new"}, now: at(left, 99)}, restorable},
		"killed, with another content":     {target{before: old, left: unknown, planned: []string{"new"}, interrupted: true, now: at(other, 1)}, refused},
		"killed after the change":          {target{before: absent, left: unknown, now: at(other, 0)}, restorable},
		"killed, and edited later":         {target{before: absent, left: unknown, now: at(other, 1)}, refused},
		"killed during the change":         {target{before: absent, left: unknown, interrupted: true, now: at(other, grace)}, restorable},
		"killed, and created later":        {target{before: absent, left: unknown, interrupted: true, now: at(other, grace+1)}, refused},
		"added to a tree later":            {target{before: absent, left: unknown, unlisted: true, now: at(other, 1)}, kept},
	} {
		c.path = "/etc/app.conf"
		c.copy = "kept/1"
		w := work{record: &hostrecord.Record{}, log: &hostrecord.Log{}, paths: []*target{&c.target}}
		judge{work: w, logged: logged}.all()
		if c.verdict != c.want {
			t.Errorf("%s: the verdict is %d (%s), want %d", name, c.verdict, c.why, c.want)
		}
	}
}

func TestContentThatACommandHasWrittenIsNotShown(t *testing.T) {
	for digest, want := range map[string]bool{"planned": true, "with a password": false} {
		now := file(digest, 0o644, 0)
		path := target{before: file("old", 0o644, 0), left: now, now: restore.Found{State: now}, planned: []string{"first", "planned", ""}}
		if got := path.task().Show; got != want {
			t.Errorf("%s: shown: %v", digest, got)
		}
	}
}

func TestWhatIsDoneWithUnits(t *testing.T) {
	web := hostrecord.Unit{Manager: hostrecord.Systemd, Name: "web.service"}
	was := func(state string) hostrecord.Change {
		return hostrecord.Change{Units: []hostrecord.UnitChange{{Unit: web, Before: hostrecord.UnitState{Active: state}}}}
	}
	does := func(verb hostrecord.Verb) hostrecord.Change {
		return hostrecord.Change{Repeats: []hostrecord.Repeat{{Unit: hostrecord.Unit{Name: "web"}, Verb: verb}}}
	}
	for want, changes := range map[string][]hostrecord.Change{
		"stop":          {was(inactive), does(hostrecord.Restart)},
		"start":         {was(active)},
		"start restart": {was(active), was(inactive)},
		"reload":        {does(hostrecord.Reload)},
		"restart":       {does(hostrecord.Restart), does(hostrecord.Reload)},
	} {
		var got []string
		for _, u := range units(&hostrecord.Log{Changes: changes}, nil) {
			if u.shutDown() != nil {
				got = append(got, "stop")
			}
			if u.bringUp() != nil {
				got = append(got, "start")
			}
			if u.repeats() {
				got = append(got, string(u.repeat))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}
