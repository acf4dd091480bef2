package certificate

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/invocation"
	"github.com/hrun-dev/hrun/internal/config/principal"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/sshca"
)

// authorityName returns the name of the SSH CA to use.
func (f *certificateFlags) authorityName(inv *inventory.Inventory) (string, error) {
	var signing, all []string
	for _, h := range inv.Hosts() {
		if c := h.Connection; c.Authority != "" {
			signing = append(signing, c.Authority)
			all = append(append(all, c.Authority), c.Trusted...)
		}
	}
	slices.Sort(signing)
	slices.Sort(all)
	signing, all = slices.Compact(signing), slices.Compact(all)
	switch {
	case len(all) == 0:
		return "", errors.New("no host in the inventory has an SSH CA; set hrun_ssh_ca to the name of the secret with the CA key")
	case f.authority != "" && !slices.Contains(all, f.authority):
		return "", cmderr.Usagef("--authority: no host has %q; choose from %s", f.authority, strings.Join(all, ", "))
	case f.authority == "" && len(signing) > 1:
		return "", cmderr.Usagef("the hosts have several SSH CAs (%s): choose one with --authority", strings.Join(signing, ", "))
	}
	return cmp.Or(f.authority, signing[0]), nil
}

// principals returns what a certificate of the SSH CA needs to log in to the hosts
// of the chosen groups, or to the hosts without groups if none is chosen.
func (f *certificateFlags) principals(inv *inventory.Inventory, ca string) ([]string, error) {
	var all, known []string
	for _, h := range inv.Hosts() {
		if c := h.Connection; c.Authority != ca && !slices.Contains(c.Trusted, ca) {
			continue
		}
		users := f.users
		if len(users) == 0 {
			if err := h.Supported(); err != nil { // the user may be a template
				return nil, err
			}
			users = []string{cmp.Or(h.Connection.User, invocation.CurrentUser())}
		}
		access, err := sshca.AccessOf(h)
		if err != nil {
			return nil, err
		}
		all, known = append(all, f.accepted(access, users)...), append(known, access.Groups...)
	}
	for _, group := range f.groups {
		if !slices.Contains(known, group) {
			return nil, cmderr.Usagef("--group: no host of the SSH CA %q has %q in %s", ca, group, sshca.Groups)
		}
	}
	slices.Sort(all)
	slices.Sort(known)
	switch {
	case len(all) > 0:
		return slices.Compact(all), nil
	case len(f.groups) > 0:
		return nil, cmderr.Usagef("--user: no host of %s has %s in %s", strings.Join(f.groups, ", "), strings.Join(f.users, ", "), sshca.Users)
	}
	return nil, cmderr.Usagef("all hosts have %s: choose from %s with --group", sshca.Groups, strings.Join(slices.Compact(known), ", "))
}

// accepted returns the principals for the users and the chosen groups that one
// host accepts.
func (f *certificateFlags) accepted(by sshca.Access, users []string) []string {
	if len(f.groups) == 0 && len(by.Groups) == 0 {
		return users
	}
	var all []string
	for _, group := range f.groups {
		for _, user := range users {
			if slices.Contains(by.Groups, group) && slices.Contains(by.Users, user) {
				all = append(all, principal.Group(group, user))
			}
		}
	}
	return all
}
