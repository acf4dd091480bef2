package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/local"
)

func TestTasksHaveTheUmaskOfTheLogin(t *testing.T) {
	l := newLab(t, "a")
	strict := local.Prefix(func(inventory.Host) []string { return []string{"sh", "-c", `umask 027; exec "$@"`, "sh"} })
	l.options.Dialers = transport.ByKind{inventory.Local: strict}
	l.apply(l.play("\ntasks: [shell: 'umask >{{ dir }}/log']"))
	l.expect(l.read("a/log"), "0027")
}
