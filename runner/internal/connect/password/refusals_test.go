package password

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hrun-dev/hrun/inventory"
)

var typed = inventory.Become{Enabled: true, Password: "word"}

// Each host asks at once and takes a second to answer. The outcomes are in the order of the attempts,
// and the last one repeats.
func TestPasswordIsTriedBeforeAllGetIt(t *testing.T) {
	for _, tt := range []struct {
		name     string
		hosts    string
		outcomes []Outcome
		want     string // the second of each attempt
	}{
		{"right", "a b c d e", []Outcome{Accepted}, "0 1 1 1 1"},
		{"wrong", "a b c d e", []Outcome{Wrong}, "0 1"},
		{"wrong in other words", "a b c d e", []Outcome{Failed}, "0 1"},
		{"one host has another", "a b c d e", []Outcome{Wrong, Accepted}, "0 1 2 2 2"},
		{"hosts hang", "a b c d e", []Outcome{Interrupted}, "0 1 2 2 2"},
		{"shells of one host", "a a a", []Outcome{Wrong}, "0"},
		{"shells of a host that hangs", "a a a", []Outcome{Interrupted}, "0"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var all Refusals
			var mu sync.Mutex
			var sent []string
			var hosts sync.WaitGroup
			start := time.Now()
			for name := range strings.FieldsSeq(tt.hosts) {
				hosts.Go(func() {
					login := all.Of(inventory.Host{Name: name})
					if login.Begin(t.Context(), typed) != nil {
						return
					}
					mu.Lock()
					outcome := tt.outcomes[min(len(sent), len(tt.outcomes)-1)]
					sent = append(sent, fmt.Sprint(time.Since(start).Seconds()))
					mu.Unlock()
					time.Sleep(time.Second)
					login.Finish(typed, outcome)
				})
			}
			hosts.Wait()
			if got := strings.Join(sent, " "); got != tt.want {
				t.Errorf("%s: it was sent at %s, want %s", tt.name, got, tt.want)
			}
		})
	}
}

func TestPasswordThatHasWorked(t *testing.T) {
	elsewhere := typed
	elsewhere.User = "app"
	for _, tt := range []struct {
		then     inventory.Become
		outcome  Outcome
		attempts int
	}{
		{typed, Wrong, 1},
		{typed, Failed, 1},
		{typed, Interrupted, 2},
		{elsewhere, Wrong, 1},
		{elsewhere, Failed, 2},
	} {
		login := (&Refusals{}).Of(inventory.Host{Name: "a"})
		if err := login.Begin(t.Context(), typed); err != nil {
			t.Fatal(err)
		}
		login.Finish(typed, Accepted)
		attempts := 0
		for ; attempts < 5 && login.Begin(t.Context(), tt.then) == nil; attempts++ {
			login.Finish(tt.then, tt.outcome)
		}
		if attempts != tt.attempts {
			t.Errorf("%+v: %d attempts", tt, attempts)
		}
	}
}
