//go:build lab

package checktest_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/undo"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/systemd"
	"github.com/hrun-dev/hrun/tasks/user"
)

func TestLabUndo(t *testing.T) {
	at := containerSite(t)
	reset := at.reset
	at.reset = func() {
		reset()
		at.each("rm -rf /var/lib/hrun/record-1")
	}
	t.Run("restarts", func(t *testing.T) { testRestarts(t, at) })
	t.Run("unfinished", func(t *testing.T) { testUnfinishedUndo(t, at) })
	t.Run("accounts", func(t *testing.T) { testAccounts(t, at) })
	first, last := seedsUpTo(t, soak.Cases(2, 40))
	for seed := first; seed <= last; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			generate, l := systemPlaybook, playbooks()
			if seed%2 == 0 {
				generate, l = systemRecipe, goRecipes()
			}
			d := newDice(uint64(seed))
			s := generate(d, at.root)
			for s.unmodeled { // a unit that another one starts or stops is not recorded
				s = generate(d, at.root)
			}
			u := undoTrial{t: t, at: at, hosts: at.inventory.Hosts()}
			u.try(reversible(s, isAccountOrPackage), l)
		})
	}
}

func isAccountOrPackage(s step) bool {
	if s.task == nil {
		module, _, _ := strings.Cut(s.action, ":")
		return module == "user" || module == "group" || module == "apt" || module == "package"
	}
	switch s.task("a").(type) {
	case user.User, user.Group, packages.Set:
		return true
	}
	return false
}

// reader is a unit that copies its configuration when it starts, and fails on a bad one.
const reader = `[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/grep -qv bad /etc/toyjob.conf
ExecStart=/bin/cp /etc/toyjob.conf /run/toyjob.read
`

const breaksReader = `
- hosts: a
  gather_facts: false
  tasks:
    - {copy: {dest: /etc/toyjob.conf, content: "bad\n"}, notify: restart}
  handlers:
    - {name: restart, service: {name: toyjob, state: restarted}}
`

// testRestarts undoes a run whose restart has failed. The restart of the first undo fails too, and the second
// one has nothing else to do.
func testRestarts(t *testing.T, at site) {
	at.reset()
	at.begin([]string{
		"echo good >/etc/toyjob.conf; printf %s '" + reader + "' >/etc/systemd/system/toyjob.service",
		"systemctl daemon-reload; systemctl start toyjob",
	})
	u := undoTrial{t: t, at: at, hosts: at.inventory.Hosts()}
	if _, err := u.run("apply", playbook.Playbook{Files: []string{write(t, at.project, "site.yml", breaksReader)}}, (*runner.Job).Apply); err == nil {
		t.Fatal("the unit has accepted its configuration")
	}
	at.each("rm /run/toyjob.read; mkdir -p /run/toyjob.read/toyjob.conf")
	if err := u.undo("first", "apply"); err == nil {
		t.Error("the first undo has not failed at its restart")
	}
	at.each("rm -r /run/toyjob.read")
	if err := u.undo("second", "apply"); err != nil {
		t.Error(err)
	}
	if got := at.each("cat /run/toyjob.read 2>/dev/null; true"); got != "a: good\n" {
		t.Errorf("the unit has read %q\n%s", got, strings.Join(u.log, "\n"))
	}
}

// readerConfig is a recipe that gives the reader a configuration, in a rolling update.
type readerConfig string

func (c readerConfig) Build(p *recipes.Play) error {
	return p.On("a", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Rolling = &recipes.Rolling{Name: "toyjob"}
		h.DoThen(file.Content{Path: "/etc/toyjob.conf", Body: string(c)}, h.Handler("read again", systemd.Restart("toyjob")))
		return nil
	}))
}

// testUnfinishedUndo applies a recipe after an undo whose restart has failed. Its handler has another name than the undo's.
func testUnfinishedUndo(t *testing.T, at site) {
	at.reset()
	at.begin([]string{
		"echo good >/etc/toyjob.conf; printf %s '" + reader + "' >/etc/systemd/system/toyjob.service",
		"systemctl daemon-reload; systemctl start toyjob",
	})
	u := undoTrial{t: t, at: at, hosts: at.inventory.Hosts()}
	_, err := u.run("apply", readerConfig("new\n"), (*runner.Job).Apply)
	must(t, err)
	at.each("rm /run/toyjob.read; mkdir -p /run/toyjob.read/toyjob.conf")
	err = u.undo("failed", "apply")
	if err == nil || !strings.Contains(err.Error(), "journalctl -e -u toyjob.service") {
		t.Errorf("the undo has ended with %v", err)
	}
	at.each("rm -r /run/toyjob.read")
	_, err = u.run("next", readerConfig("newer\n"), (*runner.Job).Apply)
	must(t, err)
	if got := at.each("cat /run/toyjob.read 2>/dev/null; ls /var/lib/hrun/owed 2>/dev/null | grep ^to-; true"); got != "a: newer\n" {
		t.Errorf("the unit's file and the markers: %q\n%s", got, strings.Join(u.log, "\n"))
	}
}

const usesTwoAccounts = `
- hosts: a
  gather_facts: false
  tasks:
    - {copy: {dest: /srv/site/a/login, content: "new"}, vars: {ansible_become: false}}
    - {copy: {dest: /etc/toyjob.conf, content: "new"}}
`

// testAccounts undoes a run that the login user and root have each recorded a part of.
func testAccounts(t *testing.T, at site) {
	at.reset()
	at.begin([]string{"chmod 777 ."})
	root, _ := at.inventory.Host("a")
	login := root
	login.Connection.Become = inventory.Become{}
	u := undoTrial{t: t, at: at}
	before := u.state()
	_, err := u.run("both", playbook.Playbook{Files: []string{write(t, at.project, "site.yml", usesTwoAccounts)}}, (*runner.Job).Apply)
	must(t, err)
	both := undo.Recipe{Run: "both", Hosts: []inventory.Host{login}, AsRoot: []inventory.Host{root}}

	at.each("[ ! -e /etc/toyjob.conf ] || echo edited >/etc/toyjob.conf")
	edited := u.state()
	if _, err := u.run("refused", both, (*runner.Job).Apply); err == nil {
		t.Error("the undo has accepted an edit")
	}
	u.expect("the refused undo", edited)

	both.Force = true
	_, err = u.run("forced", both, (*runner.Job).Apply)
	must(t, err)
	u.expect("the undo", before)
}
