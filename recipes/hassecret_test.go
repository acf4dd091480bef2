package recipes_test

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// saying is an action of someone's own.
type saying struct{ Script sh.Script }

func (s saying) Do() sh.Script { return s.Script }
func (saying) Paid() sh.Script { return "" }

// written is a recipe with the word "(secret)" in all that it brings.
type written struct {
	More  func(*recipes.Host) // further work
	Token *sh.Secret
	own   *sh.Secret
}

func (w written) Build(p *recipes.Play) error {
	p.Stage("app", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		if printed, known := h.Fact("word", "echo '(secret)'"); !known || printed != "(secret)\n" {
			return errors.New("the fact is not known")
		}
		h.DoThen(file.Content{Path: "/doc", Body: "Logs have (secret) in place of a password.\n"}, h.Handler("tell", saying{"echo '(secret)'"}))
		h.Do(command.Command{Name: "log", Creates: "/x", Script: "echo '(secret)'"})
		h.Do(recipes.Deferred{Name: "late", From: []inventory.Host{h.Host}, Source: "cat /doc", Make: func([]recipes.Answer) (recipes.Resolved, error) {
			return recipes.Resolved{Task: file.Content{Path: "/late", Body: "(secret)"}}, nil
		}})
		if w.More != nil {
			w.More(h)
		}
		return nil
	}))
	return nil
}

// If nothing can have printed itself as "(secret)", the recipe has the word in its text.
func TestWordIsTextInPlayWithoutSecrets(t *testing.T) {
	const variables = `{"ansible_user": "me", "text": "plain", "key_file": "/key"}`
	build := func(variables string, recipe written) (*recipes.Play, error) {
		inv, err := inventory.New(inventory.Host{Name: "web1"})
		if err == nil {
			inv, err = inv.WithExtra(variables)
		}
		if err != nil {
			t.Fatal(err)
		}
		return recipes.BuildKnowing(recipes.Facts{"web1": {"word": "(secret)\n"}}, inv, nil, recipe)
	}
	play, err := build(variables, written{})
	if err != nil {
		t.Fatal(err)
	}
	if len(play.Warnings) > 0 {
		t.Errorf("warned %q", play.Warnings)
	}
	work := play.Stages[0].Hosts[0].Work
	if len(work) != 3 {
		t.Fatalf("the host has %d tasks", len(work))
	}
	if made, err := work[2].Task.(recipes.Deferred).Make(nil); err != nil || made.Task == nil {
		t.Errorf("the late task: %v, %v", made, err)
	}

	secret := sh.NewSecret("correct-horse")
	play, err = build(variables, written{More: func(h *recipes.Host) { // the play cannot know this one
		h.Do(file.Content{Path: "/conf", Body: "password=" + secret.String() + "\n"})
	}})
	if err != nil || len(play.Warnings) != 1 || !strings.HasPrefix(play.Warnings[0], "file /conf: Body has (secret), the placeholder that a secret prints") {
		t.Errorf("a secret of the recipe's own: %v, %v", play, err)
	}
	for name, c := range map[string]struct {
		variables string
		recipe    written
	}{
		"an empty parameter":        {variables, written{Token: &sh.Secret{}}},
		"a field of the recipe":     {variables, written{own: &secret}},
		"a password for logins":     {`{"ansible_password": "correct-horse"}`, written{}},
		"a variable that is masked": {`{"app": {"db_password": "correct-horse"}}`, written{}},
		"another task": {variables, written{More: func(h *recipes.Host) {
			h.Do(file.Secret{Path: "/key", Body: secret})
		}}},
		"the gate of a turn": {variables, written{More: func(h *recipes.Host) {
			h.RollingUpdate(&recipes.Rolling{Name: "web", Gate: []tasks.Task{file.Secret{Path: "/key", Body: secret}}})
		}}},
		"a variable that a role decodes": {variables, written{More: func(h *recipes.Host) {
			var text sh.Secret
			if err := h.Decode("text", &text); err != nil {
				t.Error(err)
			}
		}}},
		"what a host has said": {variables, written{More: func(h *recipes.Host) { h.Conceal(secret) }}},
	} {
		if _, err := build(c.variables, c.recipe); !errors.As(err, new(*recipes.UnrevealedError)) {
			t.Errorf("%s: error is %v", name, err)
		}
	}
}

// Tasks of several hosts are made at once, and their variables decoded.
func TestVariablesAreDecodedInLateTasks(t *testing.T) {
	inv, err := inventory.New(inventory.Host{Name: "web1"}, inventory.Host{Name: "web2"})
	if err == nil {
		inv, err = inv.WithExtra("text=plain")
	}
	if err != nil {
		t.Fatal(err)
	}
	play, err := recipes.BuildKnowing(recipes.Facts{"web1": {"word": "(secret)\n"}, "web2": {"word": "(secret)\n"}}, inv, nil, written{More: func(h *recipes.Host) {
		h.Do(recipes.Deferred{Name: "decoding", From: []inventory.Host{h.Host}, Source: "cat /doc", Make: func([]recipes.Answer) (recipes.Resolved, error) {
			var text sh.Secret
			err := h.Decode("text", &text)
			return recipes.Resolved{Task: file.Content{Path: "/late", Body: "(secret)"}}, err
		}})
	}})
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for _, h := range play.Stages[0].Hosts {
		all.Go(func() {
			if _, err := h.Work[3].Task.(recipes.Deferred).Make(nil); !errors.As(err, new(*recipes.UnrevealedError)) {
				t.Errorf("%s: the secret that was decoded is not known: %v", h.Name, err)
			}
		})
	}
	all.Wait()
}
