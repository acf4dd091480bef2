//go:build lab && soak

package playbook_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
)

// initScripts adds scripts that hand their status to systemd, and some that decide before or without it.
const initScripts = `cd /etc/init.d
script() { printf '#!%s\n%s\n' "$2" "$3" >"$1" && chmod +x "$1"; }
unit() { printf '[Service]\n%s\n' "$2" >"/lib/systemd/system/$1.service"; }
library='. /lib/lsb/init-functions'
for name in running idle barred early own suffixed strict; do unit $name 'ExecStart=/bin/sleep infinity'; done
unit broken ExecStart=/bin/false
unit done 'Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true'
for name in running idle barred broken suffixed.sh skipped.dpkg-old; do script $name /bin/sh "$library"; done
script done /bin/bash "$library"
script strict '/bin/sh -e' "$library"
script early /bin/sh "test -x /usr/sbin/removed || exit 0; $library"
script own /bin/sh "SYSTEMCTL_SKIP_REDIRECT=1; $library; exit 3"
script alone /bin/sh 'echo alive'
script unaware /bin/sh 'echo "Usage: $0 start"'
systemctl daemon-reload && systemctl mask barred && systemctl start running early own suffixed strict done || exit
systemctl start broken
until systemctl -q is-failed broken; do sleep 0.1; done`

func TestSoakServiceFactsAgreeWithService(t *testing.T) {
	c := containertest.Start(t, "all: {hosts: {a: {}}}", vm.Parameters{})
	site := onePlay(t, `
    - service_facts:
    - copy:
        dest: /tmp/facts
        content: |
          {% for s in services.values() | selectattr('source', '==', 'sysv') | sort(attribute='name') %}
           [ {{ '+' if s.state == 'running' else '-' }} ]  {{ s.name }}
          {% endfor %}
`)
	c.Sh("a", initScripts)
	c.Apply(site)
	got, want := c.Sh("a", "cat /tmp/facts"), c.Sh("a", "service --status-all 2>/dev/null")
	if got != want {
		t.Errorf("the facts say:\n%s\nbut service says:\n%s", got, want)
	}
	for _, line := range []string{"+ ]  running\n", "- ]  idle\n", "- ]  early\n", "- ]  own\n", "+ ]  alone\n", "+ ]  suffixed.sh\n"} {
		if !strings.Contains(want, line) {
			t.Errorf("service does not say %q:\n%s", line, want)
		}
	}
}

// BenchmarkServiceFacts reports the CPU time of a whole container, which includes that of systemd. The first
// case is the cost of a run itself.
func BenchmarkServiceFacts(b *testing.B) {
	c := containertest.Start(b, "all: {hosts: {a: {}}}", vm.Parameters{})
	c.Sh("a", initScripts)
	milliseconds := func() float64 {
		used, err := strconv.ParseFloat(strings.TrimSpace(c.Sh("a", "cd /sys/fs/cgroup; [ ! -d unified ] || cd unified; sed -n 's/^usage_usec //p' cpu.stat")), 64)
		if err != nil {
			b.Fatal(err)
		}
		return used / 1000
	}
	for _, task := range []string{"ping:", "service_facts:", "command: service --status-all"} {
		site := onePlay(b, "    - "+task+"\n")
		b.Run(task, func(b *testing.B) {
			before := milliseconds()
			for b.Loop() {
				c.Apply(site)
			}
			b.ReportMetric((milliseconds()-before)/float64(b.N), "host-ms/op")
		})
	}
}

// onePlay returns a playbook with one play, whose tasks are indented by four spaces.
func onePlay(t testing.TB, tasks string) playbook.Playbook {
	file := filepath.Join(t.TempDir(), "site.yml")
	if err := os.WriteFile(file, []byte("- hosts: all\n  gather_facts: false\n  tasks:\n"+tasks), 0o600); err != nil {
		t.Fatal(err)
	}
	return playbook.Playbook{Files: []string{file}}
}
