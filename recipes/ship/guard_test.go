package ship

import (
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"
)

func TestGuardNoticesAnotherRun(t *testing.T) {
	const old, other = "aaaaaaaaaaaa-1", "bbbbbbbbbbbb-1"
	s := app(asItIs)
	name := nameOn(t, "", s)
	g := tasksOf[guard](t, healthyOnes(old), s)[0]
	for _, c := range []struct {
		history []string
		secrets string
		passes  bool
	}{
		{[]string{old}, s.secrets().Reveal(), true},
		{[]string{name, old}, s.secrets().Reveal(), true},
		{[]string{name, old}, "KEY=other\n", false},
		{[]string{other, old}, s.secrets().Reveal(), false},
	} {
		dir := directory(t, fstest.MapFS{"healthy": {Data: []byte(historyText(c.history))}, "releases/" + name + secretsFile: {Data: []byte(c.secrets)}})
		probe := exec.CommandContext(t.Context(), "sh", "-c", strings.ReplaceAll(string(g.Probe()), "/opt/app", "."))
		probe.Dir = dir
		got, err := probe.Output()
		if err != nil {
			t.Fatal(err)
		}
		_, err = g.Plan(string(got))
		if (err == nil) != c.passes {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
