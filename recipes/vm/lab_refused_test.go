//go:build lab

package vm_test

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm"
)

// An impossible lab is refused with the reason, before anything is created.
func TestLabRefused(t *testing.T) {
	b := newBench(t)
	small := b.Beside("small")
	if err := os.Mkdir(small, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mount("tmpfs", small, "tmpfs", 0, "size=150m"); err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := syscall.Unmount(small, 0); err != nil {
			t.Error(err)
		}
	}()
	for name, c := range map[string]struct {
		change func(*vm.Parameters)
		want   string
	}{
		"no room":           {func(p *vm.Parameters) { p.State = small + "/labs" }, "disk space on " + small + ": 200 MiB are needed, 150 MiB are free"},
		"no room for image": {func(p *vm.Parameters) { p.Cache = small + "/cache" }, "disk space on " + small + ": 900 MiB are needed, 150 MiB are free"},
		"no such release":   {func(p *vm.Parameters) { p.Suite = "bullfrog" }, "debian bullfrog Release' does not have a Release file"},
		"no source":         {func(p *vm.Parameters) { p.Distribution, p.Suite = "ubuntu", "noble" }, "a package source for ubuntu noble"},
		"disks":             {func(p *vm.Parameters) { p.Machine.Disks = []vm.Disk{{Name: "data", Size: 100}} }, "a container cannot have disks"},
	} {
		t.Run(name, func(t *testing.T) {
			refused := *b
			refused.params = b.params
			c.change(&refused.params)
			if _, err := refused.run(t, vm.Recipe{Parameters: refused.params}); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want %q", err, c.want)
			}
			for _, dir := range []string{small, b.Beside("labs")} {
				if made, err := os.ReadDir(dir); err != nil && !os.IsNotExist(err) || len(made) > 0 {
					t.Errorf("%s has %v, %v", dir, made, err)
				}
			}
			if _, err := os.Stat(b.Beside(".hrun/known_hosts")); !os.IsNotExist(err) {
				t.Errorf("host keys are on record: %v", err)
			}
		})
	}
}
