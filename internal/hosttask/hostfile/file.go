package hostfile

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Kind is the type of a file, in Ansible's words.
type Kind string

// The kinds of file.
const (
	Absent    Kind = "absent"
	Regular   Kind = "file"
	Directory Kind = "directory"
	Link      Kind = "link"
	Special   Kind = "special" // a device, pipe or socket
)

// Status is what lstat(2) says about a file.
type Status struct {
	At          string // the absolute path, without links above it
	Kind        Kind
	Mode        uint32 // the permissions, with the set-id and sticky bits
	Size        int64  // in bytes; -1 for a large file that is being written to
	Links       int
	Inode       string // with its device
	UID, GID    int
	User, Group string // the number, if it has no name

	Orphan  bool // it is absent, and so is its directory
	Blocked bool // it is absent, because something above it is not a directory
}

// Exists reports whether there is a file of any kind.
func (s Status) Exists() bool { return s.Kind != Absent }

// State returns the kind as the file module names it.
func (s Status) State() string {
	switch {
	case s.Kind != Regular && s.Kind != Special:
		return string(s.Kind)
	case s.Links > 1:
		return "hard"
	}
	return "file"
}

// UsualUmask stands in where no host has been asked, as in a sample.
const UsualUmask = 0o022

// File is the result of a [Look].
type File struct {
	Path   string // as it was written, but expanded
	Status        // of the path itself

	Umask   uint32 // of the task's scripts
	Foreign []ForeignLink

	Target   string // of a link
	Dangling bool

	// Final is what a followed link leads to, and otherwise the same as Status. The other
	// fields describe it.
	Final Status

	// IDs has the numbers of the look's "user" and "group", if they were looked up. A number is
	// empty if there is no such name.
	IDs map[string]string

	// Account has the ID of the user who ran the probe, followed by the group IDs, the primary one
	// first. It may be empty if that is root, or the file's owner and group.
	Account []int

	Flags                   string
	Context, DefaultContext string
	Modified, Accessed      string // in the host's time zone, as in "2006-01-02 15:04:05"
	Sums                    map[string]string
	Backups                 []string // what they add to the name
	Text                    string
	HasText                 bool
}

// Heir returns the owner and group that a replacement of the file can be given: its own, as
// far as the account may give them away.
func (f File) Heir() (uid, gid int) {
	switch {
	case len(f.Account) < 2 || f.Account[0] == 0:
		return f.Final.UID, f.Final.GID
	case slices.Contains(f.Account[1:], f.Final.GID):
		return f.Account[0], f.Final.GID
	}
	return f.Account[0], f.Account[1]
}

// Parse reads the output of one look, and returns what follows it.
func Parse(got string) (f File, rest string, err error) {
	f = File{Umask: UsualUmask, IDs: map[string]string{}, Sums: map[string]string{}}
	bad := func(line string) (File, string, error) {
		return File{}, "", fmt.Errorf("the probe printed %q, want the status of a file", line)
	}
	line, rest, _ := strings.Cut(got, "\n")
	var ok bool
	f.Path, ok = strings.CutPrefix(line, "path ")
	if !ok {
		return bad(line)
	}
	for rest != "" && !strings.HasPrefix(rest, "path ") && !strings.HasPrefix(rest, "\n") {
		line, rest, _ = strings.Cut(rest, "\n")
		switch word, value, _ := strings.Cut(line, " "); word {
		case "at", "to":
			line, rest, _ = strings.Cut(rest, "\n")
			f.Final, ok = ParseStatus(line)
			if !ok || !path.IsAbs(value) {
				return bad(line)
			}
			f.Final.At = path.Clean(value)
			if word == "at" {
				f.Status = f.Final
			}
		case "umask":
			mask, err := strconv.ParseUint(value, 8, 9)
			if err != nil {
				return bad(line)
			}
			f.Umask = uint32(mask)
		case "foreign":
			owner, name, _ := strings.Cut(value, ":")
			f.Foreign = append(f.Foreign, ForeignLink{Path: name, Owner: owner})
		case "link":
			f.Target = value
		case "dangling":
			f.Dangling = true
		case "user", "group":
			f.IDs[word] = value
		case "account":
			for id := range strings.FieldsSeq(value) {
				n, err := strconv.Atoi(id)
				if err != nil {
					return bad(line)
				}
				f.Account = append(f.Account, n)
			}
		case "flags":
			f.Flags = strings.ReplaceAll(value, "-", "")
		case "context":
			f.Context = value
		case "default":
			f.DefaultContext = value
		case "modified":
			f.Modified = wholeSeconds(value)
		case "accessed":
			f.Accessed = wholeSeconds(value)
		case "sum":
			name, sum, _ := strings.Cut(value, " ")
			f.Sums[name] = sum
		case "backup":
			f.Backups = append(f.Backups, value)
		case "preview":
			n, err := strconv.Atoi(value)
			if err != nil || n < 0 || n > len(rest) {
				return bad(line)
			}
			f.Text, f.HasText, rest = rest[:n], true, rest[n:]
		case "text":
			f.Text, f.HasText, rest = rest, true, ""
		default:
			return bad(line)
		}
	}
	if f.Kind == "" {
		return bad(line)
	}
	return f, rest, nil
}

