package distributed

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner/internal/fault"
	"github.com/hrun-dev/hrun/tasks/file"
)

const regions = `
here ansible_connection=local
plain
east1 hrun_queue=east
east2 hrun_queue=east
west1 hrun_queue=west ansible_connection=local
`

type recipe func(p play)

func (r recipe) Build(p *recipes.Play) error {
	r(play{p})
	return nil
}

type play struct{ *recipes.Play }

func (p play) host(name string) inventory.Host {
	h, _ := p.Inventory.Host(name)
	return h
}

func (p play) on(pattern string, role func(*recipes.Host)) *recipes.Stage {
	hosts, err := p.Inventory.Match(pattern)
	p.AddError(err)
	return p.Stage("work", hosts, recipes.RoleFunc(func(h *recipes.Host) error {
		role(h)
		return nil
	}))
}

func build(t testing.TB, text string, r recipes.Recipe) *recipes.Play {
	t.Helper()
	path := filepath.Join(t.TempDir(), "inventory")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	inv, err := inventory.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	p, err := recipes.BuildKnowing(nil, inv, nil, r)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func note() file.Content { return file.Content{Path: "/note"} }

func writes(h *recipes.Host) { h.Do(note()) }

func delegates(from, to string) recipe {
	return func(p play) { p.on(from, func(h *recipes.Host) { h.Task(note()).On(p.host(to)) }) }
}

func queries(p play) {
	p.on("east1", func(h *recipes.Host) {
		h.Do(recipes.Deferred{Name: "join", From: []inventory.Host{p.host("west1")}, Source: "true", Make: func([]recipes.Answer) (recipes.Resolved, error) {
			return recipes.Resolved{Task: note()}, nil
		}})
	})
}

func delegatesIfChanged(p play) {
	p.on("east1", func(h *recipes.Host) {
		h.After(h.Task(note()), func(h *recipes.Host, r recipes.Result) error {
			if !r.Changed {
				panic("a guess may be a result that the recipe does not expect")
			}
			h.Task(file.Content{Path: "/late"}).On(p.host("west1"))
			return nil
		})
	})
}

func plays(t *testing.T, text string) recipes.Recipe {
	t.Helper()
	path := filepath.Join(t.TempDir(), "site.yml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return playbook.Playbook{Files: []string{path}}
}

func TestQueueOfAHost(t *testing.T) {
	t.Parallel()
	for variables, want := range map[string]string{
		"": "default", "ansible_connection=local": "", "hrun_queue=eu-1_a.B": "eu-1_a.B", "hrun_queue=7": "7",
		"ansible_connection=local hrun_queue=a": "a", `hrun_queue="{{ inventory_hostname }}"`: "web",
		"hrun_queue=a/b": "invalid", `hrun_queue=""`: "invalid", "hrun_queue=[1]": "invalid",
	} {
		got, err := Queue(build(t, "web "+variables, recipe(func(play) {})).Inventory.Hosts()[0])
		if err != nil && strings.Contains(err.Error(), "inventory:1") {
			got = "invalid"
		}
		if got != want {
			t.Errorf("%s: got %q, %v, want %q", variables, got, err, want)
		}
	}
}

func TestQueuesOfAPlay(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		recipe      recipes.Recipe
		limit, want string
	}{
		"stage":        {recipe(func(p play) { p.on("all", writes) }), "", "default east west"},
		"limit":        {recipe(func(p play) { p.on("all", writes) }), "east2 here", "east"},
		"control node": {recipe(func(p play) { p.on("here", writes) }), "", "default"},
		"created":      {recipe(func(p play) { p.on("here", writes).Creates = []inventory.Host{p.host("east1")} }), "", "east"},
		"delegate":     {delegates("east1", "plain"), "east1", "default east"},
		"source":       {recipe(queries), "east1", "east west"},
		"branch":       {recipe(delegatesIfChanged), "", "east west"},
		"fact of all":  {recipe(func(p play) { p.Fact(p.host("west1"), "a", "true") }), "east1", "east west"},
		"own fact":     {recipe(func(p play) { p.on("east1", func(h *recipes.Host) { h.Fact("a", "true") }) }), "", "default east west"},
		"fact outside": {recipe(func(p play) { p.on("all", func(h *recipes.Host) { h.Fact("a", "true") }) }), "east1", "east"},
		"one play":     {plays(t, "- hosts: east1\n"), "", "east"},
		"two plays":    {plays(t, "- hosts: east1\n- hosts: east2\n"), "", "east"},
		"two queues":   {plays(t, "- hosts: east1\n- hosts: west1\n"), "", "east west"},
		"template":     {plays(t, "- hosts: east1\n- hosts: \"{{ 'east2' }}\"\n"), "east1 east2 west1", "east west"},
		"group_by":     {plays(t, "- {hosts: east1, tasks: [group_by: {key: g}]}\n- hosts: g\n"), "east1 east2 west1", "east west"},
	} {
		got, err := Queues(build(t, regions, c.recipe), func(host string) bool { return c.limit == "" || strings.Contains(c.limit, host) })
		if err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, %v, want %s", name, got, err, c.want)
		}
	}
}

func TestWhatCannotBeDistributed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		recipe       recipe
		queues, want string
	}{
		"same queue":             {delegates("east1", "east2"), "east west", ""},
		"to the control node":    {delegates("west1", "here"), "east west", ""},
		"from it, first queue":   {delegates("here", "east1"), "east west", ""},
		"from it, another queue": {delegates("here", "west1"), "east west", "from task queue east to west1"},
		"another queue":          {delegates("east1", "west1"), "east west", "stage work: host east1: -> west1: file /note: it is delegated from task queue east to west1, which is in queue west"},
		"in a branch":            {delegatesIfChanged, "east west", "-> west1: file /late"},
		"source":                 {queries, "east west", ""},
		"source without worker":  {queries, "east", "host east1: join: west1 is in task queue west, but the run has started with only east"},
		"host without worker":    {func(p play) { p.on("all", writes) }, "east west", "stage work: host plain: plain is in task queue default"},
		"created elsewhere":      {func(p play) { p.on("east1", writes).Creates = []inventory.Host{p.host("west1")} }, "east west", ""},
	} {
		err := Check(build(t, regions, c.recipe), nil, strings.Fields(c.queues))
		if (err == nil) != (c.want == "") || err != nil && (!strings.Contains(err.Error(), c.want) || fault.Hint(err, fault.Command) == "") {
			t.Errorf("%s: got %v, want %q and a hint", name, err, c.want)
		}
	}
}

type sharing struct {
	program.Sharing
	digest string
	asked  []string
}

var errShares = errors.New("it shares too much")

func (*sharing) Manifest() ([]byte, error) { return nil, nil }
func (s *sharing) Digest() (string, error) { return s.digest, nil }

func (s *sharing) Distributable(queue func(inventory.Host) string, several bool) error {
	s.asked = append(s.asked, queue(inventory.Host{Connection: inventory.Connection{Kind: inventory.Local}}))
	if several {
		return errShares
	}
	return nil
}

func TestFlowsAreAskedOnce(t *testing.T) {
	t.Parallel()
	s := &sharing{}
	p := build(t, regions, recipe(func(p play) { p.on("east*", func(h *recipes.Host) { h.Do(program.Flow{Name: "role", Sharing: s}) }) }))
	if err := Check(p, nil, []string{"east"}); err != nil || !slices.Equal(s.asked, []string{"east"}) {
		t.Errorf("got %v after %q", err, s.asked)
	}
	if err := Check(p, nil, []string{"east", "west"}); !errors.Is(err, errShares) {
		t.Errorf("got %v", err)
	}
}
