//go:build soak

package faults_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

// roundsPerLayout is enough for each fault to occur in each layout that can have it.
const roundsPerLayout = 15

// layout is a kind of cluster.
type layout struct {
	name, recipe string
	nodes        []string
	arbiter      bool
	changes      []string // the settings that a round may switch
}

func layouts() []layout {
	two := []string{"node1", "node2"}
	hapx := []string{"crypto_hash", "auth_key", "wait_for_all", "token", "haproxy", "moved_vip", "extra_vip"}
	return []layout{
		{"two", "hapx", two, false, hapx},
		{"arbiter", "hapx", two, true, hapx},
		{"three", "hapx", []string{"node1", "node2", "node3"}, false, append(slices.Clone(hapx), "node3_removed")},
		{"vrrp", "vrrp", two, false, []string{"password", "priorities", "haproxy", "moved_vip", "extra_vip"}},
	}
}

// settings are the switches of testdata/lab.yaml.tmpl.
type settings map[string]bool

// The addresses that testdata/lab.yaml.tmpl may use as VIPs.
const firstVIP, movedVIP, extraVIP, farVIP = "192.168.4.20", "192.168.4.19", "192.168.4.18", "192.168.5.20"

func everyVIP() []string { return []string{firstVIP, movedVIP, extraVIP, farVIP} }

// vips returns the VIPs, the main one first.
func (s settings) vips() []string {
	all := []string{firstVIP}
	if s["moved_vip"] {
		all[0] = movedVIP
	}
	if s["extra_vip"] {
		all = append(all, extraVIP)
	}
	if s["far_vip"] {
		all = append(all, farVIP)
	}
	return all
}

// round is a change that is interrupted, and a fault that follows.
type round struct {
	number int
	before settings
	change string // the setting that is switched
	step   string // when hrun is killed: a percentage of the planned changes, or part of a task's name
	fault  fault
	victim string // "active", or "passive" or "passive2" for the first or last other node
}

// String returns the number, followed by the form that HRUN_ROUNDS takes.
func (r round) String() string {
	to := "on"
	if r.before[r.change] {
		to = "off"
	}
	name := fmt.Sprintf("%02d,%s=%s,%s,%s,%s", r.number, r.change, to, r.step, r.fault.name, r.victim)
	if r.before["slow_timer"] {
		name += ",slow_timer"
	}
	return name
}

func (r round) after() settings {
	s := maps.Clone(r.before)
	s[r.change] = !s[r.change]
	return s
}

// plan returns the rounds in HRUN_ROUNDS, or else random ones. Each starts from the
// settings that the previous one has left, which saves an apply.
func (l layout) plan(random *rand.Rand) (rounds []round, err error) {
	if given := os.Getenv("HRUN_ROUNDS"); given != "" {
		return l.parse(given)
	}
	changes, kinds := deck(random, l.changes), deck(random, l.faults())
	victims := deck(random, []string{"active", "active", "active", "passive", "passive"})
	// In half of the rounds, the nodes do not end maintenance mode before the operator has to.
	now, slow := settings{}, random.IntN(2) == 0
	for i := range roundsPerLayout {
		r := round{number: i + 1, before: now, change: "node3_removed", step: fmt.Sprint(random.IntN(100), "%"), fault: kinds(), victim: victims()}
		if !now["node3_removed"] { // or else it returns at once
			r.change = changes()
		}
		if r.victim == "passive" && len(l.nodes) > 2 && random.IntN(2) == 0 {
			r.victim = "passive2"
		}
		if r.fault.needsActive(l) {
			r.victim = "active"
		}
		r.before["far_vip"] = r.fault.nic == farNIC
		r.before["slow_timer"] = l.recipe == "hapx" && slow == (i < roundsPerLayout/2)
		rounds, now = append(rounds, r), r.after()
	}
	return rounds, nil
}

// deck returns a function that deals cards in random order, and shuffles them again when
// all are dealt. Unlike dice, it covers all cases in a short series.
func deck[T any](random *rand.Rand, cards []T) func() T {
	var left []int
	return func() T {
		if len(left) == 0 {
			left = random.Perm(len(cards))
		}
		card := cards[left[0]]
		left = left[1:]
		return card
	}
}

// parse reads rounds such as "auth_key=on,40%,crash,active", separated by semicolons.
// It leaves out those whose change or fault belongs to another layout.
func (l layout) parse(text string) (rounds []round, err error) {
	for i, one := range strings.Split(text, ";") {
		fields := strings.Split(strings.TrimSpace(one), ",")
		slow := len(fields) == 5 && fields[4] == "slow_timer"
		if len(fields) != 4 && !slow {
			return nil, fmt.Errorf("HRUN_ROUNDS: %q: want CHANGE=on|off,STEP,FAULT,NODE[,slow_timer]", one)
		}
		change, to, _ := strings.Cut(fields[0], "=")
		kind := slices.IndexFunc(faults(), func(f fault) bool { return f.name == fields[2] })
		known := slices.ContainsFunc(layouts(), func(l layout) bool { return slices.Contains(l.changes, change) })
		if !known || to != "on" && to != "off" || kind < 0 || !slices.Contains([]string{"active", "passive", "passive2"}, fields[3]) {
			return nil, fmt.Errorf("HRUN_ROUNDS: %q has an unknown change, fault or node", one)
		}
		if f := faults()[kind]; slices.Contains(l.changes, change) && (f.in == nil || f.in(l)) {
			rounds = append(rounds, round{i + 1, settings{change: to == "off", "far_vip": f.nic == farNIC, "slow_timer": slow}, change, fields[1], f, fields[3]})
		}
	}
	return rounds, nil
}

func TestSoakSeriesHasEveryFault(t *testing.T) {
	for _, l := range layouts() {
		if n := len(l.faults()); n > roundsPerLayout {
			t.Errorf("%s has %d faults, but only %d rounds", l.name, n, roundsPerLayout)
		}
	}
}
