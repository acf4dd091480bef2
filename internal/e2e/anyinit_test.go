//go:build lab && soak

package e2e_test

import (
	"strings"
	"testing"

	anyinit "github.com/hrun-dev/hrun/tasks/service"
)

// The task and the action of package service must have the same effect under the real systemd.
func TestSoakServiceWithSystemd(t *testing.T) {
	l, node := start(t), nodes[0]
	converge := func(t *testing.T, s anyinit.Service) {
		c, err := s.Plan(l.On(t, node, string(s.Probe())) + "\n")
		if err != nil {
			t.Fatal(err)
		}
		l.On(t, node, string(c.Script()))
	}
	for name, bring := range map[string]func(*testing.T, anyinit.Action){
		"action": func(t *testing.T, a anyinit.Action) { l.On(t, node, string(a.Do())) },
		"task": func(t *testing.T, a anyinit.Action) {
			s := anyinit.Service{Name: a.Name, State: a.State}
			if a.Enable {
				s.Enabled = &a.Enable
			}
			converge(t, s)
		},
	} {
		t.Run(name, func(t *testing.T) {
			l.On(t, node, `name=`+name+`; cat >/etc/systemd/system/$name.service <<END
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sh -c 'echo start >>/run/$name'
ExecReload=sh -c 'echo reload >>/run/$name'
ExecStop=sh -c 'echo stop >>/run/$name'
[Install]
WantedBy=multi-user.target
END`)
			l.On(t, node, string(anyinit.Action{DaemonReload: true}.Do()))
			for _, state := range []anyinit.State{anyinit.Stopped, anyinit.Reloaded, anyinit.Started, anyinit.Reloaded, anyinit.Restarted, anyinit.Stopped} {
				bring(t, anyinit.Action{Name: name, State: state, Enable: state == anyinit.Restarted})
			}
			const want = "start reload stop start stop enabled"
			if got := l.On(t, node, "cat /run/"+name+"; systemctl is-enabled "+name); strings.Join(strings.Fields(got), " ") != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
	if out, err := l.Try(t, node, string(anyinit.Action{Name: "nosuch", State: anyinit.Restarted}.Do())); err == nil {
		t.Errorf("a missing service has been restarted: %s", out)
	}
}
