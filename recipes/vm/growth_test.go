package vm_test

//lint:file-ignore SA1019 These tests inspect the tasks of a provider.

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/recipes/vm/nspawn"
	"github.com/hrun-dev/hrun/recipes/vm/qemu"
	"github.com/hrun-dev/hrun/tasks"
)

// bastionTasks returns the tasks that create the bastion's files.
func bastionTasks(t *testing.T, p vm.Parameters, inventory string) (all []tasks.Task) {
	t.Helper()
	play := recipestest.Build(t, load(t, inventory), vm.Recipe{Parameters: p})
	for _, w := range play.Stages[0].Hosts[0].Work {
		if strings.HasSuffix(w.Task.String(), " of machine busybox") {
			all = append(all, w.Task)
		}
	}
	if len(all) == 0 {
		t.Fatal("no task creates the bastion")
	}
	return all
}

// leaveFiles writes the files that a task leaves for a machine that has booted.
func leaveFiles(t *testing.T, task tasks.Task) {
	t.Helper()
	write := func(path, content string) {
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	change, err := task.Plan("new\n")
	if err != nil {
		t.Fatal(err)
	}
	switch task := task.(type) {
	case nspawn.Root:
		write(task.Dir+"/description", change.Steps[0].Want)
		write(task.Dir+"/upper"+cloudinit.Directory+"/user-data", task.Seed.UserData)
		write(task.Dir+"/upper/var/lib/cloud/instance", "")
	case qemu.Disks:
		write(task.Dir+"/description", change.Steps[0].Want)
		write(task.Dir+"/hardware", task.Hardware)
	case qemu.SeedDisk:
		iso, err := task.Seed.ISO()
		if err != nil {
			t.Fatal(err)
		}
		write(task.Dir+"/seed-"+task.Seed.Digest(), string(iso))
	}
}

func TestMachineSurvivesChangesToOthers(t *testing.T) {
	original := fmt.Sprintf(machines, "", "")
	grown := strings.Replace(original, "        node01:", "        added: {hrun_address: 192.168.4.5/27}\n        node01:", 1)
	plan := func(task tasks.Task) (tasks.Change, error) {
		got, err := exec.Command("sh", "-c", string(task.Probe())).Output()
		if err != nil || strings.Contains(string(got), "KEY") {
			t.Fatalf("%s: %v\n%s", task, err, got)
		}
		return task.Plan(string(got))
	}
	for _, provider := range []string{"nspawn", "qemu"} {
		p := vm.Parameters{Lab: "growthtest", Provider: provider, State: t.TempDir(), Remake: true}
		for _, task := range bastionTasks(t, p, original) {
			leaveFiles(t, task)
		}
		for name, inventory := range map[string]string{"grown": grown, "shrunk": strings.Replace(original, "node01:", "#", 1)} {
			for _, task := range bastionTasks(t, p, inventory) {
				if change, err := plan(task); err != nil || !change.Empty() {
					t.Errorf("%s, %s: %s has %d steps, error %v", provider, name, task, len(change.Steps), err)
				}
			}
		}
		p.Remake, p.Timezone = false, "Europe/Berlin"
		if _, err := plan(bastionTasks(t, p, grown)[0]); err == nil || !strings.Contains(err.Error(), "would lose its data") {
			t.Errorf("%s: growth hides a change to the machine itself: %v", provider, err)
		}
	}
}
