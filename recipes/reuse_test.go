package recipes_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/packages"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/user"
)

func withEnvironment(name string, env map[string]string) command.Run {
	return command.Run{Name: name, Script: "true", Environment: env}
}

func TestOverwrittenFieldOfAnEarlierTaskIsRefused(t *testing.T) {
	settings := make([]file.Setting, 0, 1)
	for name, c := range map[string]struct {
		turn    func(h *recipes.Host, item string, env map[string]string, list []string)
		refused string // the field
	}{
		"a reused map": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env["SITE"] = item
			h.Do(withEnvironment(item, env))
		}, "Environment"},
		"a longer word": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env["SITE"] += "0"
			h.Do(withEnvironment(item, env))
		}, "Environment"},
		"one name": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env["SITE"] = item
			h.Do(withEnvironment("migrate", env))
		}, "Environment"},
		"a cleared map": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			clear(env)
			env[item] = "yes"
			h.Task(withEnvironment(item, env))
		}, "Environment"},
		"delegated": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env["SITE"] = item
			h.Do(recipes.Delegated{Host: h.Host, Task: withEnvironment(item, env)})
		}, "Environment"},
		"append with room to spare": {func(h *recipes.Host, item string, _ map[string]string, list []string) {
			h.Task(packages.Set{Names: append(list, item)})
		}, "Names"},
		"append to a list of structs": {func(h *recipes.Host, item string, _ map[string]string, _ []string) {
			h.Task(file.Settings{Path: "/etc/" + item, Settings: append(settings, file.Setting{Key: "site", Value: item})})
		}, "Settings"},
		"a pointer to one variable": {func(h *recipes.Host, item string, _ map[string]string, list []string) {
			list[0] = "/bin/" + item
			h.Task(user.Account{Name: item, Shell: &list[0]})
		}, "Shell"},
		"a handler": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env["SITE"] = item
			h.Handler(item, recipes.As("www", command.Action{Script: "true", Environment: env}))
		}, "Environment"},
		"a copy": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env["SITE"] = item
			h.Do(withEnvironment(item, maps.Clone(env)))
		}, ""},
		"more keys": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env[item] = "yes"
			h.Do(withEnvironment(item, env))
		}, ""},
		"a growing value": {func(h *recipes.Host, item string, env map[string]string, _ []string) {
			env["SITES"] += " " + item
			env["PATH"] = "/srv/" + item + ":" + env["PATH"]
			h.Do(withEnvironment(item, env))
		}, ""},
		"another order": {func(h *recipes.Host, _ string, _ map[string]string, list []string) {
			slices.Reverse(list)
			h.Task(packages.Set{Names: list})
		}, ""},
		"parts of a list": {func(h *recipes.Host, _ string, _ map[string]string, list []string) {
			h.Task(packages.Set{Names: list[:1:1]})
			h.Task(packages.Set{Names: list})
		}, ""},
	} {
		_, err := build(t, func(h *recipes.Host) {
			env := map[string]string{}
			list := append(make([]string, 0, 4), "curl", "git")
			for _, item := range []string{"blog", "shop"} {
				c.turn(h, item, env, list)
			}
		})
		want := "shares its " + c.refused + " with the one from recipes/reuse_test.go:"
		if (err != nil) != (c.refused != "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// ownName changes a parameter for each host.
type ownName struct {
	Env    map[string]string
	Secret map[string]sh.Secret
}

func (r ownName) Build(p *recipes.Play) error {
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		r.Env["HOST"] = h.Name
		r.Secret["TOKEN"] = sh.NewSecret("token of " + h.Name)
		h.Do(command.Run{Name: "join", Script: "true", Environment: r.Env, SecretEnvironment: r.Secret})
		return nil
	}))
}

func TestMapThatHostsOverwriteIsRefused(t *testing.T) {
	for _, zone := range []string{"east", "west"} { // the same parameters, and others
		inv := recipestest.Inventory(t, "all: {hosts: {a: {join: {env: {ZONE: east}}}, b: {join: {env: {ZONE: "+zone+"}}}}}")
		_, err := recipes.Build(inv, nil, recipes.Bind("join", ownName{Secret: map[string]sh.Secret{}}))
		for _, field := range []string{"Environment", "SecretEnvironment"} {
			if !strings.Contains(fmt.Sprint(err), "command join shares its "+field) {
				t.Errorf("%s, %s: %v", zone, field, err)
			}
		}
	}
}

func TestValueThatAnotherLineReplacesWarns(t *testing.T) {
	s := recipes.Must(build(t, func(h *recipes.Host) {
		env := map[string]string{"LEVEL": "info"}
		h.Do(withEnvironment("first", env))
		env["LEVEL"] = "debug"
		h.Do(withEnvironment("second", env))
	}))
	warnings := strings.Join(s.Play().Warnings, "")
	if !strings.Contains(warnings, "command second shares its Environment") {
		t.Errorf("warnings: %q", warnings)
	}
}

