package sshkeys

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
)

var errOtherHost = errors.New("key is for another host: its first field does not match name")

func knownHosts(c *module.Call) (module.Result, error) {
	c.Require("name")
	state := c.Choice("state", "present", "absent")
	k := knownHost{Name: strings.ToLower(c.String("name")), Keys: c.String("key"), Hash: c.Bool("hash_host", false), Absent: state == "absent"}
	keys := k.keys()
	switch {
	case len(keys) == 0 && (!k.Absent || k.Keys != ""):
		c.Invalid("key is missing, or not of the form HOST TYPE KEY")
	case len(keys) > 0 && strings.Contains(k.Name, ","):
		c.Invalid("name must be one host, without commas; use a loop for several")
	case len(keys) > 0 && !slices.ContainsFunc(keys, func(key hostKey) bool { return key.covers(k.Name) }):
		return module.Result{"rc": 1}, errOtherHost
	}
	edit := textfile.Edit{Path: cmp.Or(c.String("path"), "~/.ssh/known_hosts"), Editor: k, ByUmask: true}
	if k.Keys == "" {
		edit.First = `rm -f "$p.old" && ln "$p" "$p.old"` // as ssh-keygen -R does
		edit.Besides = effect.Path.Of(edit.Path + ".old")
	}
	o, err := c.Do(edit)
	before, after := filecall.Edited(o)
	result := module.Result{"name": c.String("name"), "key": c.Value("key"), "hash_host": k.Hash, "state": state, "path": before.Path}
	if text, failed := k.Edit(before.Text); err == nil && failed == nil {
		result["diff"] = map[string]any{"before": before.Text, "after": text, "before_header": before.Path, "after_header": before.Path}
	}
	if after.Kind != "" {
		after.Final.Describe(result)
	}
	return result, err
}

// hostKey is a line of a known_hosts file. It has no kind if it is not a key.
type hostKey struct{ marker, hosts, kind, key string }

func parseHostKey(line string) (k hostKey) {
	f := strings.Fields(line)
	if len(f) > 0 && f[0][0] == '@' {
		k.marker, f = f[0], f[1:]
	}
	if len(f) < 3 || f[0][0] == '#' {
		return hostKey{}
	}
	return hostKey{k.marker, f[0], f[1], f[2]}
}

func (k hostKey) hashed() bool { return strings.HasPrefix(k.hosts, "|1|") }

func hashHost(name string, salt []byte) string {
	mac := hmac.New(sha1.New, salt)
	mac.Write([]byte(name))
	return "|1|" + base64.StdEncoding.EncodeToString(salt) + "|" + base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// covers reports whether ssh(1) would use the key for a host.
func (k hostKey) covers(name string) (covered bool) {
	if k.hashed() {
		salt, err := base64.StdEncoding.DecodeString(strings.Split(k.hosts, "|")[2])
		return err == nil && hashHost(name, salt) == k.hosts
	}
	for pattern := range strings.SplitSeq(strings.ToLower(k.hosts), ",") {
		pattern, negated := strings.CutPrefix(pattern, "!")
		matches := pattern == name
		if strings.ContainsAny(pattern, "*?") {
			matches, _ = regexp.MatchString("^"+strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern))+"$", name)
		}
		if matches && negated {
			return false
		}
		covered = covered || matches
	}
	return covered && k.kind != ""
}

// knownHost edits the keys of a host.
type knownHost struct {
	Name, Keys   string
	Hash, Absent bool
}

// written returns a line of Keys as the file should have it. The salt comes from the line,
// because a plan must not be random.
func (k knownHost) written(line string) string {
	key := parseHostKey(line)
	if !k.Hash || key.hashed() || !key.covers(k.Name) {
		return line
	}
	salt := sha1.Sum([]byte(line))
	return strings.Replace(line, key.hosts+" ", hashHost(k.Name, salt[:])+" ", 1)
}

func (k knownHost) keys() (keys []hostKey) {
	for _, line := range textfile.Lines(k.Keys) {
		if key := parseHostKey(k.written(line)); key.kind != "" {
			keys = append(keys, key)
		}
	}
	return keys
}

// Edit appends a new key, and removes the host's old key of that type.
func (k knownHost) Edit(old string) (string, error) {
	lines, wanted := textfile.Lines(old), k.keys()
	same := func(key hostKey) func(string) bool {
		return func(line string) bool {
			has := parseHostKey(line)
			if has.hashed() && key.hashed() && has.covers(k.Name) {
				has.hosts = key.hosts
			}
			return has == key
		}
	}
	replaced := func(key hostKey) func(string) bool {
		return func(line string) bool {
			has := parseHostKey(line)
			return has.marker == "" && key.marker == "" && has.kind == key.kind && has.covers(k.Name) && key.covers(k.Name) &&
				!slices.ContainsFunc(wanted, func(w hostKey) bool { return same(w)(line) })
		}
	}
	if k.Keys == "" {
		lines = slices.DeleteFunc(lines, func(line string) bool { has := parseHostKey(line); return has.marker == "" && has.covers(k.Name) })
	}
	var comments []string
	for _, line := range textfile.Lines(k.Keys) {
		line = k.written(line)
		switch key := parseHostKey(line); {
		case key.kind == "":
			comments = append(comments, line)
			continue
		case k.Absent:
			lines = slices.DeleteFunc(slices.DeleteFunc(lines, same(key)), replaced(key))
		case !slices.ContainsFunc(lines, same(key)):
			if i := slices.IndexFunc(lines, replaced(key)); i >= 0 {
				lines = slices.Delete(lines, i, i+1)
			}
			lines = append(append(lines, comments...), line)
		}
		comments = nil
	}
	if slices.Equal(lines, textfile.Lines(old)) {
		return old, nil
	}
	return textfile.Join(lines), nil
}
