package archive

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// manifest prints the type, mode, owner, size and name of everything in the
// working directory. It omits directory sizes, which depend on history. Each
// symbolic link also gets a line "link - - NAME//TARGET"; a record without those
// is still valid. busybox find has no -printf.
const manifest = `{ rc=$({ {
	find . -xdev ! -type d -exec stat -c '%f %u:%g %s %n' {} + && find . -xdev -type d -exec stat -c '%f %u:%g - %n' {} + && {
		find . -xdev -type l -printf 'link - - %p//%l\n' 2>/dev/null ||
		find . -xdev -type l -exec sh -c 'for l; do t=$(readlink "$l") && printf "link - - %s//%s\n" "$l" "$t" || exit; done' sh {} +
	}
	echo $? >&3
} | sort >&4; } 3>&1); } 4>&1 && [ "$rc" = 0 ]`

// Probe prints the types of Source and Into, any unknown owner or missing
// program, the archive's digest, the first line of .hrun-archive, and up to ten
// names for each kind of difference. It reads the archive, but not the
// extracted files.
func (x Extracted) Probe() sh.Script {
	f, _ := formatOf(x.Source)
	return sh.Lines(
		sh.Subshell(safelink.Check(path.Dir(x.Source))+file.Look(x.Source)),
		sh.Subshell(safelink.Through(x.Into, file.Look(x.Into))),
		owner.Look(x.Owner),
		sh.Group(f.lacking()),
		`( if [ ! -f `+sh.Word(x.Source)+` ]; then exit; fi
s=$(sha256sum <`+sh.Word(x.Source)+`) && echo "source ${s%% *}" )`,
		`( i=`+sh.Word(x.Into)+`
if `+safelink.Followed(`"$i"`)+`; then i=$at; fi
if [ ! -d "$i" ] || [ -L "$i" ]; then exit; fi
cd -P "$i" || exit
s=/dev/null
if [ -f ./`+stamp+` ] && [ ! -L ./`+stamp+` ]; then s=./`+stamp+`; fi
m=$(`+manifest+`
) || exit
printf '%s\n' "$m" | keep=`+sh.Word(x.kept())+` awk -v stamp="$s" '
function name() { return substr($0, length($1) + length($2) + length($3) + 4) }
function mine(n,   i) {
	if (n == "./`+stamp+`") return 0
	for (i = 1; i <= keeps; i++) if (n == "./" keep[i] || index(n, "./" keep[i] "/") == 1) return 0
	return 1
}
function above(n,   i) {
	for (i = 1; i <= keeps; i++) if (index("./" keep[i], n "/") == 1) return 1
	return 0
}
function tell(kind, n) { if (!once[n]++ && ++told[kind] <= 10) print kind " " n }
function link(   i) { n = name(); i = index(n, "//"); to = substr(n, i + 2); n = substr(n, 1, i - 1) }
BEGIN {
	keeps = split(ENVIRON["keep"], keep, "\n")
	if ((getline <stamp) > 0) print "stamp " $0
	while ((getline <stamp) > 0) {
		if ($1 == "link") { link(); target[n] = to; continue }
		n = name()
		if (mine(n)) { want[n] = $1 " " $2 " " $3; order[++wanted] = n }
	}
}
$1 == "link" { link(); if (mine(n) && n in target && target[n] != to) tell("changed", n); next }
{
	n = name()
	if (!mine(n)) next
	seen[n] = 1
	if (!(n in want)) { if (n != "." && !above(n)) tell("other", n) }
	else if (want[n] != $1 " " $2 " " $3) tell("changed", n)
}
END { for (i = 1; i <= wanted; i++) if (!(order[i] in seen)) tell("missing", order[i]) }' )`,
	)
}

// state is the parsed probe output.
type state struct {
	into    string // the resolved path of the directory
	absent  bool   // the directory does not exist
	mode    string // of the directory, if it exists
	nobody  error  // a [file.UnknownOwnerError] if the wanted owner does not exist
	lacking string // the missing extraction program
	digest  string // of the archive
	stamp   string // digest of what was extracted, and its recipe; empty if there is none
	missing []string
	changed []string
	others  []string
}

var sums = lazyregexp.New(`^[0-9a-f]{64}$`)

func (x Extracted) parse(got string) (s state, err error) {
	source, rest, _ := strings.Cut(got, "\n")
	s.into, rest = safelink.Cut(x.Into, rest)
	into, rest, _ := strings.Cut(rest, "\n")
	switch is, err := file.Seen(x.Source, source+"\n"); {
	case err != nil:
		return s, err
	case is == "absent":
		return s, &file.KindError{Path: x.Source, Is: "absent; download or upload it in an earlier task"}
	case is != "file":
		return s, &file.KindError{Path: x.Source, Is: "a " + is + ", not an archive"}
	}
	is, err := file.Seen(x.Into, into+"\n")
	switch {
	case err != nil:
		return s, err
	case into == "missing":
		return s, &file.MissingError{Directory: path.Dir(x.Into)}
	case is != "absent" && is != "directory":
		return s, &file.KindError{Path: x.Into, Is: "a " + is + ", not a directory"}
	}
	s.absent = is == "absent"
	if words := strings.Fields(into); len(words) > 1 {
		s.mode = words[1]
	}
	user, group, rest := owner.Unknown(rest)
	if user+group != "" {
		s.nobody = &file.UnknownOwnerError{Path: x.Into, User: user, Group: group}
	}
	for line := range strings.Lines(rest) {
		word, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		switch word {
		case "lacking":
			s.lacking = value
		case "source":
			s.digest = value
		case "stamp":
			s.stamp = value
		case "missing":
			s.missing = append(s.missing, value)
		case "changed":
			s.changed = append(s.changed, value)
		case "other":
			s.others = append(s.others, value)
		default:
			return s, fmt.Errorf("probe of %s printed %q, want an archive status", x.Into, line)
		}
	}
	if !sums().MatchString(s.digest) {
		return s, fmt.Errorf("probe of %s printed %q, want a digest", x.Source, s.digest)
	}
	return s, nil
}

// was describes how the directory differs, or returns "".
func (s state) was(recipe string) string {
	digest, made, _ := strings.Cut(s.stamp, " ")
	var was []string
	switch {
	case s.absent:
		return "absent"
	case s.stamp == "":
		return "not from an archive"
	case digest != s.digest:
		was = append(was, "archive with sha256 "+digest)
	case made != recipe:
		was = append(was, "extracted with (strip, mode, owner) "+made+", not "+recipe)
	}
	if len(s.missing) > 0 {
		was = append(was, "without "+strings.Join(s.missing, ", "))
	}
	if len(s.changed) > 0 {
		was = append(was, "changed "+strings.Join(s.changed, ", "))
	}
	return strings.Join(was, ", ")
}
