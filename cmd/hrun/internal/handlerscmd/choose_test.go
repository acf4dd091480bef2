package handlerscmd

import (
	"strings"
	"testing"
)

func TestDropTakesANameWithoutItsKey(t *testing.T) {
	const name = "condition of web: command rebuild"
	const one, two = name + " [-5952804e-]", name + " [-0a1b2c3d-]"
	on := func(host, name string) pending { return pending{host: host, name: name, shown: name} }
	for title, c := range map[string]struct {
		found   []pending
		drop    []string
		want    []pending
		refused bool
	}{
		"one on each host":    {found: []pending{on("a", one), on("a", "restart"), on("b", two)}, drop: []string{name}, want: []pending{on("a", one), on("b", two)}},
		"the listed name":     {found: []pending{on("a", name), on("a", one), on("a", two)}, drop: []string{name}, want: []pending{on("a", name)}},
		"both names of one":   {found: []pending{on("a", one)}, drop: []string{name, one}, want: []pending{on("a", one)}},
		"the name with a key": {found: []pending{on("a", one), on("a", two)}, drop: []string{two}, want: []pending{on("a", two)}},
		"several on a host":   {found: []pending{on("a", one), on("b", one), on("b", two)}, drop: []string{name}, refused: true},
	} {
		got, err := choose(c.found, c.drop)
		if table(got) != table(c.want) || (err != nil) != c.refused {
			t.Errorf("%s: got\n%s%v", title, table(got), err)
		} else if c.refused && !strings.Contains(err.Error(), "b\n  "+one+"\n  "+two) {
			t.Errorf("%s: the error is %v", title, err)
		}
	}
	if got, err := choose([]pending{on("a", one)}, []string{two}); err == nil {
		t.Errorf("another key drops %v", got)
	}
}
