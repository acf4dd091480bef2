package interp

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
)

// pacer is a driver that pauses at each wait, so that a test decides which host is faster.
type pacer struct {
	program.Driver
	host  string
	batch *program.Batch
	pause func([]int) bool

	values map[string][]byte
	replay bool
}

func (p *pacer) Host() string          { return p.host }
func (p *pacer) Batch() *program.Batch { return p.batch }
func (*pacer) Filter() program.Filter {
	return program.Filter{Selects: func([]string) bool { return true }}
}
func (*pacer) Selected(string) bool         { return true }
func (*pacer) Shared() bool                 { return false }
func (*pacer) Reviewed() bool               { return false }
func (*pacer) Login(inventory.Host)         {}
func (*pacer) Check() bool                  { return false }
func (*pacer) Pending() bool                { return false }
func (*pacer) Report(program.Verdict) error { return nil }
func (p *pacer) Wait(position []int) error  { p.pause(position); return nil }

func (*pacer) Skip(program.Verdict)                                     {}
func (*pacer) Shown(text string) string                                 { return text }
func (*pacer) Mask(text string) string                                  { return text }
func (*pacer) Claim(string, func(program.Record) bool) []program.Record { return nil }
func (*pacer) Mark(bool, ...program.Record) error                       { return nil }

func (p *pacer) Record(id string, _ bool, compute func() []byte) ([]byte, bool, error) {
	id = p.host + " " + id
	if !p.replay {
		p.values[id] = compute()
	}
	return p.values[id], p.replay, nil
}

// waits runs a play in rounds, with the hosts of each round in the given order. It returns
// how often each host has waited, which a replay must reproduce.
func waits(t *testing.T, play string, values map[string][]byte, replay bool, order ...string) map[string]int {
	t.Helper()
	flow := newCheckout(t, files{"site.yml": play}).run.plays[0].Flow()
	batch := &program.Batch{Hosts: []string{"a1", "a2"}, Size: 2}
	counts := map[string]int{}
	resume := map[string]func() ([]int, bool){}
	for _, host := range order {
		next, stop := iter.Pull(func(pause func([]int) bool) {
			if err := flow.Run(t.Context(), &pacer{host: host, batch: batch, pause: pause, values: values, replay: replay}); err != nil {
				t.Error(err)
			}
		})
		defer stop()
		resume[host] = next
	}
	for len(order) > 0 {
		order = slices.DeleteFunc(order, func(host string) bool {
			_, paused := resume[host]()
			if paused {
				counts[host]++
			}
			return !paused
		})
	}
	return counts
}

func TestReplayOfEndPlayDoesNotDependOnTheFasterHost(t *testing.T) {
	for _, strategy := range []string{"linear", "free"} {
		for _, action := range []string{"end_play", "end_batch"} {
			play := fmt.Sprintf(`- hosts: a
  gather_facts: false
  strategy: %s
  tasks: [{meta: %s, when: inventory_hostname == 'a1'}, meta: noop, meta: noop, meta: noop]`, strategy, action)
			for _, order := range [][2]string{{"a1", "a2"}, {"a2", "a1"}} {
				values := map[string][]byte{}
				first := waits(t, play, values, false, order[0], order[1])
				again := waits(t, play, values, true, order[1], order[0])
				if first["a1"] != again["a1"] || first["a2"] != again["a2"] || first["a2"] > 2 {
					t.Errorf("%s, %s, %s first: the hosts wait %v times, and in the replay %v times", strategy, action, order[0], first, again)
				}
			}
		}
	}
}
