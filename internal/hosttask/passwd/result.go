package passwd

import (
	"cmp"
	"strconv"
)

// Foretell adds what a planned change is certain to leave.
func (a account) Foretell(result map[string]any, got string) {
	before, _ := parse(got)
	if before.exists {
		result["uid"], result["comment"], result["home"], result["shell"] = integer(before.uid), before.comment, before.home, before.shell
		result["group"] = integer(before.gid)
	}
	if g, ok := before.group(a.Group); g.gid == unnumbered {
		delete(result, "group")
	} else if ok {
		result["group"] = integer(g.gid)
	}
	if a.UID != "" {
		result["uid"] = integer(a.UID)
	}
	if a.Comment != nil {
		result["comment"] = *a.Comment
	}
	if a.Shell != nil {
		result["shell"] = cmp.Or(before.more["shell"], *a.Shell)
	}
	if a.Home.Path != "" {
		result["home"] = before.more["target"]
	}
}

// integer converts a number of passwd(5) or group(5) for a result.
func integer(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}

// Exists reports whether the output of a probe has the user.
func Exists(got string) bool {
	now, _ := parse(got)
	return now.exists
}

// Describe adds the user in the output of a probe to a module's result.
func (a account) Describe(result map[string]any, got string) error {
	now, err := parse(got)
	result["uid"], result["group"] = integer(now.uid), integer(now.gid)
	result["comment"], result["home"], result["shell"] = now.comment, now.home, now.shell
	if a.Key.File != "" {
		result["ssh_key_file"], result["ssh_fingerprint"], result["ssh_public_key"] = now.more["keyfile"], now.more["fingerprint"], now.more["public"]
	}
	return err
}

// Number returns the group's GID in the output of a probe, if it is there.
func (g group) Number(got string) (gid int, exists bool, err error) {
	now, err := parse(got)
	e, exists := now.group(g.Name)
	return integer(e.gid), exists, err
}
