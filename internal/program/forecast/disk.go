package forecast

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/subpath"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	maxText    = 8 << 20 // bytes of a file whose content is read
	maxListing = 5000    // files of a tree whose attributes are read
)

// Disk is a machine as it is now, as one account sees it. It reads each thing once. The zero value
// can read nothing, so paths are then compared as they are written.
type Disk struct {
	// Run returns the output of a read-only script, in one round trip, or false. It is nil while
	// the host must not be contacted.
	Run func(sh.Script) (string, bool)

	// Lstat, if not nil, takes the place of Run for the status of a file. It reports false if that is hidden.
	Lstat func(path string) (effect.File, bool)

	// Expected, if not nil, returns further resources that will probably be looked up, so that they
	// can share a round trip.
	Expected func() []effect.Resource

	files    map[string]status
	expected []string
	texts    map[string]effect.Content
	trees    map[string][]string // nil for one that is too large
	accounts map[effect.Resource]account
	own      *effect.File // only its owner

	onlyNumbers bool // it is blank, and no account but root has a name
}

type status struct {
	effect.File
	hidden bool
}

type account struct {
	id     int
	name   string
	exists bool
}

// lstat returns the file at a path without links above it, and whether it is hidden. Rest is a
// path below it that will probably be looked up next.
func (d *Disk) lstat(name, rest string) (effect.File, bool) {
	s, ok := d.files[name]
	switch {
	case ok:
	case d.Lstat != nil:
		s.File, ok = d.Lstat(name)
		s.hidden = !ok
	case d.Run == nil || strings.ContainsAny(name, "\n\x00"):
		s.hidden = true
	default:
		d.fetch(name, rest)
		s = d.files[name]
	}
	s.Path = name
	return s.File, s.hidden
}

// fetch reads a path, and as much of the expected ones as the known links lead to.
func (d *Disk) fetch(name, rest string) {
	wanted := map[string]bool{}
	want := func(name, rest string) {
		wanted[name] = true
		for part := range strings.SplitSeq(rest, "/") {
			if part == ".." {
				break
			}
			name = path.Join(name, part)
			wanted[name] = true
		}
	}
	want(name, rest)
	d.expect()
	offline := New(&Machine{}).For("", &Disk{files: d.files})
	d.expected = slices.DeleteFunc(d.expected, func(name string) bool {
		at, rest, _ := offline.walkUntil(name, true, func(at place) bool { return at.hidden })
		_, read := d.files[at.Path]
		if at.hidden && !read {
			want(at.Path, rest)
		}
		return !at.hidden || read || strings.ContainsAny(name, "\n\x00")
	})
	maps.DeleteFunc(wanted, func(name string, _ bool) bool {
		_, read := d.files[name]
		return read || strings.ContainsAny(name, "\n\x00")
	})
	names := slices.Sorted(maps.Keys(wanted))
	for _, name := range names {
		put(&d.files, name, status{hidden: true})
	}
	script := identify + describe
	for some := range slices.Chunk(names, 500) {
		script += sh.Cmd("describe", some...) + "\n"
	}
	if out, ok := d.Run(script); ok {
		d.parse(out)
	}
}

func (d *Disk) expect() {
	if d.Expected == nil {
		return
	}
	for _, r := range d.Expected() {
		if r.Kind == effect.Mentioned {
			r.Kind = effect.Tree
		}
		if isFile(r) {
			d.expected = append(d.expected, r.Name)
		}
	}
}

// identify prints the account, and describe the files in its arguments. What cannot be seen is left
// out, and so is a link whose target has a newline.
const (
	identify sh.Script = `echo "self $(id -u) $(id -g) $(id -un 2>/dev/null):$(id -gn 2>/dev/null)"` + "\n"
	describe sh.Script = `describe() {
for p; do
	shift
	if [ -L "$p" ]; then
		t=$(readlink "$p") || continue
		case $t in *'
'*) continue ;; esac
		printf 'link %s\n%s\n' "$t" "$p"
	elif [ ! -e "$p" ]; then
		if [ -x "${p%/*}/" ]; then printf 'absent\n%s\n' "$p"; fi
		continue
	fi
	set -- "$@" "$p"
done
[ $# = 0 ] || stat -c 'is %f %s %h %d:%i %u %g %U:%G
%n' "$@" 2>/dev/null
return 0
}
`
)

