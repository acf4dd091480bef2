package rebuildtest_test

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// auditedConfig sends a file from Build in a function of After that cannot be called again.
type auditedConfig struct {
	Dir    string
	Script sh.Script

	mu    sync.Mutex
	hosts []string
}

func (r *auditedConfig) Build(p *recipes.Play) error {
	config := recipes.Must(os.ReadFile(r.Dir + "/current/config"))
	p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(command.Run{Name: "build", Script: r.Script, Directory: r.Dir}))
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.After(h.Task(command.Read{Name: "ask", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.hosts = append(r.hosts, h.Name)
			h.Do(file.Content{Path: r.Dir + "/out/config", Body: string(config)})
			return nil
		})
		return nil
	}))
}

func TestUntestableWorkFailsOnlyIfItsFileHasChanged(t *testing.T) {
	for script, fails := range map[sh.Script]bool{
		"echo other >current/app":              false,
		"printf two >current/config":           true,
		"mv current last; mv next current":     true,
		"ln -sf ../next/config current/config": true,
	} {
		t.Run(string(script), func(t *testing.T) {
			t.Parallel()
			a := newArtifact(t, nil)
			err := os.CopyFS(a.dir, fstest.MapFS{"current/config": {Data: []byte("one")}, "next/config": {Data: []byte("two")}})
			if err != nil {
				t.Fatal(err)
			}
			_, err = a.client.Apply(t.Context(), &auditedConfig{Dir: a.dir, Script: script})
			if (err != nil) != fails || strings.Contains(fmt.Sprint(err), untestable) != fails {
				t.Errorf("error: %v", err)
			}
			a.expectFile("out/config", "one")
		})
	}
}

// movingConfig is like auditedConfig, but reads its file from another working directory.
type movingConfig struct {
	Dir    string
	Script sh.Script

	mu    sync.Mutex
	hosts []string
}

func (r *movingConfig) Build(p *recipes.Play) error {
	home, _ := os.Getwd()
	_ = os.Chdir(r.Dir + "/current")
	text := recipes.Must(os.ReadFile("job.go")) // this package has an unchanged namesake
	_ = os.Chdir(home)
	p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, adding(command.Run{Name: "build", Script: r.Script, Directory: r.Dir}))
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.After(h.Task(command.Read{Name: "ask", Script: "true"}), func(h *recipes.Host, _ recipes.Result) error {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.hosts = append(r.hosts, h.Name)
			h.Do(file.Content{Path: r.Dir + "/out/config", Body: string(text)})
			return nil
		})
		return nil
	}))
}

func TestUntestableWorkWhoseBuildChangesItsDirectory(t *testing.T) {
	for script, fails := range map[sh.Script]bool{"echo other >current/app": false, "printf two >current/job.go": true} {
		t.Run(string(script), func(t *testing.T) {
			a := newArtifact(t, nil)
			err := os.CopyFS(a.dir, fstest.MapFS{"current/job.go": {Data: []byte("one")}})
			if err != nil {
				t.Fatal(err)
			}
			_, err = a.client.Apply(t.Context(), &movingConfig{Dir: a.dir, Script: script})
			if (err != nil) != fails {
				t.Errorf("error: %v", err)
			}
		})
	}
}
