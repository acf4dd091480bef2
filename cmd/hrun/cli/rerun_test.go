package cli_test

import (
	"cmp"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// halfDone is a recipe that fails on the host b.
type halfDone struct {
	hint     string
	readOnly bool
}

func (r halfDone) Build(p *recipes.Play) error {
	err := p.On("all", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(failsOnB{h.Name, r.hint})
		return nil
	}))
	p.Stages[0].SetReadOnly(r.readOnly)
	return err
}

type failsOnB struct{ host, hint string }

func (failsOnB) String() string   { return "agreement" }
func (failsOnB) Probe() sh.Script { return "true" }

func (t failsOnB) Plan(string) (tasks.Change, error) {
	if t.host == "b" {
		return tasks.Change{}, adviceError(t.hint)
	}
	return tasks.Change{}, nil
}

type adviceError string

func (adviceError) Error() string  { return "refused" }
func (e adviceError) Hint() string { return string(e) }

func TestRerunOfAnImportingProgram(t *testing.T) {
	for name, c := range map[string]struct {
		file, hint string
		mounted    bool
		readOnly   bool
		hosts      string // the first is the control node
		want       string
	}{
		"whole":        {file: "hosts", want: "\n  corp apply half -i "},
		"mounted":      {file: "hosts", mounted: true, want: "add to the command: --limit b\n"},
		"unprintable":  {file: "ho\tsts", want: "add to the command: --limit b\n"},
		"read-only":    {file: "hosts", readOnly: true},
		"control node": {file: "hosts", hosts: "b\na"},
		"hint":         {file: "hosts", hint: "apply again without --limit"},
	} {
		hosts := t.TempDir() + "/" + c.file
		err := os.WriteFile(hosts, []byte(cmp.Or(c.hosts, "a\nb")+"\n[all:vars]\nansible_connection=local\nansible_become=false\n"), 0o600)
		if err != nil {
			t.Fatal(err)
		}
		var stdout, stderr strings.Builder
		half := cli.Of("half", "fails on b", halfDone{c.hint, c.readOnly})
		p := cli.Program{Name: "corp", Recipes: []cli.Recipe{half}, Stdout: &stdout, Stderr: &stderr}
		args := []string{"apply", "half", "-i", hosts}
		if c.mounted {
			cmd := p.Command()
			cmd.SetArgs(args)
			_ = cmd.ExecuteContext(t.Context()) // it prints the error
		} else {
			p.Args = args
			p.Run(t.Context())
		}
		suggested := strings.Contains(stderr.String(), "--limit b")
		if !strings.Contains(stdout.String(), "refused") || !strings.Contains(stderr.String(), c.want) || suggested != (c.want != "") {
			t.Errorf("%s:\n%s%s", name, &stdout, &stderr)
		}
	}
}
