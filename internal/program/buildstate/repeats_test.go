package buildstate

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestRepetitionBuildsOnlyForWorkThatRepeats(t *testing.T) {
	for name, c := range map[string]struct {
		build Tally
		want  int
	}{
		"a word three times":     {files("peers = web,web,web\n"), 1},
		"addresses three times":  {files("10.0.0.1 10.0.0.2 10.0.0.1 10.0.0.2 10.0.0.1 10.0.0.2"), 1},
		"a sorted list":          {files("a a a b b b"), 1},
		"lines twice":            {files("# hosts\n10.0.0.1 a\n10.0.0.2 b\n10.0.0.1 a\n10.0.0.2 b"), 1},
		"sections twice":         {files(strings.Repeat("[peer]\nname = a\n\n", 2)), 1},
		"only on the later host": {files("a b a b a", "a b a b a b"), 1},
		"a script twice":         {scripts(2), 1},

		"a script once":       {scripts(1), 0},
		"the same on all":     {files("web", "web", "web"), 0},
		"an owner":            {files("chown root:root /srv"), 0},
		"an address":          {files("listen 0.0.0.0 255.255.255.0"), 0},
		"a schedule":          {files("* * * * * true"), 0},
		"closing braces":      {files("a {\nb {\n}\n}\n\n\n"), 0},
		"a harmless repeat":   {packages(3), 0},
		"data that is binary": {files("\xff a a a"), 0},
	} {
		builds := 0
		same := func() (Tally, error) {
			builds++
			return c.build, nil
		}
		found, err := Comparison{Second: c.build, Build: same}.Repetition()
		if found != nil || err != nil || builds != c.want {
			t.Errorf("%s: %v and %v after %d builds, want %d", name, found, err, builds, c.want)
		}
	}
}

func TestHasRunAgreesWithAFullSearch(t *testing.T) {
	search := func(items []string, times int) bool {
		for from := range items {
			for period := 1; from+period*times <= len(items); period++ {
				if slices.Equal(items[from:from+period*times], slices.Repeat(items[from:from+period], times)) {
					return true
				}
			}
		}
		return false
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 5000 {
		times := 2 + random.IntN(2)
		items := make([]string, random.IntN(16))
		for i := range items {
			items[i] = string(rune('a' + random.IntN(6-times)))
		}
		if got, want := hasRun(items, times), search(items, times); got != want {
			t.Fatalf("%q, %d times: got %t, want %t", items, times, got, want)
		}
	}
}
