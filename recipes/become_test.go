package recipes_test

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// stagePerRole gives each role a stage on all hosts.
type stagePerRole []recipes.RoleFunc

func (roles stagePerRole) Build(p *recipes.Play) error {
	for i, r := range roles {
		p.Stage(fmt.Sprint("stage ", i), p.Inventory.Hosts(), r)
	}
	return nil
}

func ExampleHost_Become() {
	h, err := recipestest.Host("web1", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Become()
		h.Do(file.Content{Path: "/etc/motd", Body: "Welcome\n"})
		return nil
	}))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(h.Connection.Become.Enabled)
	// Output: true
}

func ExamplePlay_Path() {
	p := &recipes.Play{} // that the recipe's Build gets
	source, err := file.Local(p.Path("../LICENSE"))
	if err != nil {
		log.Fatal(err)
	}
	h, err := recipestest.Host("web1", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Upload{Path: "/usr/share/doc/LICENSE", Source: source})
		return nil
	}))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(recipestest.Outline(h))
	// Output: file /usr/share/doc/LICENSE
}

// via prints how its shell was started on the hosts of [sudoLab].
const via = `echo "${VIA:-login}"`

// sudoLab returns the hosts a and b, which have a mock of sudo, and the path of a log.
func sudoLab(t *testing.T, variables string) (inv *inventory.Inventory, record string) {
	dir, hosts := t.TempDir(), ""
	sudo := filepath.Join(dir, "sudo")
	if err := os.WriteFile(sudo, []byte("while [ \"$1\" != -- ]; do shift; done; shift; VIA=sudo exec \"$@\"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a", "b"} {
		hosts += fmt.Sprintf("%s ansible_connection=local hrun_state=%s/%[1]s ansible_become_user=nobody ansible_become_exe='sh %[3]s' %s\n", name, dir, sudo, variables)
	}
	return recipestest.Inventory(t, hosts), filepath.Join(dir, "log")
}

func TestBecomeHoldsForItsStage(t *testing.T) {
	for variables, want := range map[string]string{"": "login sudo sudo login", "ansible_become=false": "login login login login"} {
		inv, record := sudoLab(t, variables)
		logs := func(h *recipes.Host) error {
			h.Task(command.Run{Name: "log", Script: via + " >>" + sh.Word(record)})
			return nil
		}
		becomes := func(h *recipes.Host) error {
			h.Become()
			if gathered, known := h.Fact("via", via); known {
				h.Task(command.Run{Name: "log the fact", Script: "printf %s " + sh.Word(gathered) + " >>" + sh.Word(record)})
			}
			return logs(h)
		}
		if _, err := runner.New(inv, runner.Options{Limit: "a"}).Apply(t.Context(), stagePerRole{logs, becomes, logs}); err != nil {
			t.Fatal(err)
		}
		if got, _ := os.ReadFile(record); strings.Join(strings.Fields(string(got)), " ") != want {
			t.Errorf("with %q: got %q, want %q", variables, got, want)
		}
	}
}

// delegating has a delegate a task to b before, while and after b has a stage in which it becomes root.
type delegating struct{ log command.Run }

func (d delegating) Build(p *recipes.Play) error {
	b, _ := p.Inventory.Host("b")
	role := recipes.RoleFunc(func(h *recipes.Host) error {
		if h.Name == b.Name {
			h.Become()
			h.Task(command.Run{Name: "work", Script: ":"})
		} else {
			h.Task(d.log).On(b)
		}
		return nil
	})
	return errors.Join(p.On("a", role), p.On("all", role), p.On("a", role))
}

func TestBecomeHoldsForNoTaskThatAnotherStageDelegates(t *testing.T) {
	inv, record := sudoLab(t, "")
	if _, err := runner.New(inv, runner.Options{}).Apply(t.Context(), delegating{command.Run{Name: "log", Script: via + " >>" + sh.Word(record)}}); err != nil {
		t.Fatal(err)
	}
	if got, _ := os.ReadFile(record); string(got) != "login\nsudo\nlogin\n" {
		t.Errorf("got %q", got)
	}
}
