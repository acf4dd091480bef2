//go:build lab && soak

package e2e_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/soak"
)

// Whenever a playbook is killed, one more run finishes it: the handler has seen the last files, and
// no process, temporary file or pending handler is left.
func TestSoakKilledPlaybook(t *testing.T) {
	l := start(t)
	site, err := filepath.Abs("testdata/killed/site.yml")
	if err != nil {
		t.Fatal(err)
	}
	arguments := func(version int) []string {
		return []string{"apply", site, "-e", fmt.Sprint("version=", version), "--lock-wait", "30s"}
	}
	finish := func(version int, after string) time.Duration {
		began := time.Now()
		if out, errs, code := l.Run(t, arguments(version)...); code != 0 {
			t.Fatalf("%s: exit %d\n%s%s", after, code, out, errs)
		}
		took := time.Since(began)
		everywhere(t, func(host string) error {
			script := `echo $(cat /srv/loaded /srv/stamp?); ls -A /srv/killed | wc -l; sudo ls /var/lib/hrun/owed
for i in $(seq 50); do pgrep -x python3 >/dev/null || break; sleep 0.1; done; pgrep -ax python3 | cut -c1-80`
			want := fmt.Sprintf("22 %d %[1]d %[1]d %[1]d\n22\n", version)
			if host == "node01" {
				script, want = script+"; cat /srv/told-*", want+strings.Repeat(fmt.Sprintln(version), len(nodes))
			}
			if got, err := l.Try(t, host, script); err != nil || got != want {
				return fmt.Errorf("%s: %v\n%s", after, err, differing(want, got))
			}
			return nil
		})
		return took
	}
	l.On(t, "busybox", "true") // the nodes are inspected through this connection
	finish(1, "the first run")
	whole, random, moments := finish(2, "the second run"), soak.Random(t), map[string]int{}
	for i := 0; i < 40 && !t.Failed(); i++ {
		moment := time.Duration(random.Float64() * float64(whole))
		reached := l.killed(t, moment, arguments(3+i))
		moments[reached]++
		finish(3+i, fmt.Sprintf("kill %d after %s, at %s", i, moment, reached))
	}
	t.Logf("killed when it had told of %v", moments)
}
