package recipes_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/packages"
)

type taggedSite struct{}

func (taggedSite) Build(p *recipes.Play) error {
	task := func(name string) recipes.Message { return recipes.Message{Name: name} }
	only := func(name string) recipes.RoleFunc {
		return func(h *recipes.Host) error { h.Do(task(name)); return nil }
	}
	web := recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(task("shared"))
		withTags(h, "config").DoThen(task("conf"), h.Handler("reload", command.Action{Script: ":"}))
		h.Flush()
		withTags(h, recipes.Never, "reset").Do(task("wipe"))
		return nil
	})
	hosts := p.Inventory.Hosts()
	p.Stage("first", hosts, only("guard")).Tags = []string{recipes.Always}
	p.Stage("main", hosts, recipes.Tagged(web, "web"), recipes.Tagged(only("shared"), "db"), only("plain"))
	last := p.Stage("last", hosts, only("drop"))
	last.Tags, last.Confirm = []string{"db"}, "drops the database"
	return nil
}

// selection returns the names of the tasks and handlers that a filter leaves.
func selection(t *testing.T, f recipes.Filter, r recipes.Recipe) (*recipes.Play, string) {
	t.Helper()
	play, err := f.Build(t.Context(), nil, recipestest.Inventory(t, "[web]\nweb1\n"), nil, r)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, s := range play.Stages {
		for _, h := range s.Hosts {
			for _, w := range h.Work {
				names = append(names, strings.Replace(w.Task.String(), "handler reload (flushed early)", "flush", 1))
			}
			for _, hd := range h.Handlers {
				names = append(names, hd.Name)
			}
		}
	}
	return play, strings.Join(names, " ")
}

func TestFilter(t *testing.T) {
	for _, c := range []struct{ tags, skip, stages, want string }{
		{"", "", "", "guard shared conf flush plain reload drop"},
		{"all", "", "", "guard shared conf flush plain reload drop"},
		{"config", "", "", "guard conf flush reload"},
		{"db", "", "", "guard shared drop"},
		{"web", "config never", "", "guard shared"},
		{"reset", "", "", "guard wipe"},
		{"", "web", "", "guard shared plain drop"},
		{"", "web db always", "", "plain"},
		{"untagged", "", "", "guard plain"},
		{"tagged", "", "", "guard shared conf flush reload drop"},
		{"", "all", "", "guard"},
		{"", "", "last", "guard drop"},
		{"db", "", "main", "guard shared"},
	} {
		f := recipes.Filter{Tags: strings.Fields(c.tags), SkipTags: strings.Fields(c.skip), Stages: strings.Fields(c.stages)}
		play, got := selection(t, f, taggedSite{})
		if err := play.CheckFilter(); got != c.want || err != nil {
			t.Errorf("%+v: %s, %v; want %s", f, got, err, c.want)
		}
		if asks := play.Stages[2].Confirm != ""; asks != strings.Contains(c.want, "drop") {
			t.Errorf("%+v: asks for confirmation: %v", f, asks)
		}
		if !slices.Equal(play.Tags(), strings.Fields("always config db never reset web")) {
			t.Errorf("%+v: tags %q", f, play.Tags())
		}
	}
}

func TestFilterWithUnknownNames(t *testing.T) {
	for want, f := range map[string]recipes.Filter{
		`unknown tag "confg" (did you mean "config"?)`:              {SkipTags: []string{"confg"}},
		`unknown stage "deploy"; the recipe has: first, main, last`: {Stages: []string{"deploy"}},
	} {
		play, _ := selection(t, f, taggedSite{})
		if e, ok := errors.AsType[*recipes.FilterError](play.CheckFilter()); !ok || e.Error() != want {
			t.Errorf("%v, want %s", e, want)
		}
	}
}

type oneRole func(*recipes.Host)

func (r oneRole) Build(p *recipes.Play) error {
	p.Stage("s", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error { r(h); return nil }))
	return nil
}

func TestOnlyTasksWithEqualTagsAreMerged(t *testing.T) {
	set := func(names ...string) packages.Set { return packages.Set{Names: names} }
	_, got := selection(t, recipes.Filter{Tags: []string{"web"}}, oneRole(func(h *recipes.Host) {
		withTags(h, "web").Do(set("curl"), set("nginx"))
		h.Do(set("vim"))
	}))
	if want := set("curl", "nginx").String(); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestFilterKeepsRollingUpdatesWhole(t *testing.T) {
	inv, update := recipestest.Inventory(t, "[web]\nweb1\nweb2\n"), &recipes.Rolling{Name: "update"}
	for _, wholeStage := range []bool{false, true} {
		for tag, want := range map[string]int{"web2": 2, "other": 0} {
			play, err := recipes.Filter{Tags: []string{tag}}.Build(t.Context(), nil, inv, nil, oneRole(func(h *recipes.Host) {
				restart := h.Handler("restart", command.Action{Script: ":"})
				if wholeStage {
					h.RollingUpdate(update)
				} else {
					restart.Rolling = update
				}
				withTags(h, h.Name).DoThen(recipes.Message{Name: "conf"}, restart)
			}))
			if err != nil {
				t.Fatal(err)
			}
			hosts := play.Stages[0].Hosts
			if len(hosts) != want || want > 0 && (len(hosts[0].Work) != 0 || len(hosts[0].Handlers) != 1) {
				t.Errorf("tag %s, whole stage %t: %d hosts; want %d, the first with only its handler", tag, wholeStage, len(hosts), want)
			}
		}
	}
}

func TestFilterKeepsHostsThatHadNoTasks(t *testing.T) {
	play, _ := selection(t, recipes.Filter{SkipTags: []string{"db"}}, oneRole(func(*recipes.Host) {}))
	if len(play.Stages[0].Hosts) != 1 {
		t.Error("the host was removed, so the stage no longer waits for it")
	}
}

func TestInvalidTagsAndActionsFailTheBuild(t *testing.T) {
	for want, role := range map[string]oneRole{
		"must be one word":    func(h *recipes.Host) { withTags(h, "a,b") },
		"is reserved":         func(h *recipes.Host) { withTags(h, "all") },
		"the script is empty": func(h *recipes.Host) { h.Handler("x", command.Action{}) },
	} {
		if _, err := recipes.Build(recipestest.Inventory(t, "[web]\nweb1\n"), nil, role); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
