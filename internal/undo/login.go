package undo

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
)

type loginKey struct{}

// WithLogin returns a context for the undo of a run whose command line has named a part of its login.
func WithLogin(ctx context.Context, login hostrecord.Login) context.Context {
	return context.WithValue(ctx, loginKey{}, login)
}

// LikelyLogins stands in for the logins that the log of an earlier build lacks. Unless the command line has
// named the user, it tries those whose keys the run has changed, and root. Fields that are not known are empty.
func LikelyLogins(ctx context.Context, log *hostrecord.Log) []hostrecord.Login {
	named, _ := ctx.Value(loginKey{}).(hostrecord.Login)
	all := []hostrecord.Login{named}
	if named.User != "" {
		return all
	}
	var users []string
	for _, c := range log.Changes {
		for _, e := range c.Entries {
			home, hasKeys := strings.CutSuffix(e.Path, "/.ssh/authorized_keys")
			if hasKeys && e.Before.Type == hostrecord.File {
				users = append(users, path.Base(home))
			}
		}
	}
	for _, user := range slices.Compact(append(users, "root")) {
		all = append(all, hostrecord.Login{User: user, KeyFiles: named.KeyFiles})
	}
	return all
}
