package image_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/image"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// examples has a task of every type, for the plans and the golden scripts.
func examples() map[string]tasks.Task {
	const dir = "/cache/images/bookworm-0dfdbeee1654"
	return map[string]tasks.Task{
		"cache":      image.CacheIn("/var/cache/hrun"),
		"chosen":     image.CacheIn("/srv/it's"),
		"repository": image.Repository{Name: "bookworm", Image: dir, Status: dir + "/root/var/lib/dpkg/status", Packages: []string{"haproxy", "corosync"}},
		"purged":     image.Purged{Lab: "demo", State: "/labs", Name: "bookworm", Image: dir},
	}
}

func TestPlans(t *testing.T) { taskstest.Plans(t, examples()) }

func TestProbes(t *testing.T) {
	for name, task := range examples() {
		taskstest.Golden(t, name+"-probe", task.Probe())
	}
}

// Each distribution is built from its own archive, signed by its own keys.
func TestBootstrap(t *testing.T) {
	for _, r := range []image.Release{{Distribution: "debian", Suite: "bookworm"}, {Distribution: "ubuntu", Suite: "noble"}} {
		taskstest.Golden(t, "bootstrap-"+r.Distribution, hypervisor.With(r.Bootstrap("systemd,it's", "--dpkgopt=force-unsafe-io"), "image", "/cache/one"))
	}
}

func ExampleRelease_Check() {
	fmt.Println(image.Release{Distribution: "arch", Suite: "rolling"}.Check())
	// Output: cannot build images of arch; supported distributions: debian and ubuntu
}

// Of the sources that apt has, an image takes those of its own suite, or else
// the mirrors of another release of its distribution.
func TestSources(t *testing.T) {
	const (
		others = "Backports|http://other.invalid|bookworm|main\nDebian|http://a.invalid|trixie-backports|main\n"
		trixie = "Debian|http://a.invalid|trixie|main\nDebian|http://a.invalid|trixie|contrib\nDebian|http://b.invalid|trixie-security|main\n"
		own    = "Debian|http://c.invalid|bookworm|main\nDebian|http://c.invalid|bookworm-updates|main\n"
		debian = "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] "
	)
	for targets, want := range map[string]string{
		"":                    "",
		others:                "",
		others + own + trixie: debian + "http://c.invalid bookworm main\n" + debian + "http://c.invalid bookworm-updates main\n",
		others + trixie:       debian + "http://a.invalid bookworm main\n" + debian + "http://b.invalid bookworm-security main\n",
	} {
		h := taskstest.NewHost(t, "dash", map[string]string{"apt-get": "printf %s '" + targets + "'"})
		r := h.Run(image.Release{Distribution: "debian", Suite: "bookworm"}.Sources())
		if r.Err() != nil || r.Stdout != want {
			t.Errorf("with the targets\n%sthe sources are\n%s, want\n%s (%v)", targets, r.Stdout, want, r.Err())
		}
	}
}

func TestBootstrapWithoutSource(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"apt-get": `echo "Debian|http://mirror.invalid/debian|trixie|main"`})
	r := h.Run(hypervisor.With(image.Release{Distribution: "ubuntu", Suite: "noble"}.Bootstrap("systemd"), "image", h.Root))
	if r.Status == 0 || !strings.Contains(r.Stderr, "apt knows no source for noble") {
		t.Errorf("exit %d: %s", r.Status, r.Stderr)
	}
}
