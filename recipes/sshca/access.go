package sshca

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/principal"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/condition"
	"github.com/hrun-dev/hrun/tasks/expect"
	"github.com/hrun-dev/hrun/tasks/file"
)

// The host variables that [AccessOf] reads. Both are lists.
const (
	Groups = "sshca_groups"
	Users  = "sshca_users"
)

// principalsDir has a file for each user; see AuthorizedPrincipalsFile in
// sshd_config(5).
const principalsDir = "/etc/ssh/hrun_principals"

// Access says which certificates a host accepts. [Trust] enforces it. The zero
// value accepts every certificate that names the user.
type Access struct {
	Groups []string // a certificate must be for one of these; sorted
	Users  []string // users that certificates can log in as, if Groups is set; sorted
}

var (
	groupName = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.-]*$`)
	userName  = lazyregexp.New(`^[A-Za-z0-9_][A-Za-z0-9_.@-]*$`)
)

// AccessOf reads the variables [Groups] and [Users] of a host, and adds the user
// that hrun logs in as. It returns an error for an invalid name, and for a host
// whose groups could lock hrun out.
func AccessOf(h inventory.Host) (Access, error) {
	var a Access
	if err := errors.Join(h.Decode(Groups, &a.Groups), h.Decode(Users, &a.Users)); err != nil || len(a.Groups) == 0 {
		return Access{}, err
	}
	if h.Connection.Authority == "" || h.Connection.User == "" {
		return Access{}, fmt.Errorf("host %s: %s needs hrun_ssh_ca and ansible_user, so that hrun can still log in", h.Name, Groups)
	}
	a.Groups, a.Users = set(a.Groups), set(append(a.Users, h.Connection.User))
	for _, group := range a.Groups {
		if !groupName().MatchString(group) {
			return Access{}, fmt.Errorf("host %s: %s: invalid name %q; use letters, digits and ._-", h.Name, Groups, group)
		}
	}
	for _, user := range a.Users {
		if !userName().MatchString(user) {
			return Access{}, fmt.Errorf("host %s: invalid user name %q; use letters, digits and ._@-", h.Name, user)
		}
	}
	return a, nil
}

func set(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// Principal returns the narrowest entry for [Certificate].Users that logs in to
// such a host as the user. With one group, it opens all hosts in that group. With
// none or several, it opens only hosts that have exactly the same groups.
func (a Access) Principal(user string) string {
	if len(a.Groups) == 0 {
		return user
	}
	return principal.Group(strings.Join(a.Groups, "+"), user)
}

// files returns the task that writes the principals of each user.
func (a Access) files() tasks.Task {
	tree := file.Tree{Path: principalsDir, Owner: "root:root", Purge: true}
	for _, user := range a.Users {
		accepted := []string{principal.Hrun(user), a.Principal(user)}
		for _, group := range a.Groups {
			accepted = append(accepted, principal.Group(group, user))
		}
		tree.Entries = append(tree.Entries, file.Entry{Name: user, Body: strings.Join(set(accepted), "\n") + "\n"})
	}
	return tree
}

// principalsUsable fails if sshd has another source of principals, which would
// bypass the groups or be replaced by them. It also fails if sshd would ignore the
// files (StrictModes), because no certificate would log in any more.
func principalsUsable() tasks.Task {
	return expect.That{Condition: condition.Command{
		Name: "sshd can take its principals from " + principalsDir,
		Script: readSettings + `taken() { echo "sshd already has $1 $value: remove that setting, or ` + Groups + `"; exit 1; }
` + setting("AuthorizedPrincipalsFile") + `case $value in none|` + principalsDir + `/%u) ;; *) taken authorizedprincipalsfile ;; esac
` + setting("AuthorizedPrincipalsCommand") + `[ "$value" = none ] || taken authorizedprincipalscommand
unsafe=$(find / /etc/ /etc/ssh/ -prune \( ! -user 0 -o -perm -020 -o -perm -002 -o ! -perm -001 \) -print) || exit 2
[ -z "$unsafe" ] || { echo "sshd would refuse all certificates: want owner root and mode 0755 for" $unsafe; exit 1; }`,
	}}
}
