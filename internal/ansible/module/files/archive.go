package files

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// selection says which members of an archive to extract, and how.
type selection struct {
	Include, Exclude []string
	Options          []string // for tar(1) or unzip(1)
}

// tar returns the command for the archive $a, whose compression is in $z. It reads standard
// input, because tar treats a name with a colon as remote.
func (s selection) tar(action sh.Script) sh.Script {
	words := slices.Clone(s.Options)
	for _, pattern := range s.Exclude {
		words = append(words, "--exclude="+pattern)
	}
	return `<"$a" ` + login.Parsable + `tar ` + action + " $z " + sh.Cmd("-f", slices.Concat([]string{"-"}, words, []string{"--"}, s.Include)...)
}

// unzip returns the command for the archive $a. In the C locale, it would escape names.
func (s selection) unzip(action sh.Script) sh.Script {
	command := "LC_ALL=C.UTF-8 unzip " + action + ` "$a"`
	patterns := func(all []string) (words sh.Script) {
		for _, pattern := range all {
			if strings.HasPrefix(pattern, "-") { // it must not pass for an option
				pattern = "[-]" + pattern[1:]
			}
			words += " " + sh.Word(pattern)
		}
		return words
	}
	return command + patterns(s.Include) + module.If(len(s.Exclude) > 0, " -x"+patterns(s.Exclude))
}

// list returns the probe for [selection.parse]. It prints the format, one digest of the
// contents of all files, and the members.
func (s selection) list(archive hostfile.Path) sh.Script {
	s.Options = listingOptions(s.Options)
	return hostfile.Look{Path: archive, Follow: true}.Probe() + `case $s in 'is 8'*) ;; *) exit 0 ;; esac
a=$p
unset TAR_OPTIONS UNZIP UNZIPOPT ZIPINFO ZIPINFOOPT
[ -s "$a" ] || exit 0
set -- $(od -An -N4 -tx1 "$a")
case $1$2$3$4 in 504b0[357]*) z=zip ;; 1f8b*) z=-z ;; 425a68*) z=-j ;; fd377a58) z=-J ;; 28b52ffd) z=--zstd ;; *) z= ;; esac
case $z in zip) ` + module.Needs("unzip") + `;; *) ` + module.Needs("tar") + `;; esac
printf '\n%s\n' "$z"
if [ "$z" = zip ]; then
	` + s.unzip("-p") + ` 2>/dev/null | sha256sum
	if unzip -Z >/dev/null 2>&1; then echo zipinfo; ` + s.unzip("-Z -T") + `; else echo unzip; ` + s.unzip("-l") + `; fi
else
	` + s.contents() + ` 2>/dev/null | sha256sum
	export TZ=UTC0
	case $(tar --version 2>&1) in
	*GNU*) echo gnu; ` + s.tar("-tv --full-time --numeric-owner --quoting-style=literal --show-transformed-names") + ` ;;
	*) echo busybox; ` + s.tar("-tv") + ` ;;
	esac
fi`
}

// contents returns the command that prints the files that tar extracts. BusyBox would also print those whose
// whole name it strips.
func (s selection) contents() sh.Script {
	depth := stripped(s.Options)
	if depth == 0 {
		return s.tar("-xO")
	}
	options, named := splitMembers(s.Options)
	patterns := slices.Concat(named, s.Include)
	if len(patterns) == 0 {
		patterns = []string{"*"}
	}
	deep := s
	deep.Options = options
	deep.Include = nil
	for _, pattern := range patterns {
		pattern = strings.TrimRight(pattern, "/")
		deep.Include = append(deep.Include, pattern+strings.Repeat("/*", max(depth-strings.Count(pattern, "/"), 0)))
	}
	return `case $(tar --version 2>&1) in *busybox*) ` + deep.tar("-xO") + ` ;; *) ` + s.tar("-xO") + ` ;; esac`
}

// member is a file in an archive.
type member struct {
	Listed   string // its name as the archive has it
	Name     string // cleaned
	Kind     hostfile.Kind
	Mode     uint32
	HasMode  bool
	Hard     bool   // a further name of an earlier member
	Target   string // of a symbolic link, if the listing has it
	Modified int64  // in seconds since 1970; only in a tar archive
}

// manifest describes an archive.
type manifest struct {
	Format  string // "zip", or the option of tar(1) for its compression
	Digest  string
	Plain   bool // the listing has only names
	Members []member
}

