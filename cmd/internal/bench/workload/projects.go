package workload

import (
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

//go:embed testdata/hardening testdata/tiers
var projects embed.FS

// WriteHardening writes a project into dir whose role has 212 tasks, and returns the path of its playbook.
func WriteHardening(dir string) (playbook string, err error) {
	return filepath.Join(dir, "testdata/hardening/site.yml"), os.CopyFS(dir, projects)
}

// VerifyHardening returns an error unless exactly one run has changed the rules below root.
func VerifyHardening(root string) error { return holds(root, "/var/log/harden.log", "reloaded\n") }

// Tiers is a project that deploys a release in batches, behind two load balancers and with two databases.
// Its hosts are named host1, host2 and so on.
type Tiers struct{ Hosts int }

// Write writes the project into dir, and returns the path of its playbook. That needs the variable release,
// and takes the size of a batch from the variable batch; the default is a quarter of the hosts.
func (Tiers) Write(dir string) (playbook string, err error) {
	return filepath.Join(dir, "testdata/tiers/site.yml"), os.CopyFS(dir, projects)
}

// Groups returns the groups of an INI inventory.
func (t Tiers) Groups() string {
	return fmt.Sprintf("[lb]\nhost[1:2]\n[db]\nhost[3:4]\n[app]\nhost[5:%d]\n", t.Hosts)
}

// Verify returns an error unless the hosts with those root directories serve a release.
func (t Tiers) Verify(roots []string, release int) error {
	for i := 4; i < t.Hosts; i++ {
		if err := holds(roots[i], "/var/log/shop/running", fmt.Sprintf("server %d\n", release)); err != nil {
			return err
		}
	}
	for _, root := range roots[:2] {
		log, err := os.ReadFile(filepath.Join(root, "/var/log/shop/pool"))
		if err != nil {
			return err
		}
		if got, want := strings.Count(string(log), fmt.Sprintf(" %d\n", release)), 2*(t.Hosts-4); got != want {
			return fmt.Errorf("a load balancer has got %d commands, want %d", got, want)
		}
	}
	return holds(roots[2], fmt.Sprint("/var/log/shop/schema-", release), fmt.Sprintln(release))
}

func holds(root, path, want string) error {
	got, err := os.ReadFile(filepath.Join(root, path))
	if err == nil && string(got) != want {
		return fmt.Errorf("%s has %q, want %q", path, got, want)
	}
	return err
}
