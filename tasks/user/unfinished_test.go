package user

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// fragile is a host with the user deploy, whose tools run the script $ROOT/TOOL.once in place of their next call.
type fragile struct {
	*taskstest.Host
	t *testing.T
}

func newFragile(t *testing.T) fragile {
	testenv.NeedRoot(t)
	commands := shadow()
	for name, command := range commands {
		commands[name] = fmt.Sprintf(`tool() (%s)
if [ -e "$ROOT/%[2]s.once" ]; then cd "$ROOT"; mv %[2]s.once running; . ./running; else tool "$@"; fi`, command, name)
	}
	h := fragile{taskstest.NewHost(t, "dash", commands), t}
	having(deploy("*"))(t, h.Root)
	h.must(`mkdir -p home/deploy/sub outside && touch home/deploy/sub/file home/deploy/roots outside/file &&
ln -s "$ROOT/outside" home/deploy/link && chown -hR 1000:1000 home/deploy outside && chown 0:0 home/deploy/roots`)
	return h
}

func (h fragile) must(script sh.Script) string {
	h.t.Helper()
	r := h.Run(`cd "$ROOT" && ` + sh.Group(script))
	if r.Err() != nil {
		h.t.Fatal(r.Err())
	}
	return strings.Join(strings.Fields(r.Stdout), " ")
}

func (h fragile) want(script sh.Script, want string) {
	h.t.Helper()
	got := h.must(script)
	if got != want {
		h.t.Errorf("%s prints %q, want %q", script, got, want)
	}
}

func (h fragile) own(u User) User {
	u.Name, u.etc = or(u.Name, "deploy"), h.Root+"/etc"
	return u
}

func (h fragile) interrupt(u User, tool, instead string) {
	h.t.Helper()
	h.must(sh.Cmd("echo", instead) + " >" + sh.Word(tool+".once"))
	_, r := h.Apply(h.own(u))
	if r.Err() == nil {
		h.t.Fatal("the change has succeeded")
	}
}

func (h fragile) finish(u User) {
	h.t.Helper()
	c, r := h.Apply(h.own(u))
	if c.Empty() || r.Err() != nil {
		h.t.Fatalf("%d steps: %v", len(c.Steps), r.Err())
	}
	h.wantNothing(u)
	h.want(`[ ! -d state ] || find state -type f`, "")
}

func (h fragile) wantNothing(u User) {
	h.t.Helper()
	c, err := h.Plan(h.own(u))
	if err != nil || !c.Empty() {
		h.t.Errorf("%s%v", taskstest.Differences(c), err)
	}
}

// halfway stops usermod when it has changed the entry and one file.
const halfway = `tool "$@"; chown -h 1000:1000 home/deploy home/deploy/sub home/deploy/link; exit 143`

func TestInterruptedRenumbering(t *testing.T) {
	for name, c := range map[string]struct {
		first, next User
		owner       string
	}{
		"uid":         {User{UID: 1234}, User{UID: 1234}, "1234:1000"},
		"group":       {User{Group: "users"}, User{Group: "users"}, "1000:100"},
		"both":        {User{UID: 1234, Group: "users"}, User{UID: 1234, Group: "users"}, "1234:100"},
		"taken back":  {User{UID: 1234}, User{UID: 1000}, "1000:1000"},
		"another uid": {User{UID: 1234}, User{UID: 1235}, "1235:1000"},
		"new home":    {User{UID: 1234}, User{UID: 1234, Home: "/nowhere"}, "1234:1000"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newFragile(t)
			h.interrupt(c.first, "usermod", halfway)
			h.finish(c.next)
			h.want(`find home/deploy ! -name roots -printf '%U:%G\n' | sort -u`, c.owner)
			h.want(`stat -c %u:%g home/deploy/roots outside/file`, "0:0 1000:1000")
		})
	}
}

