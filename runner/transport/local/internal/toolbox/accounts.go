package toolbox

import (
	"cmp"
	"fmt"
	"os"
	"os/user"
	"strconv"
	"strings"
)

// unknown is what GNU stat(1) prints for an ID without a name.
const unknown = "UNKNOWN"

func userName(uid uint32) string {
	if u, err := user.LookupId(fmt.Sprint(uid)); err == nil {
		return u.Username
	}
	return unknown
}

func groupName(gid uint32) string {
	if g, err := user.LookupGroupId(fmt.Sprint(gid)); err == nil {
		return g.Name
	}
	return unknown
}

// find looks up a name or a number.
func find[T any](key string, byName, byID func(string) (T, error)) (T, error) {
	if _, err := strconv.Atoi(key); err == nil {
		return byID(key)
	}
	return byName(key)
}

// ownerIDs resolves USER[:GROUP]. A missing part is -1, as for chown(2).
func ownerIDs(owner string) (uid, gid int, err error) {
	name, group, _ := strings.Cut(owner, ":")
	if u, err := user.Lookup(name); err == nil {
		name = u.Uid
	}
	if g, err := user.LookupGroup(group); err == nil {
		group = g.Gid
	}
	uid, noUser := strconv.Atoi(cmp.Or(name, "-1"))
	gid, noGroup := strconv.Atoi(cmp.Or(group, "-1"))
	if noUser != nil || noGroup != nil {
		return 0, 0, fmt.Errorf("unknown owner %s", owner)
	}
	return uid, gid, nil
}

// getent passwd|group|hosts|ahosts KEY
//
// macOS keeps its accounts in a directory service, not in /etc. Go's library reveals neither
// the members of a group nor the shell of another user.
func getent(args []string) error {
	if len(args) < 2 {
		return errOther
	}
	keys, _ := operands(args[1:])
	if len(keys) != 1 {
		return errOther
	}
	var entry []string
	switch args[0] {
	case "hosts", "ahosts":
		return printHosts(keys[0], args[0] == "ahosts")
	case "passwd":
		if u, err := find(keys[0], user.Lookup, user.LookupId); err == nil {
			entry = []string{u.Username, "x", u.Uid, u.Gid, u.Name, u.HomeDir, ""}
			if u.Uid == strconv.Itoa(os.Getuid()) {
				entry[6] = os.Getenv("SHELL")
			}
		}
	case "group":
		if g, err := find(keys[0], user.LookupGroup, user.LookupGroupId); err == nil {
			entry = []string{g.Name, "x", g.Gid, ""}
		}
	default:
		return errOther
	}
	if entry == nil {
		return status(2)
	}
	_, err := fmt.Println(strings.Join(entry, ":"))
	return err
}