// wholeSeconds drops the zone of a time, and its fraction if that is zero.
func wholeSeconds(stamp string) string {
	if f := strings.Fields(stamp); len(f) > 1 {
		return f[0] + " " + strings.TrimSuffix(f[1], ".000000000")
	}
	return stamp
}

// ParseStatus reads a line that stat(1) has printed for [Ownership].
func ParseStatus(line string) (s Status, ok bool) {
	switch line {
	case "absent", "missing", "blocked":
		return Status{Kind: Absent, Orphan: line != "absent", Blocked: line == "blocked"}, true
	}
	numbers, names, _ := strings.Cut(line, " :")
	var raw uint32
	if _, err := fmt.Sscanf(numbers, "is %x %d %d %s %d:%d", &raw, &s.Size, &s.Links, &s.Inode, &s.UID, &s.GID); err != nil {
		return s, false
	}
	s.Kind, s.Mode = KindOf(raw), raw&0o7777
	s.User, s.Group, ok = strings.Cut(strings.TrimSuffix(names, ":"), ":")
	if s.User == "UNKNOWN" {
		s.User = strconv.Itoa(s.UID)
	}
	if s.Group == "UNKNOWN" {
		s.Group = strconv.Itoa(s.GID)
	}
	return s, ok
}

// KindOf returns the kind in a mode of stat(2).
func KindOf(raw uint32) Kind {
	switch raw & 0o170000 {
	case 0o100000:
		return Regular
	case 0o040000:
		return Directory
	case 0o120000:
		return Link
	}
	return Special
}

// Describe adds the keys that Ansible reports for a path that exists.
func (s Status) Describe(result map[string]any) {
	if !s.Exists() {
		return
	}
	result["uid"], result["gid"], result["owner"], result["group"] = s.UID, s.GID, s.User, s.Group
	result["mode"], result["state"] = Octal(s.Mode), s.State()
	if s.Size >= 0 {
		result["size"] = s.Size
	}
}

// Octal formats a mode as Ansible's results do.
func Octal(mode uint32) string { return fmt.Sprintf("0%03o", mode) }

// Sample returns the output of a look at a file that has this mode of stat(2), or is absent
// if that is 0. Use it to implement tasks.Sampler.
func Sample(p Path, raw uint32, user, group string) string {
	head := fmt.Sprintf("path %s\nat %s\n", p, path.Join("/", p.String()))
	if raw == 0 {
		return head + "absent\n"
	}
	uid, _ := strconv.Atoi(user)
	gid, _ := strconv.Atoi(group)
	return head + fmt.Sprintf("is %x 0 1 1:1 %d:%d :%s:%s:\n", raw, uid, gid, cmp.Or(user, "root"), cmp.Or(group, "root"))
}
