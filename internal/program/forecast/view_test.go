package forecast

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
)

func TestReaderOfAPathWaitsForAChangeToIt(t *testing.T) {
	h := newHost(t)
	h.plan("write", write("/etc/app/app.conf", ""))
	h.plan("remove", remove("/etc/app/sub"), remove("/secret"))
	h.plan("chmod", chmod("/srv/data", 0o700))
	h.plan("chown", set("/etc/dangling", effect.Attributes{Owner: "bob"}))
	h.wantCauses(effect.Path, paths{
		"/etc/app/app.conf": "write", "/etc/current/app.conf": "write", "/etc/absolute": "write", "/etc/app/notes": "", "/etc/app": "",
		"/etc/app/sub": "remove", "/etc/app/sub/deep": "remove", "/secret/a": "remove",
		"/srv/data": "chmod", "/srv/data/one": "", "/etc/dangling": "chown",
	})
	equal(t, "the first of several", h.Cause(effect.Path.Of("/etc/group", "/srv/data", "/etc/absolute")), "chmod")
}

func TestFileThatStaysMissingIsOnlyAlteredOnTheWay(t *testing.T) {
	h := newHost(t)
	h.plan("change", mkdir("/srv/new"), remove("/etc/app"))
	for name, want := range (paths{"/srv/new/missing": "change", "/etc/app/missing": "change", "/etc/missing": ""}) {
		reads := effect.Path.Of(name)
		equal(t, "cause of "+name, h.Cause(reads), "")
		equal(t, "cause on the way to "+name, h.CauseOnTheWay(reads), want)
		altered, _ := h.Alters(reads[0])
		equal(t, name+" is altered", altered, want != "")
	}
}

func TestReaderOfATreeWaitsForTheChangeOfItsFirstPath(t *testing.T) {
	h := newHost(t)
	h.plan("deep", remove("/etc/app/sub/deep"))
	h.plan("earlier", chmod("/etc/app/notes", 0o640))
	h.Commit()
	h.plan("notes", chmod("/etc/app/notes", 0o600))
	h.plan("sibling", write("/srv/database", ""))
	h.declare("hidden", effect.Path.Of("/secret/a/b"))
	h.wantCauses(effect.Tree, paths{"/": "notes", "/etc/current": "notes", "/etc/app/sub": "deep", "/srv/data": "", "/secret/a": "hidden"})
}

func TestReaderOfATreeWaitsForAChangeThroughAHardLink(t *testing.T) {
	h := newHost(t)
	h.plan("single names", write("/srv/new", ""), chmod("/etc/group", 0o600), chmod("/srv/team", 0o700))
	h.wantCauses(effect.Tree, paths{"/secret": ""})
	h.plan("chmod", chmod("/srv/data/one", 0o600))
	h.wantCauses(effect.Tree, paths{"/srv/backup": "chmod", "/etc/app": "", "/secret": "chmod", "/etc/missing": ""})
	h.Commit()
	h.wantCauses(effect.Matching, paths{"/srv/backup/on?": "chmod"})
}

func TestReaderOfMatchingFilesIgnoresOnlyEditsOfOthers(t *testing.T) {
	reads := effect.Matching.Of("/etc/current/*.conf")
	for name, c := range map[string]struct {
		edit edit
		want string
	}{
		"editing a match":       {write("/etc/app/app.conf", ""), "change"},
		"editing another file":  {write("/etc/app/notes", ""), ""},
		"creating another file": {write("/etc/app/new", ""), "change"},
		"removing another file": {remove("/etc/app/notes"), "change"},
		"making it a link":      {symlink("/etc/app/notes", "/etc/group"), "change"},
		"a subdirectory":        {chmod("/etc/app/sub", 0o700), "change"},
		"the directory":         {chmod("/etc/app", 0o700), "change"},
	} {
		h := newHost(t)
		h.plan("elsewhere", write("/etc/a.conf", ""))
		h.plan("change", c.edit)
		equal(t, name, h.Cause(reads), c.want)
	}
	h := newHost(t)
	h.declare("script", effect.Path.Of("/etc/app/notes"))
	equal(t, "an unknown file", h.Cause(reads), "script")
}

func TestOtherResourcesAreComparedByKindAndName(t *testing.T) {
	h := newHost(t)
	h.declare("nginx", effect.Unit.Of("nginx", "php8.2"))
	h.declare("timer", effect.Unit.Of("backup.timer"))
	h.declare("one group", effect.Group.Of("staff"))
	h.declare("any group", effect.Group.Of(wild("app-*")))
	for range 2 {
		h.wantCauses(effect.Unit, paths{
			"nginx": "nginx", "nginx.service": "nginx", "nginx.socket": "", "php8.2.service": "nginx",
			"backup.timer": "timer", "backup": "", "backup.timer.service": "", "": "timer", "a*": "timer",
		})
		h.wantCauses(effect.User, paths{"nginx": "", "": ""})
		h.wantCauses(effect.Group, paths{"staff": "any group", "users": "any group"})
		h.Commit()
	}
}

func TestOnlyATaskThatReturnsAValueWaitsForEveryCommand(t *testing.T) {
	h := newHost(t)
	plain := effect.Effects{Reads: effect.Path.Of("/etc/app/notes")}
	value := effect.With(plain, effect.Value)
	h.declare("command", effect.Anything.All())
	equal(t, "plain", h.Awaited(plain), "")
	equal(t, "value", h.Awaited(value), "command")
	h.plan("write", write("/etc/app/notes", ""))
	equal(t, "plain, after a write", h.Awaited(plain), "write")
	equal(t, "value, after a write", h.Awaited(value), "write")
}

func TestStoredValueHoldsUntilAnUnknownChange(t *testing.T) {
	const crontab effect.Kind = "crontab"
	h := newHost(t)
	value := func() []any {
		value, planned, err := h.Value(crontab.Of("bob")[0])
		return []any{value, planned, showError(err)}
	}
	equal(t, "at first", value(), []any{"", false, ""})
	h.plan("cron", store(crontab, "bob", "@daily true"))
	equal(t, "stored", value(), []any{"@daily true", true, ""})
	h.wantCauses(crontab, paths{"bob": "cron"})
	h.Commit()
	h.declare("script", crontab.Of("bob"))
	equal(t, "after a script", value(), []any{"", false, "unknown after script"})
}

func TestCreatedAccountKeepsItsMadeUpNumber(t *testing.T) {
	h := newHost(t)
	h.plan("create", store(effect.User, "app", effect.Created), store(effect.User, "db", effect.Created))
	h.plan("alter", store(effect.User, "app", effect.Created), store(effect.User, "alice", "altered"))
	h.declare("script", effect.User.Of("app", "bob", "perhaps"))
	for name, want := range map[string]string{
		"app": "2000000001 true ", "db": "2000000002 true ", "alice": "0 false ", "bob": "0 false ", "nobody": "0 false ",
		"perhaps": "0 false unknown after script",
	} {
		id, planned, err := h.Account(effect.User, name)
		equal(t, name, fmt.Sprintf("%d %t %s", id, planned, showError(err)), want)
	}
}
