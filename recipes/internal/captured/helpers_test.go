package captured_test

import (
	"fmt"

	"github.com/hrun-dev/hrun/recipes"
)

// These helpers call After for a recipe. The analysis of a source file does not read the tests
// beside it, so it knows as little of them as of another package.

func withOutput(h *recipes.Host, then func(string)) {
	h.After(h.Task(script("read", "")), func(_ *recipes.Host, r recipes.Result) error {
		then(r.Stdout)
		return nil
	})
}

func readInto(h *recipes.Host, to *string) {
	h.After(h.Task(script("read", "")), func(_ *recipes.Host, r recipes.Result) error {
		*to = r.Stdout
		return nil
	})
}

func appendTo(h *recipes.Host, list *[]string) {
	h.After(h.Task(script("read", "")), func(_ *recipes.Host, r recipes.Result) error {
		*list = append(*list, r.Stdout)
		return nil
	})
}

func scanInto(h *recipes.Host, value any) {
	h.After(h.Task(script("read", "")), func(_ *recipes.Host, r recipes.Result) error {
		_, err := fmt.Sscan(r.Stdout, value)
		return err
	})
}

func readLater(h *recipes.Host) *string {
	var output string
	h.After(h.Task(script("read", "")), func(_ *recipes.Host, r recipes.Result) error {
		output = r.Stdout
		return nil
	})
	return &output
}

func storeIn(place *string) func(*recipes.Host, recipes.Result) error {
	return func(_ *recipes.Host, r recipes.Result) error {
		*place = r.Stdout
		return nil
	}
}

type reader struct {
	Last   string
	ByHost map[string]string
}

func (rd *reader) On(h *recipes.Host) error {
	h.After(h.Task(script("read", "")), func(h *recipes.Host, r recipes.Result) error {
		rd.Last = r.Stdout
		rd.ByHost[h.Name] = r.Stdout
		return nil
	})
	return nil
}
