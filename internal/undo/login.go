package undo

import (
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
)

// LikelyLogins stands in for the logins that the log of an earlier build lacks. Unless the command line has
// named the user, it tries those whose keys the run has changed, and root. Fields that are not known are empty.
func LikelyLogins(named hostrecord.Login, log *hostrecord.Log) []hostrecord.Login {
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