func TestRenumberingSparesTheNextOwner(t *testing.T) {
	h := newFragile(t)
	h.interrupt(User{UID: 1234}, "usermod", halfway)
	h.must(`echo next:x:1000:100::/:/bin/sh >>etc/passwd`)
	_, r := h.Apply(h.own(User{UID: 1234}))
	if !strings.Contains(r.Stderr, "may still have the old owner") || r.Status == 0 {
		t.Errorf("%+v", r)
	}
	h.want(`stat -c %u home/deploy/sub`, "1000")
}

func TestRefusalLeavesNoMarker(t *testing.T) {
	h := newFragile(t)
	h.interrupt(User{UID: 1234}, "usermod", "exit 8")
	h.interrupt(User{Absent: true, RemoveHome: true}, "userdel", "exit 8")
	h.want(`find state -type f`, "")
}

func TestInterruptedNewHome(t *testing.T) {
	h := newFragile(t)
	u := User{Name: "ours", Home: h.Root + "/home/ours", CreateHome: true}
	h.interrupt(u, "useradd", `tool "$@"; exit 143`)
	_, err := h.Plan(h.own(u))
	if err == nil || !strings.Contains(err.Error(), "may lack files of the skeleton") {
		t.Errorf("got %v", err)
	}
	h.must("rm -r home/ours")
	h.finish(u)
}

func TestInterruptedNewHomeBelowAnotherBase(t *testing.T) {
	h := newFragile(t)
	h.must(`mkdir -p etc/default base && echo "HOME=$ROOT/base" >etc/default/useradd`)
	u := User{Name: "ours", CreateHome: true}
	h.interrupt(u, "useradd", `tool "$@"; exit 143`)
	_, err := h.Plan(h.own(u))
	if err == nil || !strings.Contains(err.Error(), "/base/ours was interrupted") {
		t.Errorf("got %v", err)
	}
}

func TestExistingHomeIsNeverPartial(t *testing.T) {
	h := newFragile(t)
	h.must("mkdir home/ours")
	u := User{Name: "ours", Home: h.Root + "/home/ours", CreateHome: true}
	h.interrupt(u, "useradd", `tool "$@"; exit 143`)
	h.wantNothing(u)
}

// leaveHome is a userdel that cannot remove the home.
const leaveHome = `tool deploy; exit 12`

func TestRemainingHome(t *testing.T) {
	gone := User{Absent: true, RemoveHome: true}
	h := newFragile(t)
	h.interrupt(gone, "userdel", leaveHome)
	h.wantNothing(User{Absent: true})
	h.finish(gone)
	h.want("ls home outside", "home: outside: file")

	for reason, since := range map[string]sh.Script{
		"has another owner":     `chown 0 home/deploy`,
		"has been replaced":     `mv home/deploy home/old && cp -a home/old home/deploy`,
		"is a link":             `mv home/deploy home/old && ln -s old home/deploy`,
		"owner is now":          `echo next:x:1000:100::/:/bin/sh >>etc/passwd`,
		"contains the home":     `echo "next:x:1001:100::$ROOT/home/deploy/sub:/bin/sh" >>etc/passwd`,
		"has running processes": `mkdir -p proc/8 && ln -s / proc/8/root && printf 'Uid:\t1000\t1000\n' >proc/8/status`,
	} {
		h := newFragile(t)
		h.interrupt(gone, "userdel", leaveHome)
		h.must(since)
		_, err := h.Plan(h.own(gone))
		if err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("got %v, want %q", err, reason)
		}
	}
}

func TestHomeThatTheUserNeverOwnedIsNoRemainder(t *testing.T) {
	gone := User{Absent: true, RemoveHome: true}
	h := newFragile(t)
	h.must("chown 0 home/deploy")
	h.interrupt(gone, "userdel", leaveHome)
	h.wantNothing(gone)
}

func TestHomeOfAnotherUserIsNoRemainder(t *testing.T) {
	gone := User{Absent: true, RemoveHome: true}
	h := newFragile(t)
	h.interrupt(gone, "userdel", leaveHome)
	h.must(`echo "next:x:1000:100::$ROOT/home/deploy/:/bin/sh" >>etc/passwd`)
	h.wantNothing(gone)
}
