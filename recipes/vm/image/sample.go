package image

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks"
)

var (
	_ tasks.Sampler = Cache{}
	_ tasks.Sampler = Repository{}
	_ tasks.Sampler = Purged{}
)

// Sample simulates a hypervisor without the directory.
func (Cache) Sample() (before, after string) { return "absent\n", "700\n" }

// Sample simulates a cache without packages, and one with all of them.
func (r Repository) Sample() (before, after string) {
	return "", strings.Join(r.Packages, "\n") + "\n"
}

// Sample simulates a cache without the image.
func (Purged) Sample() (before, after string) { return "absent\n", "absent\n" }
