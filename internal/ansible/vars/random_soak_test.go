//go:build soak

package vars_test

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
	"github.com/hrun-dev/hrun/internal/ansible/vars"
	"github.com/hrun-dev/hrun/internal/dev/soak"
)

// grammar has the forms of each type of expression.
type grammar struct {
	simple, all map[string][]string
	random      *rand.Rand
}

var placeholder = regexp.MustCompile(`<[a-z]+>`)

func newGrammar(source string, random *rand.Rand) grammar {
	g := grammar{map[string][]string{}, map[string][]string{}, random}
	kind := ""
	for line := range strings.Lines(source) {
		line = strings.TrimSpace(line)
		switch {
		case line == "" || line[0] == '#':
		case strings.HasSuffix(line, ">:"):
			kind = strings.TrimSuffix(line, ":")
		default:
			g.all[kind] = append(g.all[kind], strings.Split(line, " ;; ")...)
			if g.simple[kind] == nil {
				g.simple[kind] = g.all[kind]
			}
		}
	}
	return g
}

func (g grammar) expression(kind string, depth int) string {
	forms := g.all[kind]
	if depth <= 0 {
		forms = g.simple[kind]
	}
	return placeholder.ReplaceAllStringFunc(forms[g.random.IntN(len(forms))], func(inner string) string {
		if inner != "<small>" && g.random.IntN(25) == 0 { // a large count would only show the limits
			return "(" + g.expression("<any>", depth-1) + ")"
		}
		return g.expression(inner, depth-1)
	})
}

// answer is what Ansible makes of a template.
type answer struct{ Text, Error string }

func askAnsible(t *testing.T, templates []string) (answers []answer) {
	dir, err := playbooktest.InstallCurrent()
	if err != nil {
		t.Fatal(err)
	}
	w := start(t, setup{})
	encoded, err := json.Marshal(templates)
	if err != nil {
		t.Fatal(err)
	}
	w.write("templates.json", string(encoded))
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "bin/ansible-playbook"), "testdata/random/site.yml", "-e", "work="+w.dir)
	cmd.Env = append(os.Environ(), "ANSIBLE_HOME="+w.dir, "LC_ALL=C.UTF-8")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if err := json.Unmarshal([]byte(readFile(t, filepath.Join(w.dir, "answers.json"))), &answers); err != nil || len(answers) != len(templates) {
		t.Fatalf("%d answers to %d templates: %v", len(answers), len(templates), err)
	}
	return answers
}

func readFile(t *testing.T, path string) string {
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// A random expression has the value that it has in Ansible, fails in both, or is tolerated with a
// warning. A few may fail in hrun alone: Ansible overlooks a wrong type whose value is not used.
func TestSoakRandomExpressions(t *testing.T) {
	g := newGrammar(readFile(t, "testdata/random/grammar.txt"), soak.Random(t))
	kinds := strings.Fields("<int> <float> <text> <text> <text> <bool> <bool> <ints> <texts> <list> <mapping>")
	templates := make([]string, 6000)
	for i := range templates {
		templates[i] = "={{ [" + g.expression(kinds[i%len(kinds)], 1+i%3) + "] }}"
	}
	w, variables := start(t, setup{}), readFile(t, "testdata/random/variables.yml")
	var failed, refused int
	for i, want := range askAnsible(t, templates) {
		n, warned := text(templates[i]), len(w.warnings)
		n.Place.Line = i + 1 // a warning is given once for each place
		got, err := w.play(vars.State{}, variables).Text(n)
		switch {
		case err != nil && want.Error != "":
			failed++
		case err != nil:
			refused++
			t.Logf("%s\n   hrun: %v\nAnsible: %.200q", templates[i], err, want.Text)
		case want.Error != "" && len(w.warnings) > warned:
		case want.Error != "" || got != want.Text:
			t.Errorf("%s\n   hrun: %.200q\nAnsible: %.200q, %.300s", templates[i], got, want.Text, want.Error)
		}
	}
	if failed > len(templates)/3 || refused > len(templates)/200 {
		t.Errorf("of %d expressions, %d fail in both and %d in hrun alone", len(templates), failed, refused)
	}
}
