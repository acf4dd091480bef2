package virtualbox_test

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/lab"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox"
	"github.com/hrun-dev/hrun/recipes/vm/virtualbox/vboxtest"
	"github.com/hrun-dev/hrun/tasks"
)

// newSmallBench describes one machine that has everything.
func newSmallBench(t *testing.T) *bench {
	b := newBench(t)
	b.lab.Machines = b.lab.Machines[:1]
	b.lab.Machines[0].Disks = []lab.Disk{{Name: "data", Size: 2048}}
	b.guest(vboxtest.Guest{Addresses: []string{"10.0.4.15", "192.168.56.3"}, Console: "booting\n"}) // at once, for there are many boots
	withoutPauses(t)
	return b
}

// withoutPauses removes the whole seconds that scripts sleep to give VirtualBox
// time: the stand-in has finished when it returns. Fractions of a second stay,
// because they wait for processes of this machine.
func withoutPauses(t *testing.T) {
	t.Helper()
	bin := t.TempDir()
	if err := os.WriteFile(filepath.Join(bin, "sleep"), []byte("#!/bin/sh\ncase $1 in *.*) exec /bin/sleep \"$1\" ;; esac\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
}

// changes reports whether a call changes anything.
func changes(call string) bool {
	word, rest, _ := strings.Cut(call, " ")
	return !slices.Contains([]string{"--version", "list", "showvminfo", "showmediuminfo", "getextradata", "guestproperty"}, word) || strings.HasPrefix(rest, "delete ")
}

// kinds returns the faults to inject into a call: all of them in a soak test, and otherwise one, for
// one in 16 of the calls that change something and one in 48 of the read-only ones. Those leave the
// same state after any fault.
func kinds(random *rand.Rand, call string) []vboxtest.FaultKind {
	all := []vboxtest.FaultKind{vboxtest.Fails, vboxtest.KilledBefore, vboxtest.KilledAfter}
	random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	of, most := 48, 1
	if changes(call) {
		of, most = 16, len(all)
	}
	if random.IntN(of) >= soak.Cases(1, of) {
		return nil
	}
	return all[:soak.Cases(1, most)]
}

// Whichever call of VBoxManage is refused, or is the last thing that happens
// before everything is killed, the next run makes the lab, or removes it.
func TestUpIsFinishedAfterEveryFault(t *testing.T) {
	b := newSmallBench(t)
	b.afterEveryFault(b.machines, func(left *state) {
		b.up()
		b.expectUp()
		left.restore()
		b.down()
		b.expectGone()
	})
}

func TestDownIsFinishedAfterEveryFault(t *testing.T) {
	b := newSmallBench(t)
	b.up()
	b.afterEveryFault(b.removal, func(*state) {
		b.down()
		b.expectGone()
	})
}

// A recreated machine loses its data. Until it exists again, it stays marked as hrun's.
func TestRemakingIsFinishedAfterEveryFault(t *testing.T) {
	b := newSmallBench(t)
	b.lab.Remake = true
	b.up()
	b.lab.Machines[0].Seed.MetaData += "#\n"
	b.afterEveryFault(b.machines, func(*state) {
		b.up()
		b.expectUp()
	})
}

// afterEveryFault does the work once for each fault that can hit it, always from
// the present state, and then calls finish. Faults that leave equal states share
// one call of finish.
func (b *bench) afterEveryFault(work func() []tasks.Task, finish func(left *state)) {
	b.t.Helper()
	before := b.keep()
	b.Forget(b.t)
	if o := b.run(false, work()); o.err != nil {
		b.t.Fatalf("%v\n%s", o.err, o.said())
	}
	calls, faults, finished := b.Calls(b.t), 0, map[string]bool{}
	random := soak.Random(b.t)
	for i, call := range calls {
		for _, kind := range kinds(random, call) {
			before.restore()
			b.faulted(i+1, call, kind, work)
			faults++
			if left := b.keep(); !finished[left.sum] {
				finished[left.sum] = true
				finish(left)
			}
			if b.t.Failed() {
				b.t.Fatalf("after call %d %s: %s", i+1, kind, call)
			}
		}
	}
	b.t.Logf("%d calls, %d faults, which leave %d states", len(calls), faults, len(finished))
}

// faulted runs with one failing call. If that is a refused change, the run must report it. Otherwise
// any outcome is accepted: a failed probe is repeated after a change, and a lost shell is replaced.
func (b *bench) faulted(number int, call string, kind vboxtest.FaultKind, work func() []tasks.Task) {
	b.t.Helper()
	b.Forget(b.t)
	b.Break(b.t, number, kind)
	if o := b.run(false, work()); kind == vboxtest.Fails && changes(call) && o.err == nil {
		b.t.Errorf("%s was refused, and nothing was said:\n%s", call, o.said())
	}
	b.Forget(b.t)
}

func (b *bench) removal() []tasks.Task {
	return virtualbox.Provider{}.Remove(lab.Lab{Name: b.lab.Name, State: b.lab.State}, false)
}
