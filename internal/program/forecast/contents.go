package forecast

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// contents is what the packages of an installation consist of. Their files are known exactly. What
// their scripts and services create is not, so every hint at a path counts.
type contents struct {
	files   string // each between two newlines
	scripts string
}

func parseContents(listing string) contents {
	files, scripts, _ := strings.Cut("\n"+listing, "\n\n")
	return contents{files + "\n", scripts}
}

// ships reports whether a package has a path, or else one that starts like it if end is "/".
func (c contents) ships(name, end string) bool {
	unmerged := strings.TrimPrefix(name, "/usr") // /bin and /lib may be links into /usr
	return strings.Contains(c.files, "\n"+name+end) || strings.Contains(c.files, "\n"+unmerged+end)
}

// mayCreate reports whether a missing path, whose directory exists, may appear.
func (c contents) mayCreate(name string) bool {
	stem, _, _ := strings.Cut(strings.TrimLeft(path.Base(name), "."), ".")
	dir := path.Dir(name)
	return c.ships(name, "\n") || c.mayGenerate(name) || c.mentions(`(^|[^\w-])`+regexp.QuoteMeta(stem)+`\b`) ||
		!isShared(dir) && c.mentions(regexp.QuoteMeta(dir)+`(/?["'\s;]|/[^\s/]*[$*])`) // as a whole, or before a name that varies
}

// mayAddTo reports whether something may appear below a directory.
func (c contents) mayAddTo(dir string) bool {
	return c.ships(dir, "/") || c.mayGenerate(dir) || strings.Contains(c.scripts, dir)
}

// mayReplace reports whether an existing file may get other content.
func (c contents) mayReplace(name string) bool {
	if slices.Contains([]string{"/etc/passwd", "/etc/shadow", "/etc/group", "/etc/gshadow"}, name) {
		return c.addsAccount("")
	}
	return c.ships(name, "\n") || subpath.Below(name, "/var")
}

// addsAccount reports whether a user or a group may be created. An empty name stands for any.
func (c contents) addsAccount(name string) bool {
	return c.mentions(`\b(add(user|group)|(user|group)(add|mod)|gpasswd|systemd-sysusers|sysuser-helper)\b`) && strings.Contains(c.scripts, name)
}

func (c contents) addsUnits() bool {
	return c.ships("/usr/lib/systemd", "/") || c.ships("/etc/systemd", "/") || c.ships("/etc/init.d", "/")
}

func (c contents) mentions(pattern string) bool {
	found, err := regexp.MatchString(pattern, c.scripts)
	return found || err != nil
}

// isStatic reports whether a path is in the system's own directories, where a running service
// writes nothing but its own files.
func isStatic(name string) bool {
	return within(name, "/etc", "/usr", "/bin", "/sbin", "/lib", "/lib64", "/sys/firmware")
}

// mayGenerate reports whether a path is where the packages' services, or the hooks and helpers of the
// package manager, write under names of their own.
func (c contents) mayGenerate(name string) bool {
	runlevel, _ := path.Match("/etc/rc?.d", name[:min(len(name), len("/etc/rc0.d"))])
	return runlevel || !isStatic(name) && c.addsUnits() || within(name,
		"/boot", "/etc/alternatives", "/etc/ld.so.cache", "/etc/pam.d", "/etc/ssl", "/etc/systemd/system", "/usr/lib/locale",
		"/usr/lib/modules", "/usr/lib/python3", "/usr/share", "/var/cache", "/var/lib", "/var/log")
}

// within reports whether a path is one of the others, or below one.
func within(name string, dirs ...string) bool {
	name = path.Clean(name)
	return slices.ContainsFunc(dirs, func(dir string) bool { return subpath.Within(name, dir) })
}

// startsLike reports whether a file is named after one of the packages, as /etc/postgresql is after postgresql-15.
func startsLike(file string, packages []string) bool {
	own := words(file)
	return len(own) > 0 && strings.HasPrefix(file, own[0]) && slices.ContainsFunc(packages, func(name string) bool { return slices.Index(words(name), own[0]) == 0 })
}

// namedAfter reports whether a word of a path is like a word of one of the names.
func namedAfter(path string, names []string) bool {
	parts := words(path)
	return slices.ContainsFunc(words(strings.Join(names, " ")), func(word string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return akin(word, part) })
	})
}

func words(name string) []string {
	return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) })
}

// akin reports whether two words are the same, or one is part of the other, as "ssh" is of "openssh".
func akin(a, b string) bool {
	general := func(word string) bool {
		return slices.Contains([]string{"bin", "sbin", "d", "etc", "lib", "sys", "usr", "conf", "config", "common", "default"}, word)
	}
	if general(a) || general(b) {
		return false
	}
	return a == b || min(len(a), len(b)) >= 3 && (strings.Contains(a, b) || strings.Contains(b, a))
}
