package runner_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
)

// tokens is an inventory whose variables token and piped have a new value each time that their command runs.
type tokens struct {
	t       *testing.T
	inv     *inventory.Inventory
	prompts int
	seen    []string // by the latest build
}

func newTokens(t *testing.T) *tokens {
	t.Helper()
	k := &tokens{t: t}
	dir := t.TempDir()
	count := func(name string) string {
		return fmt.Sprintf("echo >>%s; echo value-$(grep -c '' %[1]s)", filepath.Join(dir, name))
	}
	text := fmt.Sprintf("all: {hosts: {a: {}}, vars: {ansible_connection: local, token: {command: [sh, -c, %q]}, piped: %q, asked: {prompt: PIN}}}",
		count("token"), `{{ lookup("pipe", "`+count("piped")+`") }}`)
	path := filepath.Join(dir, "hosts.yaml")
	err := os.WriteFile(path, []byte(text), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	k.inv, err = inventory.Sources{Prompt: func(string) (string, error) {
		k.prompts++
		return "answer", nil
	}}.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func (k *tokens) read(inv *inventory.Inventory) (values []string) {
	for _, name := range []string{"token", "piped", "asked"} {
		var value string
		err := inv.Parameters(name, &value)
		if err != nil {
			k.t.Error(err)
		}
		values = append(values, value)
	}
	return values
}

func (k *tokens) Build(p *recipes.Play) error {
	k.seen = k.read(p.Inventory)
	return p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(recipes.Message{Name: "hello"})
		return nil
	}))
}

func (k *tokens) expect(when string, got []string, n int) {
	k.t.Helper()
	value := fmt.Sprint("value-", n)
	if !slices.Equal(got, []string{value, value, "answer"}) || k.prompts != 1 {
		k.t.Errorf("%s: got %s after %d prompts, want %s", when, strings.Join(got, ", "), k.prompts, value)
	}
}

func (k *tokens) must(_ any, err error) {
	k.t.Helper()
	if err != nil {
		k.t.Fatal(err)
	}
}

func TestEachRunHasItsOwnCommandOutput(t *testing.T) {
	k := newTokens(t)
	c := runner.New(k.inv, runner.Options{})
	k.expect("the inventory", k.read(k.inv), 1)
	k.must(c.Check(t.Context(), k))
	k.expect("the program's next run", k.seen, 1)
	job, err := c.Prepare(t.Context(), k)
	k.must(job, err)
	k.expect("a job", k.seen, 2)
	k.must(c.Check(t.Context(), k))
	k.expect("another run", k.seen, 3)
	k.expect("the inventory after a run", k.read(k.inv), 4)
	k.must(job.Check(t.Context()))
	k.expect("the job after the end of another run", k.seen, 2)
	k.must(job.Check(t.Context()))
	k.expect("the job's second run", k.seen, 5)
	k.must(c.Prepare(t.Context(), k))
	k.expect("the inventory beside a job", k.read(k.inv), 6)
	k.must(c.Check(t.Context(), k))
	k.expect("the run after that", k.seen, 6)
}

// A password manager may ask for a touch each time.
func TestCommandLineKeepsWhatItHasRead(t *testing.T) {
	k := newTokens(t)
	k.read(k.inv)
	k.must(runner.New(k.inv, runner.Options{CommandLine: true}).Check(t.Context(), k))
	k.expect("the run", k.seen, 1)
}
