package bridge

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
)

const testLibrary = "UEsDBlibrary"

func testPayload() payload { return payload{command: "python3", library: testLibrary} }

// newShells is a host on which each script gets a new shell.
type newShells struct {
	module.Host
	trips int
}

func (h *newShells) Do(ts ...tasks.Task) (module.Outcome, error) {
	h.trips++
	if !strings.Contains(string(ts[0].(relayed).Script), testLibrary) {
		return module.Outcome{Stdout: fmt.Sprintf("\x00hrun-python lacks %d\n\n0", h.trips)}, nil
	}
	return module.Outcome{Stdout: fmt.Sprintf("{}\x00hrun-python started %d 7\nwarning\n0", h.trips)}, nil
}

func TestLostResidentsCostFewRoundTrips(t *testing.T) {
	host := &newShells{}
	r := relay{host: host, residents: new(fleet).of(Target{})}
	for range 100 {
		if got, err := r.module(testPayload()); err != nil || got != (output{0, "{}", "warning"}) {
			t.Fatalf("got %+v, %v", got, err)
		}
	}
	if host.trips != 106 || len(r.residents.all) != maxShells {
		t.Errorf("%d round trips, and %d shells are remembered", host.trips, len(r.residents.all))
	}
}

// A worker that takes over a run knows of no resident, but gets the output of one.
func TestReplayReadsTheOutputOfAResident(t *testing.T) {
	for _, rs := range []*residents{nil, new(fleet).of(Target{})} {
		r := relay{host: recorded{stdout: "out\x00err\n3\x00hrun-python runs 5\n\n0"}, residents: rs}
		for range 2 {
			if got, err := r.module(testPayload()); err != nil || got != (output{3, "out", "err"}) {
				t.Errorf("got %+v, %v", got, err)
			}
		}
	}
}

type recorded struct {
	module.Host
	stdout string
}

func (h recorded) Do(...tasks.Task) (module.Outcome, error) {
	return module.Outcome{Stdout: h.stdout}, nil
}

func TestFewLocalHostsHaveResidents(t *testing.T) {
	var f fleet
	for i := range maxLocal + 1 {
		if got := f.of(Target{Name: fmt.Sprint(i), Local: true}); (got != nil) != (i < maxLocal) {
			t.Errorf("host %d has %v", i, got)
		}
	}
	if f.of(Target{Name: "0", Local: true}) == nil || f.of(Target{Name: "remote"}) == nil {
		t.Error("a host has lost its residents")
	}
}
