package parts

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"
)

func sample(t *testing.T) []Part {
	t.Helper()
	all, err := Parse("# a comment\nfaults/two 12 a\n\tb\n\nfaults/three ~14 c\nfault 1 d\n")
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestList(t *testing.T) {
	var out strings.Builder
	const want = `PART          MINUTES  RUNS
faults/two         12  a b
faults/three      ~14  c
fault               1  d
all                27
`
	if err := List(&out, "soak", sample(t)); err != nil || !strings.HasPrefix(out.String(), want) || !strings.Contains(out.String(), "mage soak -run=faults/two,fault\n") {
		t.Errorf("got the error %v and\n%s", err, &out)
	}
}

func TestParseRefuses(t *testing.T) {
	for table, want := range map[string]string{"a 26 x": "split a longer part", "a soon x": "between 1 and 25", "a 1": "want a name", "a 1 x\na 1 y": "twice"} {
		if _, err := Parse(table); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", table, err, want)
		}
	}
}

func TestSelect(t *testing.T) {
	for list, want := range map[string]string{
		"all": "faults/two faults/three fault", "faults": "faults/two faults/three", "fault": "fault",
		"fault, */two,faults/two": "faults/two fault", "fault,faul": "", "": "",
	} {
		selected, err := Select(sample(t), list)
		var names []string
		for _, p := range selected {
			names = append(names, p.Name)
		}
		if got := strings.Join(names, " "); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q and the error %v, want %q", list, got, err, want)
		}
	}
}

func TestRunGoesOnAfterAFailureButNotAfterAnInterrupt(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var out strings.Builder
	err := Run(ctx, &out, sample(t), func(ctx context.Context, p Part) error {
		if deadline, ok := ctx.Deadline(); !ok || time.Until(deadline) > Limit {
			t.Errorf("%s has no limit", p.Name)
		}
		if p.Name == "faults/two" {
			return errors.New("broken")
		}
		interrupt()
		return nil
	})
	summary := regexp.MustCompile(`FAILED .* min  faults/two\npassed .* min  faults/three\nnot run +fault\n$`)
	if err == nil || !strings.Contains(err.Error(), "faults/two: broken") || !summary.MatchString(out.String()) {
		t.Errorf("got the error %v and\n%s", err, &out)
	}
}
