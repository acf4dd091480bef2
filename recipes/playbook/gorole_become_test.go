package playbook_test

import (
	"testing"

	"github.com/hrun-dev/hrun/recipes"
)

func TestHandlerOfAGoRoleRunsAsAnotherUser(t *testing.T) {
	l := newSerialLab(t, "a")
	l.sudo(`echo "$4" >>$dir/users; shift 5; exec "$@"`)
	l.goRole("roles/app", func(h *recipes.Host, s *appState) error {
		s.conf(h).Notify(h.Handler("restart", recipes.As("daemon", s.logs("restart"))))
		return nil
	})
	l.apply(l.play("\nroles: [app]"))
	l.expect(l.read("a/users")+" "+l.read("a/log")+l.records(), "daemon restart")
}
