package sshca

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// sshd uses the first value of a setting, even if that is "none".
func TestOverriddenRestrictionFails(t *testing.T) {
	t.Parallel()
	h, _ := machine(t)
	inv := recipestest.Inventory(t, "all: {hosts: {node: {ansible_user: root, hrun_ssh_ca: ssh-ca, sshca_groups: [ops]}}}")
	trust := Trust{CA: login(t, "/x", nil).Authority.PublicKey(), Revoked: derived(t, "ann").Public}
	work := recipestest.Build(t, inv, everywhere{trust}).Stages[0].Hosts[0].Work
	for _, w := range work {
		if _, r := h.Apply(w.Task); r.Err() != nil {
			t.Fatalf("%s: %v", w.Task, r.Err())
		}
	}
	for _, setting := range []string{"AuthorizedPrincipalsFile", "RevokedKeys"} {
		if err := h.Run(sh.Cmd("echo", setting, "none") + " >" + dropIns + "/10-site.conf").Err(); err != nil {
			t.Fatal(err)
		}
		var err error
		for i := 0; i < len(work) && err == nil; i++ {
			_, err = h.Plan(work[i].Task)
		}
		if err == nil || !strings.Contains(err.Error(), setting) {
			t.Errorf("error is %v, want one about %s", err, setting)
		}
	}
}
