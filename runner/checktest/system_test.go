//go:build lab

package checktest_test

import (
	"fmt"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
)

func TestLabSystem(t *testing.T) {
	containers := containerSite(t)
	f := family{site: func(*testing.T) site { return containers }, shared: true, tags: " -tags lab", seeds: soak.Cases(2, 150)}
	f.generate, f.language = systemPlaybook, playbooks()
	t.Run("modules", f.test)
	f.generate, f.language = systemRecipe, goRecipes()
	t.Run("tasks", f.test)
}

// machine makes the choices about a host's accounts, units and packages. Most concern one
// package, and the things that it brings along.
type machine struct {
	dice
	toy string

	unmodeled bool // units depend on each other, and accounts are renumbered
}

func newMachine(d dice) machine { return machine{d, pick(d, "toyweb", "toydb"), d.percent(50)} }

func (m machine) pkg() string { return pick(m.dice, m.toy, m.toy, m.toy, "toyweb", "toydb") }

func (m machine) user() string { return pick(m.dice, "alice", "alice", "bob", m.toy) }

func (m machine) group() string { return pick(m.dice, "crew", "crew", "alice", m.toy) }

func (m machine) unit() string { return pick(m.dice, "toyjob", m.toy) }

// uid returns a number for alice, or 0 to leave it alone.
func (m machine) uid() int64 {
	if !m.unmodeled {
		return 0
	}
	return pick[int64](m.dice, 2400, 2500)
}

func (m machine) shell() string { return pick(m.dice, "/bin/sh", "/bin/bash") }

func (m machine) unitFile() string {
	return "[Unit]\nDescription=" + pick(m.dice, "old", "new") + "\n" + unitText
}

func (m machine) directory(home string) string { return pick(m.dice, home+"/data", "/etc/"+m.toy) }

func (m machine) file(home string) string {
	return pick(m.dice, home+"/app.conf", home+"/app.conf", "/etc/"+m.toy+"/main.conf", "/etc/"+m.toy+"/main.conf", "/home/alice/notes")
}

// scenario returns one that has no work yet.
func (m machine) scenario() scenario {
	s := scenario{converged: m.percent(15), unmodeled: m.unmodeled}
	for _, command := range []string{
		"groupadd crew",
		"useradd -m -s /bin/sh alice",
		"usermod -aG crew alice",
		"dpkg -i /opt/toys/" + m.toy + ".deb",
		"echo port=1 >app.conf; chown alice: app.conf",
		fmt.Sprintf("printf %q >/etc/systemd/system/toyjob.service; systemctl daemon-reload", m.unitFile()),
		"systemctl " + pick(m.dice, "start", "enable", "enable --now") + " toyjob",
		`printf '#Ansible: toy1\n0 1 * * * true\n' | crontab -`,
	} {
		if m.percent(60) {
			s.start = append(s.start, command)
		}
	}
	if m.unmodeled { // toyjob stops with the package's unit, and starts it
		dropIn := "/etc/systemd/system/toyjob.service.d"
		s.start = append(s.start, "dpkg -i /opt/toys/"+m.toy+".deb",
			fmt.Sprintf("printf %q >/etc/systemd/system/toyjob.service", m.unitFile()),
			fmt.Sprintf(`mkdir %s; printf '[Unit]\nRequires=%s.service\n' >%[1]s/needs.conf`, dropIn, m.toy),
			"systemctl daemon-reload; systemctl start toyjob")
	}
	if s.converged {
		s.drift = []string{pick(m.dice, "true", "userdel alice", "systemctl stop "+m.unit(), "dpkg --purge "+m.toy)}
	}
	return s
}
