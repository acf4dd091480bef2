package mount

import (
	"path"
	"slices"
	"strconv"
	"strings"
)

func has(options []string, o string) bool { return slices.Contains(options, o) }

// flags are the options that every file system has, each with the word for its
// opposite, as in mount(8).
var flags = [][2]string{
	{"ro", "rw"}, {"nosuid", "suid"}, {"nodev", "dev"}, {"noexec", "exec"}, {"sync", "async"},
	{"noatime", "relatime"}, {"nodiratime", "diratime"}, {"dirsync", ""}, {"nosymfollow", "symfollow"},
}

// implied maps userspace options to the flags that they imply.
var implied = map[string][]string{
	"user": {"nosuid", "nodev", "noexec"}, "users": {"nosuid", "nodev", "noexec"},
	"owner": {"nosuid", "nodev"}, "group": {"nosuid", "nodev"},
}

// forCommands lists the options that are not passed to the kernel.
var forCommands = []string{
	"defaults", "auto", "noauto", "user", "nouser", "users", "owner", "group", "nofail", "_netdev", "bind", "rbind",
}

// choice is a parsed set of options.
type choice struct {
	set   map[string]bool // explicitly set or cleared flags
	other []string        // file-system-specific options, in order
}

// choose reads the options in order, as a later one wins.
func choose(options []string) choice {
	c := choice{set: map[string]bool{}}
	for _, o := range options {
		for _, f := range implied[o] {
			c.set[f] = true
		}
		flag, isRecursive := strings.CutSuffix(o, recursive)
		if isRecursive && restricts(flag) {
			c.set[flag] = true
		}
		i := slices.IndexFunc(flags, func(f [2]string) bool { return f[0] == o || f[1] == o })
		switch {
		case i >= 0:
			c.set[flags[i][0]] = flags[i][0] == o
		case o == "atime":
			c.set["noatime"] = false
		case !has(forCommands, o) && !strings.HasPrefix(o, "x-") && !strings.HasPrefix(o, "comment="):
			c.other = append(c.other, o)
		}
	}
	if has(options, "strictatime") {
		c.set["noatime"] = false
	}
	return c
}

// words returns the options for mount(8): enabled flags, the opposites of
// cleared flags (of every other flag if all is set), and the remaining options.
func (c choice) words(all bool) []string {
	var words []string
	for _, f := range flags {
		_, named := c.set[f[0]]
		switch {
		case f[0] == "noatime" && has(c.other, "strictatime"):
		case f[0] == "nosymfollow" && !c.set[f[0]]:
		case c.set[f[0]]:
			words = append(words, f[0])
		case (all || named) && f[1] != "":
			words = append(words, f[1])
		}
	}
	return append(words, c.other...)
}

// flags returns the enabled flags.
func (c choice) flags() (on []string) {
	for _, f := range flags {
		if c.set[f[0]] {
			on = append(on, f[0])
		}
	}
	return on
}

// differ returns the current and desired values of flags that differ. If named
// is set, it compares only explicit flags.
func (c choice) differ(live []string, named bool) (was, want []string) {
	for _, f := range flags {
		on, mentioned := c.set[f[0]]
		is := has(live, f[0])
		if is == on || named && !mentioned {
			continue
		}
		word := map[bool]string{true: f[0], false: f[1]}
		if f[1] == "" {
			word[false] = "no " + f[0]
		}
		was, want = append(was, word[is]), append(want, word[on])
	}
	if has(c.other, "strictatime") && has(live, "relatime") {
		was, want = append(was, "relatime"), append(want, "strictatime")
	}
	return was, want
}

// differOwn is like differ for the tmpfs size, btrfs subvolume and overlay
// directories. A mounted tmpfs cannot change its mode or owner.
func (c choice) differOwn(live entry) (was, want []string) {
	same := map[string]func(want, is string) bool{}
	switch live.kind {
	case "tmpfs":
		same["size"] = sameSize
	case "btrfs":
		same["subvol"] = func(want, is string) bool { return path.Clean("/"+want) == is }
		same["subvolid"] = func(want, is string) bool { return want == is || want == "0" && is == "5" }
	case "overlay":
		equal := func(want, is string) bool { return want == is }
		same["lowerdir"], same["upperdir"], same["workdir"] = equal, equal, equal
	}
	for _, o := range c.other {
		key, value, _ := strings.Cut(o, "=")
		i := slices.IndexFunc(live.options, func(l string) bool { return strings.HasPrefix(l, key+"=") })
		if same[key] != nil && i >= 0 && !same[key](value, live.options[i][len(key)+1:]) {
			was, want = append(was, live.options[i]), append(want, o)
		}
	}
	return was, want
}

// once are the options that most file systems ignore in a remount.
var once = []string{"uid", "gid", "umask", "fmask", "dmask", "lowerdir", "upperdir", "workdir"}

// needsUnmount reports whether changing from the old fstab options requires an
// unmount. A named btrfs subvolume that changed is already in differ. A tmpfs
// is never unmounted, because it would lose its contents.
func (c choice) needsUnmount(kind string, differ []string, old string) bool {
	was := choose(strings.Split(old, ","))
	changed := func(key string) bool { return c.value(key) != was.value(key) }
	switch {
	case kind == "tmpfs":
		return false
	case len(differ) > 0:
		return true
	case old == "":
		return false
	}
	return slices.ContainsFunc(once, changed) || c.value("subvol")+c.value("subvolid") == "" && (changed("subvol") || changed("subvolid"))
}

// value returns the value of an option that the file system understands.
func (c choice) value(key string) (value string) {
	for _, o := range c.other {
		if v, ok := strings.CutPrefix(o, key+"="); ok {
			value = v
		}
	}
	return value
}

// sameSize reports whether the sizes match, allowing for rounding to pages of
// up to 64 KiB. Percentages cannot be compared and always match.
func sameSize(want, is string) bool {
	if strings.HasSuffix(want, "%") {
		return true
	}
	w, okWant := parseSize(want)
	i, okIs := parseSize(is)
	return okWant && okIs && i >= w && i-w < 64<<10
}

func parseSize(size string) (n uint64, ok bool) {
	shift := 0
	switch strings.ToLower(size[max(0, len(size)-1):]) {
	case "k":
		shift = 10
	case "m":
		shift = 20
	case "g":
		shift = 30
	}
	if shift > 0 {
		size = size[:len(size)-1]
	}
	n, err := strconv.ParseUint(size, 10, 64)
	return n << shift, err == nil
}