var (
	tarLine     = lazyregexp.New(`^([-a-zC][-a-zA-Z]{9}) +.+? +[\d, ]+ (-?\d+-\d\d-\d\d \d\d:\d\d:\d\d)(?:\.\d+)? +(.*)$`)
	zipinfoLine = lazyregexp.New(`^([-a-z?][-a-zA-Z]{6,9}) +\d+\.\d+ \S+ +\d+ \S\S \S{4} (\d{8}\.\d{6}) (.*)$`)
	unzipLine   = lazyregexp.New(`^() *\d+ +([\d-]{8,10} [\d:]{5}) +(.*)$`)
)

// parse reads what list has printed after its look.
func (s selection) parse(got string) (m manifest, err error) {
	m.Format, got = cutLine(strings.TrimPrefix(got, "\n"))
	m.Digest, got = cutLine(got)
	lister, got := cutLine(got)
	form := map[string]*regexp.Regexp{"gnu": tarLine(), "busybox": tarLine(), "zipinfo": zipinfoLine(), "unzip": unzipLine()}[lister]
	if form == nil {
		return m, fmt.Errorf("the probe printed %q, want the kind of a listing", lister)
	}
	depth := stripped(s.Options)
	m.Plain = lister == "unzip"
	for line := range strings.Lines(got) {
		f := form.FindStringSubmatch(strings.TrimSuffix(line, "\n"))
		if f == nil || f[3] == "" || lister == "gnu" && isNameless(f[1][0], f[3]) {
			continue
		}
		x := memberOf(f[1], f[3], m.Format != "zip")
		if lister == "busybox" && x.Kind == hostfile.Regular {
			x.Listed, _, x.Hard = strings.Cut(x.Listed, " -> ")
		}
		if t, err := time.Parse(time.DateTime, f[2]); err == nil {
			x.Modified = t.Unix()
		}
		if lister == "busybox" {
			parts := strings.Split(x.Listed, "/")
			x.Listed = strings.Join(parts[min(depth, len(parts)):], "/")
		}
		if m.Format == "zip" && slices.Contains(s.Options, "-j") {
			_, x.Listed = path.Split(x.Listed)
		}
		if lister == "gnu" && x.Listed != "" {
			x.Listed = topLevel(s.Options, x.Listed)
		}
		if slices.Contains(strings.Split(x.Listed, "/"), "..") {
			return m, failf("the archive has a path outside the target directory: %s", x.Listed)
		}
		x.Name = path.Join(".", x.Listed)
		if x.Listed != "" {
			m.Members = append(m.Members, x)
		}
	}
	return m, nil
}

// isNameless reports whether GNU tar lists a link whose whole name it has stripped, and so does not extract.
func isNameless(kind byte, rest string) bool {
	return kind == 'l' && strings.HasPrefix(rest, "-> ") || kind == 'h' && strings.HasPrefix(rest, "link to ")
}

// isStripped reports whether GNU tar has stripped the whole name of a directory. It then stands for the
// destination, which gets the task's attributes as in Ansible, but nothing from the archive.
func (m member) isStripped() bool { return m.Listed == "/" || strings.HasSuffix(m.Listed, "//") }

// memberOf reads a type and permissions as ls(1) prints them, and the rest of the line.
func memberOf(bits, name string, tar bool) member {
	x := member{Listed: name, Kind: hostfile.Special, HasMode: len(bits) == 10 && bits[0] != '?'}
	switch kind := (bits + "-")[0]; {
	case kind == 'l' && tar:
		x.Listed, x.Target, _ = strings.Cut(name, " -> ")
		x.Kind = hostfile.Link
	case kind == 'l':
		x.Kind = hostfile.Link
	case kind == 'h':
		x.Listed, _, _ = strings.Cut(name, " link to ")
		x.Kind, x.Hard = hostfile.Regular, true
	case kind == 'd' || strings.HasSuffix(name, "/"):
		x.Kind = hostfile.Directory
	case kind == '-' || kind == '?' || kind == 'C':
		x.Kind = hostfile.Regular
	}
	if !x.HasMode {
		x.Mode = map[bool]uint32{true: 0o755, false: 0o644}[x.Kind == hostfile.Directory]
		return x
	}
	for i, letter := range bits[1:] {
		if !strings.ContainsRune("-ST", letter) {
			x.Mode |= 0o400 >> i
		}
		if tar && strings.ContainsRune("sStT", letter) { // unzip drops these
			x.Mode |= 0o4000 >> (i / 3)
		}
	}
	return x
}
