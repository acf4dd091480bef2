// Package owner builds scripts that check whether a user and a group exist.
package owner

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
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
		if named(x.name) {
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

// Lacking is the reverse of [Unknown]: it returns what Look prints about unknown names.
func Lacking(user, group string) (lines string) {
	if user != "" {
		lines = noUser + user + "\n"
	}
	if group != "" {
		lines += noGroup + group + "\n"
	}
	return lines
}

// Accounts returns the parts of "user:group" that Look looks up.
func Accounts(owner string) (all []effect.Resource) {
	user, group, _ := strings.Cut(owner, ":")
	if named(user) {
		all = effect.User.Of(user)
	}
	if named(group) {
		all = append(all, effect.Group.Of(group)...)
	}
	return all
}

// named reports whether an account may not exist.
func named(name string) bool {
	return name != "root" && name != "-" && strings.Trim(name, "0123456789") != ""
}
