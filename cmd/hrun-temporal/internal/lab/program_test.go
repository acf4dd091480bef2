//go:build lab

package lab

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun-temporal/temporalcli"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The names under which the test binary is one of the two engines.
const (
	inProcess = "hrun"
	temporal  = "hrun-temporal"
)

func TestMain(m *testing.M) {
	all := []cli.Recipe{
		cli.Of("service", "configure and restart", service{}),
		cli.Of("rolling", "restart one host at a time", rolling{}),
		cli.Of("elect", "tell all hosts of a fact and a result", elect{}),
		cli.Of("slow", "take a step that tests hold up", slow{}),
		cli.Of("rival", "take one step", rival{}),
		cli.Of("login", "write secrets", login{}),
	}
	switch filepath.Base(os.Args[0]) {
	case inProcess:
		os.Exit(cli.Main(all...))
	case temporal:
		os.Exit(temporalcli.Main(all...))
	}
	m.Run()
}

// step runs testdata/step.sh.
func step(name string) sh.Script { return "sh /run/step " + sh.Word(name) }

func always(name string) command.Run { return command.Run{Name: name, Script: step(name)} }

func once(name string) command.Command {
	return command.Command{Name: name, Script: step(name), Creates: "/tmp/" + name + ".done"}
}

func role(f func(*recipes.Host)) recipes.RoleFunc {
	return func(h *recipes.Host) error { f(h); return nil }
}

// configure changes a file, and returns the restart that this needs.
func configure(h *recipes.Host) *recipes.Handler {
	restart := h.Handler("restart", command.Action{Script: step("restart")})
	h.Task(file.Content{Path: "/srv/conf", Body: "new"}).Notify(restart)
	return restart
}

type service struct{ Broken string } // the names of hosts that fail

func (s service) Build(p *recipes.Play) error {
	return p.On("all", role(func(h *recipes.Host) {
		if strings.Contains(s.Broken, h.Name) {
			h.Do(command.Run{Name: "broken", Script: "echo out of order >&2; exit 3"})
		}
		configure(h)
	}))
}

type rolling struct{}

func (rolling) Build(p *recipes.Play) error {
	return p.On("all", role(func(h *recipes.Host) {
		configure(h).Rolling = &recipes.Rolling{
			Name: "service", Rank: sh.Script(fmt.Sprint("echo ", slices.Index([]string{"s2", "n2", "n1", "s1"}, h.Name))),
			Before: []tasks.Task{once("drain")}, After: []tasks.Task{once("undrain")},
		}
	}))
}

type elect struct{}

func (elect) Build(p *recipes.Play) error {
	hosts := p.Inventory.Hosts()
	id, known := p.Fact(hosts[0], "id", "cat /run/id")
	if !known {
		return nil
	}
	var election recipes.Step
	p.Stage("elect", hosts[3:], role(func(h *recipes.Host) { election = h.Task(command.Run{Name: "elect", Script: "cat /run/id"}) }))
	if leader, known := p.Result(election); known {
		p.Stage("tell", hosts, role(func(h *recipes.Host) {
			h.Do(file.Content{Path: "/srv/members", Body: strings.TrimSpace(id) + " " + strings.TrimSpace(leader.Stdout)})
		}))
	}
	return nil
}

// slow has a step that always runs on n1 and s1, and has a probe on the other hosts.
type slow struct{}

func (slow) Build(p *recipes.Play) error {
	return p.On("all", role(func(h *recipes.Host) {
		configure(h)
		if strings.HasSuffix(h.Name, "1") {
			h.Do(always("slow"))
		} else {
			h.Do(once("slow"))
		}
		h.Do(always("last"))
	}))
}

type rival struct{}

func (rival) Build(p *recipes.Play) error {
	return p.On("all", role(func(h *recipes.Host) { h.Do(always("rival")) }))
}

type login struct{ Given sh.Secret }

func (l login) Build(p *recipes.Play) error {
	stored, err := p.Secrets.Secret("stored", 26)
	if err != nil {
		return err
	}
	hosts := p.Inventory.Hosts()
	var printing recipes.Step
	p.Stage("print", hosts[3:], role(func(h *recipes.Host) { printing = h.Task(command.Run{Name: "token", Script: "cat /run/token"}) }))
	if token, known := p.Result(printing); known {
		p.Stage("write", hosts, role(func(h *recipes.Host) {
			h.Do(file.Content{Path: "/srv/secrets", Body: stored.Reveal() + " " + l.Given.Reveal() + " " + token.Stdout})
		}))
	}
	return nil
}
