//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/cputime"
	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

// settings are the flags that apply to all cases.
type settings struct {
	hrun    string        // absolute path
	limit   time.Duration // for one command
	small   bool
	alone   bool     // without Ansible
	wrapper []string // the start of each measured command
}

// size returns the first size, or the second with -small.
func (s settings) size(full, small int) int {
	if s.small {
		return small
	}
	return full
}

// A trial is one run of a case. As in a test, an error ends it and runs its cleanups.
type trial struct {
	settings
	ctx           context.Context
	dir           string // temporary; the working directory of commands
	self          string // this program; see runAsChild
	ansibleConfig string // path of an empty file
	cleanups      []func() error

	control, hosts *cputime.Meter // of the measured commands, and of all sandboxes
}

type failure struct{ error }

// must ends the trial if err is not nil.
func must(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func try(ctx context.Context, s settings, run func(*trial) []table.Row) (rows []table.Row, err error) {
	t := &trial{settings: s, ctx: ctx}
	defer func() {
		for _, cleanup := range slices.Backward(t.cleanups) {
			err = errors.Join(err, cleanup())
		}
		switch p := recover().(type) {
		case nil:
		case failure:
			err = errors.Join(p.error, err)
		default:
			panic(p)
		}
	}()
	t.self, err = os.Executable()
	must(err)
	t.dir, err = os.MkdirTemp("", "hrun-bench-")
	must(err)
	t.cleanup(func() error { return os.RemoveAll(t.dir) })
	t.ansibleConfig = t.write("*.cfg", "")
	t.control = t.newMeter()
	t.hosts = t.newMeter()
	return run(t), nil
}

func (t *trial) newMeter() *cputime.Meter {
	m, err := cputime.New()
	must(err)
	t.cleanup(m.Close)
	return m
}

func (t *trial) cleanup(f func() error) { t.cleanups = append(t.cleanups, f) }

func (t *trial) path(name string) string { return filepath.Join(t.dir, name) }

// write writes a new file whose name matches the pattern of [os.CreateTemp], and returns
// its path.
func (t *trial) write(pattern, text string) string {
	f, err := os.CreateTemp(t.dir, pattern)
	must(err)
	_, err = f.WriteString(text)
	must(errors.Join(err, f.Close()))
	return f.Name()
}

// A group is sandboxes, named host1, host2 and so on. Each contender has its own.
type group struct {
	hosts      []*sandbox.Host
	inventory  string // path
	sshConfig  string // path
	knownHosts string // path
}

// group starts n hosts behind a link with that round-trip time.
func (t *trial) group(n int, roundTrip time.Duration) *group {
	known := t.write("known_hosts", "")
	g, config := &group{knownHosts: known}, ""
	t.cleanup(g.close)
	for i := range n {
		h, err := sandbox.StartMetered(sandbox.Disk, t.hosts)
		must(err)
		g.hosts = append(g.hosts, h)
		h.Address = t.delay(h.Address, roundTrip)
		address, port, err := net.SplitHostPort(h.Address)
		must(err)
		config += fmt.Sprintf("Host host%d\n HostName %s\n Port %s\n IdentityFile %s\n", i+1, address, port, h.Key)
	}
	config += fmt.Sprintf("Host *\n User %s\n IdentitiesOnly yes\n BatchMode yes\n StrictHostKeyChecking accept-new\n UserKnownHostsFile %s\n", sandbox.User, known)
	g.inventory, g.sshConfig = t.write("*.ini", sandbox.Inventory(known, g.hosts...)), t.write("ssh_config", config)
	for i := range n { // records the host keys, and warms the hosts' caches
		t.setUp("ssh", "-F", g.sshConfig, fmt.Sprint("host", i+1), "true")
	}
	return g
}

func (g *group) close() (err error) {
	for _, h := range g.hosts {
		err = errors.Join(err, h.Close())
	}
	return err
}

// each calls f with the root directory of each host.
func (g *group) each(f func(root string) error) {
	for _, h := range g.hosts {
		must(f(h.Root()))
	}
}
