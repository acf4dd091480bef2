//go:build soak

package faults_test

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// observer sees a cluster without hrun: as a client on the bastion, and by reading the
// nodes' addresses from outside.
type observer struct {
	lab           *labtest.Lab
	nodes         []string
	before, after []string               // the VIPs
	apart         atomic.Pointer[string] // a node whose addresses no client can reach
	trying        atomic.Bool            // a failover is being tested, whose outage is not the fault's
}

// answers reports whether the backend answers through a VIP.
func (o *observer) answers(vip string) bool {
	client := http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{
		DialContext: o.lab.Dialer("busybox"), DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}}
	response, err := client.Get("https://" + vip + ":6443/")
	if err != nil {
		return false
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body) // an error leaves it incomplete
	return string(body) == "api\n"
}

// servesAll reports whether every VIP of the changed inventory answers.
func (o *observer) servesAll() bool {
	return !slices.ContainsFunc(o.after, func(vip string) bool { return !o.answers(vip) })
}

// serves is like servesAll, but allows for an unfinished change: the main VIP may be the
// old one, and a new additional one may be missing.
func (o *observer) serves() bool {
	if !o.answers(o.after[0]) && (o.before[0] == o.after[0] || !o.answers(o.before[0])) {
		return false
	}
	return !slices.ContainsFunc(o.after[1:], func(vip string) bool { return slices.Contains(o.before, vip) && !o.answers(vip) })
}

// holders returns the nodes that have each VIP, including old VIPs.
func (o *observer) holders() map[string][]string {
	held := map[string][]string{}
	for _, node := range o.nodes {
		addresses, _ := o.lab.Addresses(node) // a machine that is being started has none
		for _, a := range addresses {
			if vip := a.Addr().String(); slices.Contains(everyVIP(), vip) {
				held[vip] = append(held[vip], node)
			}
		}
	}
	return held
}

// connected returns the holders of a VIP that clients can reach.
func (o *observer) connected(vip string) []string {
	apart := o.apart.Load()
	return slices.DeleteFunc(o.holders()[vip], func(node string) bool { return apart != nil && node == *apart })
}

// twice reports whether clients can reach two holders of a VIP. It looks again, because
// a VIP that moves while the nodes are read is seen on both.
func (o *observer) twice() bool {
	for vip, nodes := range o.holders() {
		if len(nodes) > 1 && len(o.connected(vip)) > 1 {
			return true
		}
	}
	return false
}

// spells is for how long something was wrong.
type spells struct{ total, longest time.Duration }

// watch samples the cluster until the returned function is called, which returns for
// how long the service was down, and for how long a VIP had two holders.
func (o *observer) watch(ctx context.Context) (stop func() (down, twice spells)) {
	ctx, cancel := context.WithCancel(ctx)
	var samplers sync.WaitGroup
	sum := func(s *spells, every time.Duration, bad func() bool) {
		samplers.Go(func() {
			var current time.Duration
			for ctx.Err() == nil {
				began, is := time.Now(), bad()
				time.Sleep(every)
				if !is {
					current = 0
					continue
				}
				took := time.Since(began)
				current += took
				s.total, s.longest = s.total+took, max(s.longest, current)
			}
		})
	}
	var down, twice spells
	sum(&down, time.Second, func() bool { return !o.trying.Load() && !o.serves() })
	sum(&twice, 250*time.Millisecond, o.twice)
	return func() (spells, spells) {
		cancel()
		samplers.Wait()
		return down, twice
	}
}
