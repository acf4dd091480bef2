package handlerid_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/program/handlerid"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// What hosts have stored for idOf("restart shop", "a", "b").
const (
	storedNote   = "handler 1 20561d02 7dc2784f"
	storedCopy   = "restart [cc2dd247]"
	storedBeside = "beside 1 to-warm+up"
	storedValues = `beside-values 1 to-warm+up {"v": 1}`
)

func idOf(script sh.Script, causes ...string) handlerid.ID {
	return idOfAction(command.Action{Script: script}, causes...)
}

func idOfAction(action command.Action, causes ...string) handlerid.ID {
	m := program.Marker{Name: "restart", Action: action}
	stage := []*program.Step{{Title: "unrelated"}}
	for _, title := range causes {
		stage = append(stage, &program.Step{Title: title, Notify: []program.Marker{m}})
	}
	return handlerid.OfHandler(m, handlerid.Work{Stage: stage}, strings.NewReplacer("secret-one", "***", "secret-two", "***").Replace)
}

func TestMatch(t *testing.T) {
	shop, blog := idOf("restart shop", "a", "b"), idOf("restart blog", "a", "c")
	marker := program.Record{Name: "restart", Notes: []string{storedNote}}
	copied := program.Record{Name: storedCopy, Notes: []string{storedNote, storedBeside}}
	type records = []program.Record
	for rule, c := range map[string]struct {
		left    records
		restart handlerid.ID
		want    string // set aside, restored and taken
	}{
		"its own marker stays":             {records{marker}, shop, "[] [] []"},
		"also with a fixed script":         {records{marker}, idOf("fixed", "b", "a"), "[] [] []"},
		"also with other causes":           {records{marker}, idOf("restart shop", "c"), "[] [] []"},
		"one without a note goes by name":  {records{{Name: "restart"}}, blog, "[] [] []"},
		"that of a namesake is copied":     {records{marker}, blog, "[" + storedCopy + "] [] []"},
		"but only once":                    {records{marker, copied}, blog, "[] [] []"},
		"unless it has new values":         {records{{Name: "restart", Notes: []string{storedNote, "{}"}}, copied}, blog, "[" + storedCopy + "] [] []"},
		"the copy restores its neighbors":  {records{copied}, shop, "[] [restart warm up] [" + storedCopy + "]"},
		"a stage without it leaves a copy": {records{marker, copied}, handlerid.ID{}, "[] [] []"},
	} {
		changes := handlerid.Match(c.left, map[string]handlerid.ID{"restart": c.restart, "warm up": idOf("warm up")})
		got := fmt.Sprint(names(changes.SetAside), names(changes.Restored), names(changes.Taken))
		if got != c.want {
			t.Errorf("%s: got %s, want %s", rule, got, c.want)
		}
	}
}

func TestCopyStoresTheValuesOfOtherMarkers(t *testing.T) {
	isDeclared := func(string) bool { return true }
	left := []program.Record{{Name: "restart", Notes: []string{storedNote}}, {Name: "warm up", Notes: []string{`{"v": 1}`}}}
	stored := program.Record{Name: storedCopy, Notes: []string{storedNote, storedBeside, storedValues}}
	copies := idOf("restart blog").SetAside(left[0], left, isDeclared)
	if !reflect.DeepEqual(copies, []program.Record{stored}) {
		t.Errorf("the copies are %v", copies)
	}
	restored := idOf("restart shop").Restore(stored, isDeclared)
	if len(restored) != 2 || !reflect.DeepEqual(restored[1], left[1]) {
		t.Errorf("the restored markers are %v", restored)
	}
}

func names(records []program.Record) (all []string) {
	for _, r := range records {
		all = append(all, r.Name)
	}
	return all
}

func TestActionOwnsItsMarkerOfAnEarlierVersion(t *testing.T) {
	const stored = "handler 1 7535861e 6776b00a 1d7ca66e"
	calls := []handlerid.Call{{"module": "script", "cmd": "run.sh"}}
	y := handlerid.YAML{Calls: calls, Written: calls, Home: "site.yml", Setting: handlerid.Setting{Unknown: true}}
	if got := y.Summary(strings.Clone); got != stored {
		t.Errorf("the summary is %q", got)
	}
	y.Home = "other.yml"
	if !handlerid.OfYAML(y, strings.Clone).Owns(stored) {
		t.Error("another play does not complete it")
	}
}

func TestActionWithASecretIsTheSameAsNoOther(t *testing.T) {
	for _, action := range []command.Action{
		{Script: "migrate secret-one"},
		{Script: "migrate", SecretEnvironment: map[string]sh.Secret{"URL": sh.NewSecret("db")}},
	} {
		note := idOfAction(action, "a").Note()
		if idOfAction(action, "b").Owns(note) || !idOfAction(action, "a").Owns(note) {
			t.Errorf("%s: its causes do not decide", action.Script)
		}
	}
}

func TestNoteDoesNotDependOnSecrets(t *testing.T) {
	note := func(masked, short string) string {
		login := command.Action{Script: sh.Cmd("login", masked), SecretEnvironment: map[string]sh.Secret{"PIN": sh.NewSecret(short)}}
		return idOfAction(login, "file "+masked).Note()
	}
	one, two := note("secret-one", "it's"), note("secret-two", "e")
	if one != two {
		t.Errorf("the notes are %q and %q", one, two)
	}
}

func TestTypedActionOwnsTheMarkerOfItsModule(t *testing.T) {
	restart := handlerid.Call{"module": "systemd", "name": "shop", "state": "restarted", "daemon_reload": "no"}
	script := handlerid.Call{"module": "shell", "_raw_params": "make\n", "chdir": "/srv", "become_user": "shop"}
	for _, c := range []struct {
		call   handlerid.Call
		action tasks.Action
		want   bool
	}{
		{restart, systemd.Restart("shop"), true},
		{restart, program.ActionAs("root", service.Action{Name: "shop", State: service.Restarted, Systemd: true}), true},
		{restart, systemd.Reload("shop"), false},
		{restart, systemd.Restart("blog"), false},
		{script, command.Action{Script: "make", Directory: "/srv", User: "shop"}, true},
		{script, command.Action{Script: "make", Directory: "/srv"}, false},
	} {
		note := handlerid.OfYAML(handlerid.YAML{Calls: []handlerid.Call{c.call}}, strings.Clone).Note()
		id := handlerid.OfHandler(program.Marker{Action: c.action}, handlerid.Work{}, strings.Clone)
		if id.Owns(note) != c.want {
			t.Errorf("%#v owns %v: want %v", c.action, c.call, c.want)
		}
	}
}

// Hosts store this note, so its form may not change.
func TestNoteOfAFollower(t *testing.T) {
	const stored = "then 1 to-restart+app"
	if got := handlerid.Then(program.Marker{Name: "restart app"}); got != stored {
		t.Errorf("got %q, want %q", got, stored)
	}
	values := handlerid.Values(program.Record{Notes: []string{stored}})
	if !handlerid.IsThen(stored) || len(values) > 0 {
		t.Errorf("it counts as a playbook's values: %q", values)
	}
}
