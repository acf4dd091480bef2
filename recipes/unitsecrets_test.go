package recipes_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// oneSecret is a store that has the same value under every name.
type oneSecret string

func (s oneSecret) Secret(string, int) (sh.Secret, error) { return sh.NewSecret(string(s)), nil }

func timerWith(argument string) systemd.Timer {
	return systemd.Timer{Name: "backup", Command: "/bin/backup " + argument, OnCalendar: []string{"daily"}}
}

func wantSecretInUnit(t *testing.T, want string, role func(*recipes.Play, *recipes.Host)) {
	t.Helper()
	inv := recipes.Must(inventory.New(inventory.Host{Name: "a"}, inventory.Host{Name: "b"}))
	play := recipes.Must(recipes.Build(inv, oneSecret("from-the-store"), recipeFunc(func(p *recipes.Play) error {
		p.Stage("s", inv.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
			role(p, h)
			return nil
		}))
		return nil
	})))
	got := strings.Join(play.Warnings, "\n")
	if !strings.Contains(got, want) || len(play.Warnings) != min(len(want), 1) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWarnsOfEachSourceOfASecretInAUnit(t *testing.T) {
	own := sh.NewSecret("the-recipe's-own")
	for name, source := range map[string]func(*recipes.Play, *recipes.Host) sh.Secret{
		"password": func(p *recipes.Play, _ *recipes.Host) sh.Secret { return p.Password("db") },
		"store":    func(p *recipes.Play, _ *recipes.Host) sh.Secret { return recipes.Must(p.Secrets.Secret("db", 16)) },
		"concealed": func(_ *recipes.Play, h *recipes.Host) sh.Secret {
			h.Conceal(own)
			return own
		},
		"another task": func(_ *recipes.Play, h *recipes.Host) sh.Secret {
			h.Do(file.Secret{Path: "/key", Body: own})
			return own
		},
	} {
		t.Run(name, func(t *testing.T) {
			wantSecretInUnit(t, "timer backup has a secret in its Command", func(p *recipes.Play, h *recipes.Host) {
				h.Do(timerWith(source(p, h).Reveal()))
			})
		})
	}
}

func TestWarnsOfEachPlaceOfASecretInAUnit(t *testing.T) {
	const value = "50%-of-$5"
	type embedding struct{ systemd.Timer }
	body := "[Service]\nEnvironment=KEY=" + value + "\n"
	for _, c := range []struct {
		task tasks.Task
		want string
	}{
		{timerWith("50%%-of-$$5"), "its Command"},
		{timerWith("https://db/?key=" + url.QueryEscape(value)), "its Command"},
		{embedding{timerWith(value)}, "its Command"},
		{systemd.UnitFile{Name: "a.service", Body: body}, "unit file a.service has a secret in its Body"},
		{systemd.DropIn{Unit: "a.service", Name: "key", Body: body}, "drop-in key of a.service has a secret in its Body"},
		{timerWith("--user admin"), ""},
		{file.Content{Path: "/etc/a.env", Body: body, Mode: 0o600}, ""},
	} {
		wantSecretInUnit(t, c.want, func(_ *recipes.Play, h *recipes.Host) {
			h.Do(c.task)
			h.Conceal(sh.NewSecret(value+"\n"), sh.NewSecret("admin"))
		})
	}
}

func TestWarnsOfASecretInAUnitFromAfter(t *testing.T) {
	s := recipes.Must(build(t, func(h *recipes.Host) {
		h.After(h.Task(note{Name: "token"}), func(h *recipes.Host, r recipes.Result) error {
			h.Conceal(sh.NewSecret(r.Stdout))
			h.Do(timerWith(r.Stdout))
			return nil
		})
	}))
	after := program.Unwrap(s.Handle())[0].Parts["a"].Work[1]
	got := recipes.Must(after.Branch.Expand(program.Result{Stdout: "from-the-host"})).Warnings
	if len(got) != 1 || !strings.HasSuffix(got[0], "[secret-in-unit]") {
		t.Errorf("got %q", got)
	}
}

func TestSearchForSharedSecretsIsLinearInTheHosts(t *testing.T) {
	allocations := func(count int) float64 {
		var hosts []inventory.Host
		for i := range count {
			hosts = append(hosts, inventory.Host{Name: fmt.Sprint("h", i)})
		}
		inv := recipes.Must(inventory.New(hosts...))
		site := recipeFunc(func(p *recipes.Play) error {
			p.Stage("s", inv.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
				h.Conceal(sh.NewSecret("a/shared+token"))
				h.Do(timerWith("now"))
				return nil
			}))
			return nil
		})
		return testing.AllocsPerRun(1, func() { recipes.Must(recipes.Build(inv, nil, site)) })
	}
	few, many := allocations(50), allocations(500)
	if many > 15*few {
		t.Errorf("%v allocations for 50 hosts, but %v for 500", few, many)
	}
}
