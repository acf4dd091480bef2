package facts

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// User is the account that hrun uses on a host, after sudo if become is set.
type User struct {
	Name   string   `json:"name"`
	UID    int      `json:"uid"`
	Root   bool     `json:"root"`   // the UID is 0; a container may still restrict it
	Groups []string `json:"groups"` // group names, primary group first
}

// In reports whether the user is a member of the group.
func (u User) In(group string) bool { return slices.Contains(u.Groups, group) }

// Account is the user that tasks run as.
func Account() Fact[User] {
	return Fact[User]{Name: "account", Probe: "id -u && id -un && id -Gn", Parse: parseAccount}
}

func parseAccount(printed string) (User, error) {
	lines := strings.Split(strings.TrimSuffix(printed, "\n"), "\n")
	if len(lines) != 3 {
		return User{}, fmt.Errorf("id printed %q", printed)
	}
	uid, err := strconv.Atoi(lines[0])
	if err != nil {
		return User{}, fmt.Errorf("id printed %q", printed)
	}
	return User{Name: lines[1], UID: uid, Root: uid == 0, Groups: strings.Fields(lines[2])}, nil
}
