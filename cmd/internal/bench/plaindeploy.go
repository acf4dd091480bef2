//go:build linux

package main

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/melbahja/goph"
	"golang.org/x/sync/errgroup"

	"github.com/hrun-dev/hrun/cmd/internal/bench/sandbox"
)

// plainDeploy does the work of [workload.Tiers] with plain commands, and only waits where the playbook
// demands it. It verifies and syncs nothing, so no tool can be much faster. Each host is ADDRESS,KEY.
func plainDeploy(release, knownHosts string, hosts []string) error {
	all := make([]*shell, len(hosts))
	var logins errgroup.Group
	for i, host := range hosts {
		all[i] = &shell{name: fmt.Sprint("host", i+1)}
		logins.Go(func() error { return all[i].open(host, knownHosts) })
	}
	err := logins.Wait()

	// step runs a script for each host, there or on each delegate in turn, and waits for all.
	step := func(hosts []*shell, script string, delegates ...*shell) {
		if err != nil {
			return
		}
		var g errgroup.Group
		for _, h := range hosts {
			g.Go(func() error { return h.runOn(delegates, fmt.Sprintf("h=%s r=%s; %s", h.name, release, script)) })
		}
		err = g.Wait()
	}
	lb, db, app := all[:2], all[2:4], all[4:]
	step(all, "hostname") // the next template needs the facts of all hosts
	step(all, "id shop; mkdir -p /etc/shop /var/log/shop; cat /etc/shop/peers")
	step(db, "cat /etc/shop/clients")
	step(lb, "cat /etc/shop/pool")
	for batch := range slices.Chunk(app, max(len(app)/4, 1)) { // with max_fail_percentage, each task is a step
		step(batch, "echo drain $h $r >>/var/log/shop/pool", lb...)
		step(batch, "install -d -o shop /srv/shop/$r")
		step(batch, "for f in server worker assets; do echo $f $r >/srv/shop/$r/$f; done")
		step(batch, `printf 'release = %s\ndatabase = host3,host4\n' $r >/etc/shop/shop.conf`)
		step(batch[:1], "[ -e /var/log/shop/schema-$r ] || echo $r >/var/log/shop/schema-$r", db[0])
		step(batch, "ln -sfn /srv/shop/$r /srv/shop/current")
		step(batch, "cp /srv/shop/current/server /var/log/shop/running")
		step(batch, `grep -x "server $r" /var/log/shop/running`)
		step(batch, "echo up $h $r >>/var/log/shop/pool", lb...)
	}
	return err
}

// A shell is root's sh on a host. It ends with this process.
type shell struct {
	name string
	in   io.Writer
	out  *bufio.Reader

	writing, reading sync.Mutex
}

func (s *shell) open(host, knownHosts string) error {
	address, key, _ := strings.Cut(host, ",")
	name, number, addressErr := net.SplitHostPort(address)
	port, portErr := strconv.ParseUint(number, 10, 16)
	auth, keyErr := goph.Key(key, "")
	known, knownErr := goph.KnownHosts(knownHosts)
	if err := cmp.Or(addressErr, portErr, keyErr, knownErr); err != nil {
		return err
	}
	client, err := goph.NewConn(&goph.Config{User: sandbox.User, Addr: name, Port: uint(port), Auth: auth, Callback: known})
	if err != nil {
		return err
	}
	session, err := client.NewSession()
	if err != nil {
		return err
	}
	in, inErr := session.StdinPipe()
	out, outErr := session.StdoutPipe()
	s.in, s.out = in, bufio.NewReader(out)
	return cmp.Or(inErr, outErr, session.Start("sudo sh -e"))
}

func (s *shell) runOn(delegates []*shell, script string) error {
	if delegates == nil {
		return s.run(script)
	}
	for _, d := range delegates {
		if err := d.run(script); err != nil {
			return err
		}
	}
	return nil
}

// run sends a script without waiting for those of other callers. All answers are alike, so it takes the next.
func (s *shell) run(script string) error {
	s.writing.Lock()
	_, err := fmt.Fprintf(s.in, "{ %s; } >/dev/null; echo\n", script)
	s.writing.Unlock()
	if err == nil {
		s.reading.Lock()
		_, err = s.out.ReadByte()
		s.reading.Unlock()
	}
	if err != nil {
		return fmt.Errorf("%s: %s: %w", s.name, script, err)
	}
	return nil
}
