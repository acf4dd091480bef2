// Package owner builds scripts that check whether a user and a group exist.
package owner

import (
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Prefixes of unknown names in probe output.
const (
	noUser  = "no user "
	noGroup = "no group "
)

// Look returns a command that prints a line for each part of "user:group" that
// does not exist on the host. root and numeric IDs need no lookup, so it may be
// empty. find(1) resolves names the way chown(1) does, including through LDAP.
func Look(owner string) sh.Script {
	user, group, _ := strings.Cut(owner, ":")
	var look []sh.Script
	for _, x := range []struct{ name, option, none string }{{user, "-user", noUser}, {group, "-group", noGroup}} {
		if x.name != "root" && strings.Trim(x.name, "0123456789") != "" {
			look = append(look, "{ "+sh.Cmd("find", "/", "-prune", x.option, x.name)+" >/dev/null 2>&1 || "+sh.Cmd("echo", x.none+x.name)+"; }")
		}
	}
	return sh.Lines(look...)
}

// Unknown parses the output of Look at the start of got, and returns the
// unknown names, if any, and the rest.
func Unknown(got string) (user, group, rest string) {
	if line, after, ok := strings.Cut(got, "\n"); ok && strings.HasPrefix(line, noUser) {
		user, got = strings.TrimPrefix(line, noUser), after
	}
	if line, after, ok := strings.Cut(got, "\n"); ok && strings.HasPrefix(line, noGroup) {
		group, got = strings.TrimPrefix(line, noGroup), after
	}
	return user, group, got
}
