package console

import (
	"errors"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
)

// faulty is a recipe that makes a mistake, given by name, on each host.
type faulty map[string]string

func (f faulty) Build(p *recipes.Play) error {
	p.Stage("files", p.Inventory.Hosts(), recipes.RoleFunc(func(h *recipes.Host) error {
		switch f[h.Name] {
		case "here":
			h.Do(file.Content{Path: "relative"})
		case "there":
			h.Do(file.Content{Path: "relative"})
		case "returned":
			return errors.New("no port")
		}
		return nil
	}))
	return nil
}

func TestIdenticalBuildErrorsAreFolded(t *testing.T) {
	mistakes := faulty{"a": "here", "b": "there", "c": "here", "d": "here", "e": "here", "f": "here", "g": "returned", "h": "returned", "i": ""}
	var hosts []inventory.Host
	for _, name := range strings.Fields("a b c d e f g h i") {
		hosts = append(hosts, inventory.Host{Name: name})
	}
	inv, err := inventory.New(hosts...)
	if err != nil {
		t.Fatal(err)
	}
	_, err = recipes.Build(inv, nil, mistakes)
	var stderr strings.Builder
	(&Console{Name: "hrun", Stderr: &stderr}).PrintErrors(err)
	got := stderr.String()
	for part, want := range map[string]int{
		"hrun: ": 3,
		"stage files: hosts a, c, d and 2 more: ": 1,
		"stage files: host b: ":                   1, // the same text from another line
		"stage files: hosts g, h: no port\n":      1,
		"errors_test.go:20\n":                     1,
		"errors_test.go:22\n":                     1,
	} {
		if n := strings.Count(got, part); n != want {
			t.Errorf("%q appears %d times, want %d:\n%s", part, n, want, got)
		}
	}
}
