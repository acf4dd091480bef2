//go:build linux

package playbook_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// hideTemplates has the hosts find the directory "templates" as "mount", and only there. Their uptime stands
// still, so no chain ends because the machine is slow.
func (l *lab) hideTemplates() {
	testenv.NeedNamespaces(l)
	l.must(os.Mkdir(filepath.Join(l.dir, "mount"), 0o755))
	l.write("uptime", "100.00 100.00\n")
	l.options.Dialers = transport.ByKind{inventory.SSH: local.Prefix(func(inventory.Host) []string {
		const hide = `mount --bind "$0/templates" "$0/mount" && mount -t tmpfs none "$0/templates" &&
mount --bind "$0/uptime" /proc/uptime && exec "$@"`
		return []string{"unshare", "-rm", "sh", "-c", hide, l.dir}
	})}
}

func TestTemplateFollowsReadOnlyCommandsInTheirChain(t *testing.T) {
	t.Parallel()
	const (
		readOnly = ", changed_when: false, check_mode: false"
		rewrite  = "echo new >{{ playbook_dir }}/mount/t.j2"
	)
	for name, c := range map[string]struct {
		command, before, after string // the first command, its keywords, and those of the last one
		log                    string
		trips                  int // with the lock and the probes; 0 means any
	}{
		"read-only":            {"true", readOnly, readOnly, "old", 3},
		"change before":        {rewrite, "", readOnly, "new", 0},
		"hidden change before": {rewrite, ", changed_when: false", readOnly, "new", 0},
		"change after":         {rewrite, readOnly, "", "new", 0},
		"rewritten":            {rewrite, readOnly, readOnly, "old new", 0},
		"control node":         {strings.Replace(rewrite, "mount", "templates", 1), readOnly, readOnly, "new", 0},
		"nearer file":          {"echo new >{{ playbook_dir }}/mount/part", readOnly, readOnly, "old new", 0},
	} {
		t.Run(name, func(t *testing.T) {
			l := newSeriesLab(t, "a")
			l.write("templates/t.j2", "old\n")
			l.write("a/out", "old\n")
			source := "t.j2"
			if name == "nearer file" {
				source = l.write("templates/outer.j2", "{% include ['part', 't.j2'] %}\n")
			}
			if name != "control node" {
				l.hideTemplates()
			}
			a := l.apply(l.play(fmt.Sprintf(`
tasks:
- {name: probe, stat: {path: /}}
- {name: first, shell: %q%s}
- {name: render, template: {src: %s, dest: "{{ dir }}/out"}}
- {name: last, shell: "tee -a {{ dir }}/log <{{ dir }}/out; grep -q %s {{ dir }}/out"%s}`,
				c.command, c.before, source, c.log[len(c.log)-3:], c.after))).Hosts["a"]
			l.expect(l.read("a/log"), c.log)
			if c.trips != 0 && a.Trips != c.trips || a.OK+a.Changed != 4 {
				t.Errorf("%+v: %s", a.Counts, l.results())
			}
		})
	}
}
