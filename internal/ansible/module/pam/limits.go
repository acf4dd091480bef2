package pam

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
)

func limits(c *module.Call) (module.Result, error) {
	c.Require("domain", "limit_type", "limit_item", "value")
	l := limit{
		Domain: c.String("domain"), Type: c.Choice("limit_type", "", "soft", "hard", "-"),
		Item: c.Choice("limit_item", "", "as", "chroot", "core", "cpu", "data", "fsize", "locks", "maxlogins", "maxsyslogins", "memlock",
			"msgqueue", "nice", "nofile", "nproc", "priority", "rss", "rtprio", "sigpending", "stack"),
		Value: c.String("value"), Comment: c.String("comment"), Max: c.Bool("use_max", false), Min: c.Bool("use_min", false),
	}
	switch n, ok := l.amount(l.Value); {
	case l.Max && l.Min:
		c.Invalid("use_min and use_max are mutually exclusive")
	case l.Domain == "" || strings.ContainsAny(l.Domain+l.Value, " \t\n#") || strings.Contains(l.Comment, "\n"):
		c.Invalid("domain and value must be single words, and comment a single line")
	case l.signed() && (!ok || n < -20 || n > 19):
		c.Invalid("the value of %s must be a number from -20 to 19, not %q", l.Item, l.Value)
	case !l.signed() && l.Item != "chroot" && (!ok || n < 0):
		c.Invalid("the value of %s must be unlimited, infinity, -1 or a number from 0 up, not %q", l.Item, l.Value)
	}
	o, err := c.Do(textfile.Edit{Path: cmp.Or(c.String("dest"), "/etc/security/limits.conf"), Editor: l, Backup: c.Bool("backup", false)})
	if err != nil {
		return nil, err
	}
	before, _ := filecall.Edited(o)
	_, line := l.apply(before.Text)
	result := module.Result{"msg": line}
	if backup := filecall.Backup(o); backup != "" {
		result["backup_file"] = backup
	}
	return result, nil
}

// limit edits one limit in limits.conf(5).
type limit struct {
	Domain, Type, Item, Value, Comment string
	Max, Min                           bool // keep a higher, or a lower, value
}

func (l limit) signed() bool { return l.Item == "nice" || l.Item == "priority" }

func (l limit) amount(value string) (float64, bool) {
	if !l.signed() && slices.Contains([]string{"unlimited", "infinity", "-1"}, value) {
		return math.Inf(1), true
	}
	n, err := strconv.ParseFloat(value, 64)
	return n, err == nil && strings.Trim(value, "-0123456789") == ""
}

func (l limit) accepts(value string) bool {
	has, ok := l.amount(value)
	want, _ := l.amount(l.Value)
	return value == l.Value || ok && (l.Max && has >= want || l.Min && has <= want)
}

func (l limit) Edit(old string) (string, error) {
	text, _ := l.apply(old)
	return text, nil
}

// apply also returns the limit's line. Without a Comment, a line that is written gets the
// first comment after any limit so far and a blank line, as it does from Ansible.
func (l limit) apply(old string) (text, own string) {
	comment := l.Comment
	written := func() string {
		fields := []string{l.Domain, l.Type, l.Item, l.Value}
		if comment != "" {
			fields = append(fields, "#"+comment)
		}
		return strings.Join(fields, "\t") + "\n"
	}
	var b strings.Builder
	for line := range strings.Lines(old) {
		rule, remark, _ := strings.Cut(line, "#")
		if rule != "" {
			comment = cmp.Or(comment, remark)
		}
		if f := strings.Fields(rule); len(f) == 4 && f[0] == l.Domain && f[1] == l.Type && f[2] == l.Item {
			if !l.accepts(f[3]) {
				line = written()
			}
			own = line
		}
		b.WriteString(line)
	}
	if own == "" {
		return textfile.Join(textfile.Lines(old)) + written(), written()
	}
	return b.String(), own
}
