//go:build lab && soak

package systems_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/sshca"
	"github.com/hrun-dev/hrun/tasks/sh"
)

type everywhere struct{ recipes.Role }

func (e everywhere) Build(p *recipes.Play) error {
	p.Stage("all", p.Inventory.Hosts(), e.Role)
	return nil
}

// testSSHD applies the SSH CA role, which must then notice each conflicting setting.
func testSSHD(t *testing.T, h host) {
	keys := strings.SplitAfter(h.run(`mkdir -p /run/sshd && for key in ca lost; do ssh-keygen -q -t ed25519 -N '' -f /tmp/$key && cat /tmp/$key.pub; done`), "\n")
	inv := recipestest.Inventory(t, "all: {hosts: {one: {ansible_user: root, hrun_ssh_ca: ssh-ca, sshca_groups: [ops]}}}")
	work := recipestest.Build(t, inv, everywhere{sshca.Trust{CA: keys[0], Revoked: keys[1]}}).Stages[0].Hosts[0].Work
	for _, w := range work {
		h.apply(w.Task)
	}
	for _, line := range []string{
		"TrustedUserCAKeys /theirs", "RevokedKeys /theirs", "RevokedKeys none", "AuthorizedPrincipalsFile /theirs", "AuthorizedPrincipalsFile none",
		"AuthorizedPrincipalsCommand /theirs\nAuthorizedPrincipalsCommandUser nobody",
	} {
		h.run(sh.Cmd("echo", line) + " >/etc/ssh/sshd_config.d/10-site.conf")
		var err error
		for i := 0; i < len(work) && err == nil; i++ {
			_, err = h.plan(work[i].Task)
		}
		if keyword := strings.Fields(line)[0]; err == nil || !strings.Contains(strings.ToLower(err.Error()), strings.ToLower(keyword)) {
			t.Errorf("%s: error is %v", line, err)
		}
	}
}
