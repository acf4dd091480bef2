package qemu

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"strings"

	"github.com/hrun-dev/hrun/recipes/cloudinit"
	"github.com/hrun-dev/hrun/recipes/vm/hypervisor"
	"github.com/hrun-dev/hrun/recipes/vm/internal/provider"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// SeedDisk writes a machine's seed as a disk that only root can read. The file
// name identifies the seed; [Disks] removes the file when it recreates the
// machine.
//
// Deprecated: This type is an implementation detail. Use the tasks that
// [Provider] returns.
type SeedDisk struct {
	Machine string
	Dir     string // of the machine
	Seed    cloudinit.Seed

	stored *provider.StoredSeed
}

var _ tasks.Secretive = SeedDisk{}

func (s SeedDisk) String() string { return "seed of machine " + s.Machine }

// Secrets returns the secrets of the seed.
func (s SeedDisk) Secrets() []sh.Secret { return s.Seed.Secrets() }

func (s SeedDisk) file() string { return s.Dir + "/seed-" + s.Seed.Digest() }

// Probe prints whether the disk is there.
func (s SeedDisk) Probe() sh.Script {
	return s.stored.Probe() + hypervisor.With(`if [ -e "$seed" ]; then echo present; else echo absent; fi`, "seed", s.file())
}

// Plan writes the disk.
func (s SeedDisk) Plan(got string) (c tasks.Change, err error) {
	kept, got := s.stored.Parse(got)
	if kept != nil {
		return c, nil
	}
	iso, err := packed(s.Seed)
	if err != nil {
		return c, err
	}
	c.Differ("seed", strings.TrimSpace(got), "present", hypervisor.With(`umask 077
mkdir -p "$dir" && printf %s "$iso" | base64 -d | gzip -dc >"$dir/seed.new" && mv "$dir/seed.new" "$seed"`,
		"dir", s.Dir, "seed", s.file(), "iso", iso))
	return c, nil
}

// packed returns the image of a seed, which is zeros for the most part, as text.
func packed(seed cloudinit.Seed) (string, error) {
	iso, err := seed.ISO()
	if err != nil {
		return "", err
	}
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := z.Write(iso); err != nil {
		return "", err
	}
	if err := z.Close(); err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(b.Bytes()), nil
}
