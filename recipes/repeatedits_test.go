package recipes_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

const allowList = "/srv/app/allow"

var managedList = file.Content{Path: allowList, Body: "# managed\n"}

// listSteps are by letter. A is the file's state, as is a, which comes from another line.
var listSteps = map[rune]tasks.Task{
	'1': file.Line{Path: allowList, Line: "shop"},
	'2': file.Line{Path: allowList, Line: "blog"},
	'3': file.Block{Path: allowList, Name: "wiki", Body: "wiki\n"},
	'4': file.Replace{Path: allowList, Match: "old", With: "new"},
	'5': file.Settings{Path: allowList, Settings: []file.Setting{{Key: "a", Value: "b"}}},
	'm': file.Attributes{Path: allowList, Mode: 0o600},
	'e': recipes.Delegated{Host: inventory.Host{Name: "b"}, Task: file.Line{Path: allowList, Line: "shop"}},
	'B': file.Content{Path: allowList, Body: "other\n"},
	'o': file.Content{Path: "/srv/app/other"},
	'd': file.Directory{Path: "/srv/app"},
	'l': file.Link{Path: "/srv/app", Target: "next"},
	'x': file.Absent{Path: allowList},
	'X': file.Absent{Path: "/srv/app"},
	's': command.Run{Name: "work", Script: "work"},
	'n': command.Run{Name: "name it", Script: "work " + allowList},
}

func requireList(h *recipes.Host) { h.Do(managedList) }

func requireListElsewhere(h *recipes.Host) { h.Do(managedList) }

func lettersOf(s *recipes.Stage) string {
	letters := map[string]rune{}
	for letter, t := range listSteps {
		letters[t.String()] = letter
	}
	var got strings.Builder
	for _, w := range s.Hosts[0].Work {
		if c, ok := w.Task.(file.Content); ok && c.Body == managedList.Body {
			got.WriteRune('A')
		} else {
			got.WriteRune(letters[w.Task.String()])
		}
	}
	return got.String()
}

func buildLetters(t *testing.T, calls string) *recipes.Stage {
	return recipes.Must(build(t, func(h *recipes.Host) {
		for _, letter := range calls {
			switch letter {
			case 'A':
				requireList(h)
			case 'a':
				requireListElsewhere(h)
			default:
				h.Task(listSteps[letter])
			}
		}
	}))
}

func TestDroppedCallThatMayBeARestoreGetsAWarning(t *testing.T) {
	for calls, want := range map[string]int{"A1sa2": 1, "A1sam": 1, "A1sA2sA3": 1, "A1A2": 0, "A1oA2": 0, "A1sa": 0} {
		warnings := strings.Join(buildLetters(t, calls).Play().Warnings, "\n")
		if strings.Count(warnings, "is not applied again") != want {
			t.Errorf("%s: the warnings are %q", calls, warnings)
		}
	}
}

func TestDoKeepsTheEditsOfAFile(t *testing.T) {
	for calls, want := range map[string]string{
		"A1A2":       "A12",
		"A1a2":       "A12",
		"A3A4A5A1":   "A3451",
		"A1sA2s":     "A1s2s",
		"A1nA2n":     "A1n2n",
		"dA1odA2":    "dA1od2",
		"A1oa":       "A1o",
		"A1AoA2":     "A1o2",
		"AsA1A2":     "AsA12",
		"A1BA2A3":    "A1BA23",
		"AeA2":       "AeA2",
		"A1xA2":      "A1xA2",
		"A1XA2":      "A1XA2",
		"A1lA2":      "A1lA2",
		"A1na2":      "A1nA2",
		"As1a":       "As1A",
		"A1sa":       "A1sA",
		"A1sA":       "A1sA",
		"A1sA2sam":   "A1s2sm",
		"A1saB2":     "A1sAB2",
		"A1saA2sa":   "A1sA2sA",
		"A1sA2sA3sa": "A1sA2sA3sA",
	} {
		s := buildLetters(t, calls)
		if got := lettersOf(s); got != want {
			t.Errorf("%s gives %s, want %s", calls, got, want)
		}
	}
}

func TestLastTurnWithoutAnEditKeepsTheOthers(t *testing.T) {
	s := recipes.Must(build(t, func(h *recipes.Host) {
		for _, edits := range []string{"1", "2", ""} {
			h.Do(managedList)
			for _, letter := range edits {
				h.Do(listSteps[letter])
			}
			h.Task(listSteps['s'])
		}
	}))
	if got := lettersOf(s); got != "A1s2ss" {
		t.Errorf("got %s", got)
	}
}

func TestEditThatIsTaggedNeverLeavesARestore(t *testing.T) {
	s := recipes.Must(build(t, func(h *recipes.Host) {
		requireList(h)
		h.Task(listSteps['1'])
		h.Task(listSteps['s'])
		requireListElsewhere(h)
		h.Task(listSteps['2']).Tags(recipes.Never)
	}))
	if got := lettersOf(s); !strings.HasPrefix(got, "A1sA") {
		t.Errorf("got %s", got)
	}
}

func TestLoopRestoresAFileAfterEachEdit(t *testing.T) {
	s := recipes.Must(build(t, func(h *recipes.Host) {
		for _, letter := range "123" {
			h.Do(listSteps[letter])
			h.Task(listSteps['s'])
			h.Do(managedList)
		}
	}))
	if got := lettersOf(s); got != "1sA2sA3sA" {
		t.Errorf("got %s", got)
	}
}
