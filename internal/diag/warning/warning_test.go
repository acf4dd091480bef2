package warning

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestEveryNameIsListedAndDocumented(t *testing.T) {
	for file, pattern := range map[string]string{"warning.go": `Name = "(.+)"`, "../../../docs/reference/warnings.md": "(?m)^\\| `(.+?)` \\|"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var found []Name
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
			found = append(found, Name(m[1]))
		}
		if !slices.Equal(found, Names()) {
			t.Errorf("%s has %q, want %q", file, found, Names())
		}
	}
}

func TestOnlyAKnownNameIsSplitOff(t *testing.T) {
	if text, name := Split(SplitBrain.Label("a [b]")); text != "a [b]" || name != SplitBrain {
		t.Errorf("got %q, %q", text, name)
	}
	if text, name := Split("a [b]"); text != "a [b]" || name != "" {
		t.Errorf("got %q, %q", text, name)
	}
}

func TestSeparateUndoesJoin(t *testing.T) {
	want := []string{ServiceInterruption.Label("a\nb"), FencingOff.Label("c"), "d [e]\nf"}
	if got := Separate(Join(want[0], "", want[1], want[2])); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
