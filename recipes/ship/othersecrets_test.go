package ship

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/recipes"
)

func TestReleasesAreConcealedIfTheyHaveOtherSecrets(t *testing.T) {
	kept := healthyOnes("aaaaaaaaaaaa-1")
	for _, c := range []struct {
		what, printed string
		edit          func(*Service)
		want          int
	}{
		{"no secrets", kept, asItIs, 0},
		{"the same ones", kept + "same\nsecrets\n", asItIs, 0},
		{"rotated", kept + "secrets\n", asItIs, 1},
		{"removed", kept + "same\nsecrets\n", func(s *Service) { s.SecretEnvironment = nil }, 1},
		{"going back", kept + "secrets\n", func(s *Service) { s.Release = "aaaaaaaaaaaa" }, 1},
		{"an unfinished first release", "release aaaaaaaaaaaa-1\nsecrets\n", asItIs, 1},
	} {
		if got := tasksOf[recipes.Deferred](t, c.printed, app(c.edit)); len(got) != c.want {
			t.Errorf("%s: got %v", c.what, got)
		}
	}
}

func TestSecretsOfAllReleasesAreRead(t *testing.T) {
	want := []string{"first", "a\"b\\\nC=\"$d` é\\", "third"}
	dir := directory(t, fstest.MapFS{
		"releases/1/secrets": {Data: []byte(assignments(map[string]string{"A": want[0], "B": want[1], "EMPTY": ""}))},
		"releases/2/unit":    {},
		"releases/3/secrets": {Data: []byte(assignments(map[string]string{"A": want[2]}))},
	})
	task := tasksOf[recipes.Deferred](t, "release aaaaaaaaaaaa-1\nsecrets\n", app(asItIs))[0]
	source := exec.CommandContext(t.Context(), "sh", "-c", strings.ReplaceAll(string(task.Source), "/opt/app", "."))
	source.Dir = dir
	printed, err := source.Output()
	if err != nil {
		t.Fatal(err)
	}
	made, err := task.Make([]recipes.Answer{{Printed: string(printed)}})
	var got []string
	for _, secret := range made.Secrets {
		got = append(got, secret.Reveal())
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
