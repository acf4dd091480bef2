package inventory

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/hrun-dev/hrun/internal/config/roster"
)

func TestRostersDoNotShareWhatTheyAdd(t *testing.T) {
	inv, err := Parse("hosts.ini", []byte("a\nb\nc\n[web]\nd\ne\nf\n"))
	if err != nil {
		t.Fatal(err)
	}
	must := func(changed bool, err error) {
		t.Helper()
		if !changed || err != nil {
			t.Fatalf("changed is %t, and the error %v", changed, err)
		}
	}
	first, second := roster.Unwrap(inv.Roster(Host{})), roster.Unwrap(inv.Roster(Host{}))
	must(first.Add("x", []string{"web"}, nil))
	must(second.Add("y", []string{"web"}, nil))
	must(first.Group("b", "web", nil))
	snapshot := first.Snapshot()
	must(first.Group("a", "web", nil))
	for want, r := range map[string]roster.Roster[Host]{
		"[a b c d e f x] [d e f x a b] [web] true": first,
		"[a b c d e f x] [d e f x b] [] true":      snapshot,
		"[a b c d e f y] [d e f y] [] false":       second,
		"[a b c d e f] [d e f] [] false":           roster.Unwrap(inv.Roster(Host{})),
	} {
		web, _ := r.Members("web")
		a, _ := r.Host("a")
		_, hasX := r.Host("x")
		if got := fmt.Sprint(r.Names(), web, a.Groups, hasX); got != want {
			t.Errorf("a roster has %s, want %s", got, want)
		}
	}
}

// A run makes dozens of rosters.
func TestARosterCopiesNoHosts(t *testing.T) {
	const hosts, rosters = 5000, 100
	inv, err := Parse("hosts.ini", fmt.Appendf(nil, "[web]\nh[1:%d]\n", hosts))
	if err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range rosters {
		_, listed := roster.Unwrap(inv.Roster(Host{})).Host("h1")
		if !listed || len(roster.Hosts(inv)) != hosts {
			t.Fatal("hosts are missing")
		}
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / rosters; each > 4*hosts {
		t.Errorf("a roster of %d hosts allocates %d bytes", hosts, each)
	}
}
