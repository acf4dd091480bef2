package firewalls

import (
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks/command"
)

// countRules prints how many rules "ufw status numbered" has for IPv4 and for IPv6. The ports
// of an application are stored apart, but are one rule.
const countRules = `awk '{ sub(/ comment=.*/, "") }
/^### tuple / { if (NF > 10) $5 = $6 = $8 = ""; if (!seen[FILENAME, $0]++) n[FILENAME ~ /6/]++ }
END { print n[0] + 0, n[1] + 0 }' /etc/ufw/user.rules /etc/ufw/user6.rules 2>/dev/null ||
	{ [ $? != 127 ] || { echo 'awk: not found; install it' >&2; exit 127; }; echo 0 0; }`

// position returns the number that a new rule of ufw gets, or 0 to append it.
func position(c *module.Call) (int, error) {
	insert, anchor := c.Int("insert", 0), c.Choice("insert_relative_to", "zero", "first-ipv4", "last-ipv4", "first-ipv6", "last-ipv6")
	switch {
	case !c.Has("insert") || c.Bool("delete", false):
		return 0, nil
	case anchor == "zero":
		return insert, nil
	case anchor == "first-ipv4":
		return max(insert+1, 1), nil
	}
	o, err := c.Do(command.Read{Name: "count the rules of ufw", Script: countRules})
	if err != nil {
		return 0, err
	}
	var v4, v6 int
	if _, err := fmt.Sscan(o.Stdout, &v4, &v6); err != nil {
		return 0, fmt.Errorf("cannot count the rules of ufw in %q", o.Stdout)
	}
	return max(insert+map[string]int{"last-ipv4": max(v4, 1), "first-ipv6": v4 + 1, "last-ipv6": v4 + max(v6, 1)}[anchor], 1), nil
}
