package playbook_test

import (
	"context"
	"errors"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/runner/transport"
)

// withoutSSH makes every host unreachable that is not local.
func (l *lab) withoutSSH() *lab {
	l.options.Dialers = transport.ByKind{inventory.SSH: refusing{}}
	return l
}

type refusing struct{}

func (refusing) Dial(context.Context, inventory.Host) (transport.Conn, error) {
	return nil, errors.Join(transport.ErrLoginRefused, errors.New("no way in"))
}

func TestIgnoreUnreachableGoesOn(t *testing.T) {
	l := newLab(t, "a").withoutSSH()
	l.apply(l.play(`
tasks:
- {name: own, command: "true", vars: {ansible_connection: ssh}, ignore_unreachable: true, register: own}
- {name: delegated, command: "true", delegate_to: down.invalid, ignore_unreachable: true, loop: [1, 2], register: other}
- {name: results, assert: {that: [own is unreachable, own is not failed, "other.results | select('unreachable') | length == 2"]}}
- {name: reached, command: "true"}`))
	l.expect(l.results(), "own=rescued delegated (item=1)=rescued delegated (item=2)=rescued results=ok reached=changed")
}

func TestUnreachableHostStopsUnlessThatIsIgnored(t *testing.T) {
	t.Parallel()
	for name, task := range map[string]string{
		"own":       `{command: "true", vars: {ansible_connection: ssh}, ignore_errors: true}`,
		"delegated": `{command: "true", delegate_to: down.invalid}`,
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "a").withoutSSH()
			l.fails("no way in", l.play("\ntasks:\n- "+task+"\n- shell: echo ran >{{ dir }}/log"))
			l.expect(l.read("a/log"), "")
		})
	}
}

func TestClearHostErrorsReadmitsAnUnreachableHost(t *testing.T) {
	l := newLab(t, "a", "b").withoutSSH()
	book := l.play(`
tasks:
- {command: "true", vars: {ansible_connection: ssh}, when: inventory_hostname == 'a'}
- meta: clear_host_errors`)
	book.Files = append(book.Files, l.write("next.yml", `[{hosts: a, gather_facts: false, tasks: [{shell: "echo back >{{ dir }}/log"}]}]`))
	if result := l.apply(book); result.Hosts["a"].Unreachable {
		t.Error("the host still counts as unreachable")
	}
	l.expect(l.read("a/log"), "back")
}

func TestFailureAfterClearHostErrorsCounts(t *testing.T) {
	l := newLab(t, "a")
	l.fails("second", l.play(`
tasks:
- {block: [fail: msg=first], always: [meta: clear_host_errors]}
- fail: msg=second`))
}
