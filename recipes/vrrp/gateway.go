package vrrp

import (
	"net/netip"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/keepalived"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// gateway checks that the gateway responds, because the node could otherwise never
// hold the VIP.
func (r Recipe) gateway() recipes.Role {
	return recipes.RoleFunc(func(h *recipes.Host) error {
		if r.Gateway.IsValid() {
			user := r.Router.WithDefaults().ScriptUser
			h.Do(keepalived.Reaches(r.Gateway).Needs(user)...)
			h.Do(AnswersUser(r.Gateway, user))
		}
		return nil
	})
}

// Answers expects the gateway to answer one of three pings from the host. The
// result is unknown until ping(8) is installed.
func Answers(gateway netip.Addr) expect.That { return answers(gateway, "") }

// AnswersUser is like [Answers], but pings as the user that runs keepalived's scripts,
// who may lack the permission. It needs root.
func AnswersUser(gateway netip.Addr, user string) expect.That {
	// Unlike runuser, setpriv opens no PAM session.
	return answers(gateway, sh.Cmd("setpriv", "--reuid="+user)+` --regid="$(`+sh.Cmd("id", "-g", "--", user)+`)" --clear-groups `)
}

func answers(gateway netip.Addr, prefix sh.Script) expect.That {
	return expect.That{Condition: condition.Command{
		Name: "the gateway " + gateway.String() + " answers",
		Script: `command -v ping >/dev/null || exit 0
said=$(` + prefix + sh.Cmd("ping", "-n", "-q", "-c", "3", "-i", "0.2", "-W", "1", gateway.String()) + ` 2>&1)
case $? in
0) exit 0 ;;
1) echo "it did not answer to three pings of this node, which would never hold the VIP; name another gateway, or none"; exit 1 ;;
*) printf '%s\n' "$said" >&2; exit 2 ;;
esac`,
	}}
}