func (d *Disk) parse(out string) {
	targets := map[string]string{}
	for lines := strings.Split(out, "\n"); len(lines) > 1; {
		word, value, _ := strings.Cut(lines[0], " ")
		if word == "self" {
			d.own, lines = parseOwner(value), lines[1:]
			continue
		}
		name := lines[1]
		lines = lines[2:]
		switch word {
		case "absent":
			put(&d.files, name, status{})
		case "link":
			targets[name] = value
		case "is":
			if f := parseStatus(value); f != nil {
				f.Target = targets[name]
				put(&d.files, name, status{File: *f})
			}
		}
	}
}

// parseStatus returns nil if the text is not a status that describe prints.
func parseStatus(text string) *effect.File {
	fields := strings.SplitN(text, " ", 5)
	if len(fields) < 5 {
		return nil
	}
	f := parseOwner(fields[4])
	raw, err := strconv.ParseUint(fields[0], 16, 32)
	if f == nil || err != nil {
		return nil
	}
	f.Size, _ = strconv.ParseInt(fields[1], 10, 64)
	f.Links, _ = strconv.Atoi(fields[2])
	f.Inode, f.Mode, f.Type = fields[3], uint32(raw&0o7777), typeOf(uint32(raw))
	return f
}

func typeOf(raw uint32) effect.Type {
	switch raw & 0o170000 {
	case 0o100000:
		return effect.Regular
	case 0o040000:
		return effect.Directory
	case 0o120000:
		return effect.Link
	}
	return effect.Special
}

// parseOwner reads "UID GID USER:GROUP", or returns nil.
func parseOwner(text string) *effect.File {
	fields := strings.SplitN(text, " ", 3)
	if len(fields) < 3 {
		return nil
	}
	uid, badUID := strconv.Atoi(fields[0])
	gid, badGID := strconv.Atoi(fields[1])
	if badUID != nil || badGID != nil {
		return nil
	}
	f := &effect.File{UID: uid, GID: gid}
	f.User, f.Group, _ = strings.Cut(fields[2], ":")
	if f.User == "" || f.User == "UNKNOWN" {
		f.User = fields[0]
	}
	if f.Group == "" || f.Group == "UNKNOWN" {
		f.Group = fields[1]
	}
	return f
}

func (d *Disk) run(script sh.Script) (string, bool) {
	if d.Run == nil {
		return "", false
	}
	return d.Run(script)
}

// identity returns the owner of the files that the account creates. It is known once any file is.
func (d *Disk) identity() (effect.File, error) {
	if d.own == nil {
		return effect.File{}, effect.ErrUnpredictable
	}
	return *d.own, nil
}

func (d *Disk) content(name string, size int64) (effect.Content, error) {
	c, read := d.texts[name]
	if !read && size <= maxText && d.Run != nil {
		if text, ok := d.run(sh.Cmd("cat", name)); ok {
			c = effect.Text(text)
		}
		put(&d.texts, name, c)
	}
	if !c.HasText {
		return c, effect.ErrUnpredictable
	}
	return c, nil
}

// list returns the paths below a directory. A name with a newline ends up as one that is not absolute.
func (d *Disk) list(dir string) ([]string, error) {
	names, read := d.trees[dir]
	if !read && d.Run != nil {
		out, ok := d.run("{ " + sh.Cmd("find", dir) + " || echo failed; } 2>/dev/null | head -n " + sh.Word(strconv.Itoa(maxListing+1)))
		names = strings.Split(strings.TrimSuffix(out, "\n"), "\n")
		if !ok || len(names) > maxListing || slices.ContainsFunc(names, func(name string) bool { return !subpath.Within(name, dir) }) {
			names = nil
		}
		put(&d.trees, dir, names)
		d.expected = append(d.expected, names...)
	}
	if names == nil {
		return nil, effect.ErrUnpredictable
	}
	return names, nil
}

// account looks up a user or a group by its name or its number. A number needs no entry.
func (d *Disk) account(kind effect.Kind, name string) account {
	key := effect.Resource{Kind: kind, Name: name}
	a, read := d.accounts[key]
	if id, err := strconv.Atoi(name); err == nil && d.onlyNumbers && !read {
		return account{id, name, true}
	}
	if read || d.Run == nil {
		return a
	}
	database := "passwd"
	if kind == effect.Group {
		database = "group"
	}
	out, ok := d.run(sh.Cmd("getent", database, "--", name) + " 2>/dev/null || " + sh.Cmd("cat", "/etc/"+database))
	if id, err := strconv.Atoi(name); err == nil && ok {
		a = account{id, name, true}
	}
	for line := range strings.Lines(out) {
		if f := strings.Split(line, ":"); len(f) > 2 && (f[0] == name || f[2] == name) {
			id, err := strconv.Atoi(f[2])
			a = account{id, f[0], err == nil}
			break
		}
	}
	put(&d.accounts, key, a)
	return a
}
