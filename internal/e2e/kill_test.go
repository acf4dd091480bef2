//go:build lab

package e2e_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/recipes/vm/labtest"
)

// Whenever a run is killed, one more run brings everything to the described
// state, every service has been restarted exactly once, with the last
// configuration, and nothing is left of the first run.
func (l lab) killedAtAnyMoment(t *testing.T) {
	l.On(t, "busybox", "true") // before the nodes are inspected concurrently: they share this connection
	var whole time.Duration    // what a run takes
	for version := 1; version <= 2; version++ {
		described := l.describe(t, version)
		began := time.Now()
		if out, code := l.apply(t); code != 0 {
			t.Fatalf("version %d: exit %d\n%s", version, code, out)
		}
		if version > 1 { // the first one installs
			whole = max(whole, time.Since(began))
		}
		everywhere(t, func(host string) error { return l.looksAs(t, host, described) })
	}
	t.Logf("a run takes %s", whole)
	random := soak.Random(t)
	moments := map[string]int{}
	for i := range soak.Cases(2, 100) {
		described := l.describe(t, 3+i)
		moment, began := time.Duration(random.Float64()*float64(whole)), time.Now()
		reached := l.killed(t, moment, l.applied())
		moments[reached]++
		if reached == all {
			whole = time.Since(began) // it is faster by now
		}
		if out, code := l.apply(t, "--lock-wait", "30s"); code != 0 {
			t.Fatalf("kill %d after %s, %s: the next run: exit %d\n%s", i, moment, reached, code, out)
		}
		everywhere(t, func(host string) error {
			if err := l.looksAs(t, host, described); err != nil {
				return fmt.Errorf("kill %d after %s, %s: %w", i, moment, reached, err)
			}
			return nil
		})
		if t.Failed() {
			return
		}
	}
	t.Logf("killed when it had told of %v", moments)
}

// all is what a run reaches that comes to its end before it is killed.
const all = "all"

// describe writes another description of the services, and returns it.
func (l lab) describe(t *testing.T, version int) service {
	t.Helper()
	s := service{Version: version, Data: l.Beside("data")}
	line := fmt.Sprintf("data of version %d\n", version)
	if err := os.WriteFile(s.Data, bytes.Repeat([]byte(line), 2<<20/len(line)), 0o600); err != nil {
		t.Fatal(err)
	}
	parameters := fmt.Sprintf("{service: {version: %d, data: %s}}", version, s.Data)
	if err := os.WriteFile(l.Beside("service.yaml"), []byte(parameters), 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

func (l lab) applied(args ...string) []string {
	return append([]string{"apply", "service", "-e", "@" + l.Beside("service.yaml")}, args...)
}

func (l lab) apply(t *testing.T, args ...string) (string, int) {
	t.Helper()
	out, errs, code := l.Run(t, l.applied(args...)...)
	return out + errs, code
}

// killed starts a run, kills it after some time, and returns the kind of the last task that it has
// reported.
func (l lab) killed(t *testing.T, moment time.Duration, args []string) string {
	t.Helper()
	var out bytes.Buffer
	run := l.Command(t.Context(), append(args, "-o", "json")...)
	run.Stdout = &out
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	timer := time.AfterFunc(moment, func() { _ = run.Process.Kill() })
	err := run.Wait()
	timer.Stop()
	if err == nil {
		return all
	}
	if exit := (*exec.ExitError)(nil); !errors.As(err, &exit) || exit.ExitCode() != -1 {
		t.Fatalf("the run was to be killed: %v\n%s", err, &out)
	}
	last := labtest.Event{Task: "nothing"}
	for events := json.NewDecoder(&out); events.Decode(&last) == nil; { // the last line may be cut short
	}
	kind, _, _ := strings.Cut(last.Task, " ")
	return kind
}

// everywhere looks at all nodes at once.
func everywhere(t *testing.T, look func(host string) error) {
	t.Helper()
	var looks sync.WaitGroup
	for _, host := range nodes {
		looks.Go(func() {
			if err := look(host); err != nil {
				t.Errorf("%s: %v", host, err)
			}
		})
	}
	looks.Wait()
}
