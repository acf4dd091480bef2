//go:build soak

package faults_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"text/template"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// cluster is the lab of a layout. It is created when a round needs it.
type cluster struct {
	layout
	*labtest.Lab // nil if there is none

	series  context.Context // see [untilStopped]
	binary  string
	slot    *labtest.Slot
	applied string // the inventory of a cluster that is healthy and converged; empty during a round
}

// prepare provides a healthy cluster with the settings. It replaces the lab if the
// previous round did not leave it healthy.
func (c *cluster) prepare(t *testing.T, s settings) {
	t.Helper()
	was := c.applied
	c.applied = ""
	if was == "" {
		c.remove(t)
		c.create(t, s)
	}
	if c.describe(t, s) != was {
		c.mustApply(t, c.recipe)
		labtest.Await(t, 2*time.Minute, "the cluster is healthy", func() (string, bool) {
			verify := c.hrun(t, nil, c.recipe+"/verify")
			return verify.String(), verify.code == 0
		})
	}
}

func (c *cluster) create(t *testing.T, s settings) {
	t.Helper()
	dir, err := os.MkdirTemp("", "hrun-faults-")
	if err != nil {
		t.Fatal(err)
	}
	c.slot, err = labtest.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	c.Lab = labtest.Existing(c.slot.Name, filepath.Join(dir, "lab.yaml"), c.slot.Port, c.binary)
	c.describe(t, s)
	c.mustApply(t, "vm/down", "--yes")
	c.mustApply(t, "vm")
	for _, node := range c.nodes {
		c.giveDisk(t, node)
	}
	c.mustApply(t, "vm", "busybox")
}

// giveDisk stops a container, and moves its files from the hypervisor's file system to
// a small one that can be filled. The mount is outside the lab, so that vm/down still
// works after a killed test.
func (c *cluster) giveDisk(t *testing.T, node string) {
	t.Helper()
	c.powerOff(t, node)
	local(t, "disk="+sh.Quote(c.disk(node))+" machine=/var/lib/hrun/lab/"+c.Name+"/machines/"+node+`
mkdir "$disk" && mount -t tmpfs -o size=768m,mode=700 hrun-faults "$disk" &&
mv "$machine/upper" "$disk" && rm -rf "$machine/work" && mkdir "$disk/work" && ln -s "$disk/upper" "$disk/work" "$machine"`)
}

func (c *cluster) disk(node string) string { return c.Beside(node + ".disk") }

func (c *cluster) remove(t *testing.T) {
	t.Helper()
	if c.Lab == nil {
		return
	}
	if os.Getenv("HRUN_KEEP_LAB") != "" {
		t.Logf("the lab is left in %s", c.Dir)
	} else {
		c.Apply(t, "vm/down", "--yes", "--lock-wait", "1m") // a killed run's last script may still be running
		for _, node := range c.nodes {
			local(t, "disk="+sh.Quote(c.disk(node))+`; ! mountpoint -q "$disk" || umount "$disk"`)
		}
		if err := os.RemoveAll(c.Dir); err != nil {
			t.Error(err)
		}
	}
	c.slot.Release()
	c.Lab = nil
}

// describe writes the inventory, and returns it.
func (c *cluster) describe(t *testing.T, s settings) string {
	t.Helper()
	var text bytes.Buffer
	inventory, err := template.ParseFiles("testdata/lab.yaml.tmpl")
	if err == nil {
		err = inventory.Execute(&text, struct {
			Name, Port, State, Recipe, Main string
			Nodes                           []string
			Arbiter                         bool
			On                              settings
		}{c.Name, c.Port, c.Beside("state"), c.recipe, s.vips()[0], c.nodes, c.arbiter, s})
	}
	if err == nil {
		err = os.WriteFile(c.Inventory, text.Bytes(), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// local runs a script on this machine, and returns its output.
func local(t *testing.T, script string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 2*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "sh", "-c", script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}