// buildOnTwo builds a role for the hosts a and b, of which only a has variables.
func buildOnTwo(t *testing.T, role recipes.Role) (*recipes.Play, error) {
	inv := recipestest.Inventory(t, "all: {hosts: {a: {port: 9090, web: {port: 9090, tls: false}}, b: {web: {name: shop}}}, vars: {id: '{{ 1000000 | random }}'}}")
	return recipes.Build(inv, nil, recipeFunc(func(p *recipes.Play) error { return p.On("all", role) }))
}

func TestPointerThatHostsOverwriteIsRefused(t *testing.T) {
	task := &command.Run{Name: "join"}
	rolling := &recipes.Rolling{Name: "web"}
	gates := make([]tasks.Task, 0, 1)
	drain := func(h *recipes.Host) tasks.Task {
		return command.Run{Name: "drain", Script: "drain " + sh.Word(h.Name)}
	}
	for want, role := range map[string]func(*recipes.Host){
		"command join is the same pointer": func(h *recipes.Host) {
			task.Script = "join " + sh.Word(h.Name)
			h.Do(task)
		},
		`the rolling update "web" is the same pointer`: func(h *recipes.Host) {
			h.Handler("restart", command.Action{Script: "true"}).Rolling = rolling
			rolling.Before = []tasks.Task{drain(h)}
		},
		`the rolling update "web" shares its Gate`: func(h *recipes.Host) {
			h.RollingUpdate(&recipes.Rolling{Name: "web", Gate: append(gates, drain(h))})
		},
		"<nil>": func(h *recipes.Host) {
			h.RollingUpdate(rolling)
			h.Do(task)
			task.Script += "; join " + sh.Word(h.Name)
			rolling.Gate = append(rolling.Gate, command.Run{Name: h.Name, Script: "true"})
		},
	} {
		task.Script = "true"
		*rolling = recipes.Rolling{Name: "web"}
		_, err := buildOnTwo(t, recipes.RoleFunc(func(h *recipes.Host) error {
			role(h)
			return nil
		}))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestMapThatAFunctionOfAfterOverwritesFailsTheHost(t *testing.T) {
	p := recipes.Must(buildOnTwo(t, recipes.RoleFunc(func(h *recipes.Host) error {
		h.After(recipes.Step{}, func(h *recipes.Host, _ recipes.Result) error {
			env := map[string]string{}
			for _, site := range []string{"blog", "shop"} {
				env["SITE"] = site
				h.Do(withEnvironment(site, env))
			}
			return nil
		})
		return nil
	})))
	if run := recipestest.Simulate(t, p).Apply(); !strings.Contains(run, "command shop shares its Environment") {
		t.Error(run)
	}
}

// All hosts are meant to get the last value.
func TestValueThatHostsCollectIsNotRefused(t *testing.T) {
	var peers []string
	env := map[string]string{}
	settings := []file.Setting{{Key: "peers", Value: "self"}}
	rolling := &recipes.Rolling{Name: "web"}
	config := &file.Content{Path: "/etc/peers"}
	for name, c := range map[string]struct {
		role  func(*recipes.Host)
		warns bool
	}{
		"a setting": {role: func(h *recipes.Host) {
			settings[0].Value += " " + h.Name
			h.Do(file.Settings{Path: "/etc/peers", Settings: settings})
		}},
		"a gate": {role: func(h *recipes.Host) {
			rolling.Gate = []tasks.Task{command.Run{Name: "ping", Script: sh.Script("ping " + strings.Join(peers, " "))}}
			h.RollingUpdate(rolling)
		}},
		"a text that is rendered again": {role: func(h *recipes.Host) {
			config.Body = fmt.Sprintf("peers = %q\n", peers)
			h.Do(config)
		}},
		"a list beside its length": {warns: true, role: func(h *recipes.Host) {
			env["PEERS"] = strings.Join(peers, ",")
			env["SIZE"] = fmt.Sprint(len(peers))
			h.Do(withEnvironment("join", env))
		}},
		"a text with a count": {warns: true, role: func(h *recipes.Host) {
			config.Body = fmt.Sprintf("peers = %q\nsize = %d\n", peers, len(peers))
			h.Do(config)
		}},
	} {
		peers = nil
		p, err := buildOnTwo(t, recipes.RoleFunc(func(h *recipes.Host) error {
			peers = append(peers, h.Name)
			c.role(h)
			return nil
		}))
		if err != nil {
			t.Errorf("%s: %v", name, err)
		} else if (len(p.Warnings) > 0) != c.warns {
			t.Errorf("%s: warnings: %q", name, p.Warnings)
		}
	}
}

func TestMapThatIsOverwrittenAfterTheRolesIsRefused(t *testing.T) {
	_, err := recipes.Build(recipestest.Inventory(t, "a\nb\n"), nil, recipeFunc(func(p *recipes.Play) error {
		env := map[string]string{}
		for _, h := range p.Stage("join", p.Inventory.Hosts()).Hosts {
			env["HOST"] = h.Name
			h.Do(withEnvironment("join", env))
		}
		return nil
	}))
	if !strings.Contains(fmt.Sprint(err), "command join shares its Environment") {
		t.Error(err)
	}
}
