//go:build soak

package nodes_test

import (
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// pdu is the power switch behind [agent]. Like a BMC on a network of its own, it also
// hears a node that has lost its link. A machine that it has switched off stays off.
type pdu struct {
	lab trial

	mu     sync.Mutex
	hears  []string // the nodes whose requests are carried out; the others wait
	fenced []string // "REQUESTER fences TARGET"
}

// requests is the directory in which the agent creates a file for its target.
const requests = "/var/lib/fence_hruntest"

// powered installs the agent on the nodes, and serves it until the test ends.
func (l trial) powered(t *testing.T, nodes []string) *pdu {
	for _, n := range nodes {
		l.On(t, n, "mkdir "+requests+" && printf %s "+sh.Quote(agent)+" >/usr/sbin/fence_hruntest && chmod 755 /usr/sbin/fence_hruntest")
	}
	p := &pdu{lab: l, hears: nodes}
	var serving sync.WaitGroup
	serving.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(100 * time.Millisecond) {
			p.serve(t)
		}
	})
	t.Cleanup(serving.Wait)
	return p
}

func (p *pdu) serve(t *testing.T) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, node := range p.hears {
		for _, request := range p.waiting(node) {
			target := filepath.Base(request)
			p.fenced = append(p.fenced, node+" fences "+target)
			// A container's interface would go on answering ARP. Either step fails if the
			// machine is already off.
			p.lab.control(target, "cgroup.kill", "1")
			_ = p.lab.InNetwork(target, "ip", "link", "delete", nic).Run()
			for _, settled := range append(p.waiting(target), request) {
				if err := os.WriteFile(settled, []byte("done\n"), 0); err != nil {
					t.Error(err)
				}
			}
		}
	}
}

// waiting returns the files of a node's unanswered requests.
func (p *pdu) waiting(node string) []string {
	files, _ := filepath.Glob("/var/lib/hrun/lab/" + p.lab.Name + "/machines/" + node + "/upper" + requests + "/*") // the pattern is valid
	return slices.DeleteFunc(files, func(file string) bool {
		info, err := os.Stat(file)
		return err != nil || info.Size() > 0
	})
}

// hear decides who wins a fence race.
func (p *pdu) hear(nodes ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hears = nodes
}

// saw checks who has been fenced since the last call.
func (p *pdu) saw(t *testing.T, want ...string) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if !slices.Equal(p.fenced, want) {
		t.Errorf("the fence device saw %q, want %q", p.fenced, want)
	}
	p.fenced = nil
}
