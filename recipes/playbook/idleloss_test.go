package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

// Nothing is due between the loss and the command, so no probe can find it.
func TestShellThatEndedWhileIdleIsReplaced(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.play(`
tasks:
- shell: 'read -r s </proc/self/stat; set -- $s; echo $5 >{{ dir }}/shell'
- shell: 'read -r pid <{{ dir }}/shell; kill -9 $pid; while [ -e /proc/$pid ]; do sleep 0.1; done'
  delegate_to: localhost
- shell: echo next >>{{ dir }}/log`))
	l.expect(l.read("a/log"), "next")
}

// The shells that are open when the file "cut" gets a line lose their next program, and only then end.
func TestSilentLossDuringAPauseIsFoundBeforeACommand(t *testing.T) {
	const link = `cut=$1; shift; before=$(cat $cut)
while IFS= read -r line; do [ ! -s $cut ] || [ -n "$before" ] || break; printf '%s\n' "$line"; done | "$@"`
	l := newLab(t, "a")
	cut := l.write("a/cut", "")
	l.options.Dialers = transport.ByKind{inventory.Local: local.Prefix(func(inventory.Host) []string {
		return []string{"sh", "-c", link, "sh", cut}
	})}
	l.apply(l.play(`
tasks:
- shell: echo now >{{ dir }}/cut
  register: cut
- pause: {seconds: 1}
  when: cut.stdout == ''
- shell: echo next >>{{ dir }}/log`))
	l.expect(l.read("a/log"), "next")
}
