package archive

import (
	"strconv"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// stamp is the file that records what was extracted.
const stamp = ".hrun-archive"

// extract rebuilds the directory. It checks the archive twice: the names before
// extraction, and the contents in a private directory, before anyone is given
// access.
func (x Extracted) extract(digest string) sh.Script {
	f, _ := formatOf(x.Source)
	replace := atomicwrite.Directory
	if len(x.Keep) > 0 {
		replace = atomicwrite.DirectoryWithData
	}
	return replace(x.Into, x.keep(),
		sh.Subshell(x.movable()),
		`case $(sha256sum <`+sh.Word(x.Source)+`) in `+sh.Script(digest)+`*) ;; *) echo 'the archive has just changed' >&2; exit 1 ;; esac`,
		sh.Subshell(x.inspect()),
		`mkdir "./$n~"`,
		sh.Subshell("umask 022\n"+f.extract(x.Source)+" >&2"),
		x.strip(),
		sh.Subshell(harmless),
		x.own(),
		`chmod -R u+rwX,go-w,a-s,-t "./$n"`,
		sh.Cmd("chmod", mode.Octal(x.mode()))+` "./$n"`,
		sh.Subshell(`cd "./$n" && { m=$(`+sh.Script(manifest)+`
) && `+sh.Cmd("echo", digest+" "+x.recipe())+` && printf '%s\n' "$m"; } >./`+stamp+` && chmod 644 ./`+stamp),
		x.room(),
	)
}

// inspect fails if a name in the archive escapes the directory. Some programs
// sanitize names when listing them, and print a warning instead.
func (x Extracted) inspect() sh.Script {
	f, _ := formatOf(x.Source)
	names := sh.Script("cat")
	if f.zip {
		names = "sed '" + listed + "'"
	}
	return `all=$(` + f.list(x.Source) + ` 2>&1) || { printf '%s\n' "$all" | tail -n 5 >&2; exit 1; }
l=$(printf '%s\n' "$all" | ` + names + ` | grep -E '^/|(^|/)\.\.(/|$)|emoving leading ' | head -n 3)
[ -z "$l" ] || { printf 'refused, because the archive has paths outside the target directory:\n%s\n' "$l" >&2; exit 1; }`
}

// movable fails if the directory cannot be replaced.
func (x Extracted) movable() sh.Script {
	return "if " + atomicwrite.MountedAt(x.Into) + `; then
	` + sh.Cmd("echo", x.Into+" is a mount point, which cannot be replaced: set Into to a subdirectory") + ` >&2
	exit 1
fi
` + atomicwrite.Unmounted(x.Into)
}

// listed extracts the name from a line of an unzip(1) listing. Archives from
// Windows may separate directories with backslashes.
const listed = `s,\\,/,g; s/^ *[0-9]\{1,\}  *[0-9-]\{8,\}  *[0-9:]\{5,\}  *//`

// preview predicts in check mode whether the archive would be rejected, or
// Strip would fail. The listing may include tar warnings, for example about
// macOS metadata, and directories without a trailing slash.
func (x Extracted) preview() sh.Script {
	look := x.movable() + "\n" + x.inspect()
	if len(x.Keep) > 0 {
		look = sh.Subshell(atomicwrite.NothingStranded(x.Into)) + " || exit\n" + look
	}
	if x.Strip == 0 {
		return look
	}
	names := sh.Script("cat")
	if f, _ := formatOf(x.Source); f.zip {
		names = "sed -n '" + listed + "p'"
	}
	return look + `
l=$(printf '%s\n' "$all" | ` + names + ` | awk -v strip=` + sh.Script(strconv.Itoa(x.Strip)) + ` '
/^tar: / { next }
{ name = $0; sub(/^(\.\/)+/, ""); directory = sub(/\/+$/, ""); n = split($0, part, "/") }
$0 == "" || $0 == "." { next }
{
	bad = 0
	for (i = 1; i <= strip && i <= n; i++) {
		if (!(i in top)) top[i] = part[i]
		if (part[i] != top[i]) bad = 1
	}
	if (bad && shown++ < 3) print name
	if (n > depth) depth = n
	if (!directory) file[n] = name
}
END { if (!shown && depth <= strip && depth in file) print file[depth] }')
[ -z "$l" ] || { printf 'cannot apply Strip: the entries are not all in one directory:\n%s\n' "$l" >&2; exit 1; }`
}

// strip descends Strip levels and renames that directory to its final name.
func (x Extracted) strip() sh.Script {
	return `{ r=./$n~ i=0
while [ "$i" -lt ` + sh.Script(strconv.Itoa(x.Strip)) + ` ]; do
	e=$(ls -A "$r") && [ -n "$e" ] && [ -d "$r/$e" ] && [ ! -L "$r/$e" ] || { printf 'cannot apply Strip: the entries are not all in one directory:\n%s\n' "$e" | head -n 5 >&2; exit 1; }
	r=$r/$e i=$((i + 1))
done
mv -T "$r" "./$n"; }`
}

// harmless fails if the extracted directory contains anything unsafe. Links are
// not followed, and ".." is allowed only at the start of a target, where it
// refers to real directories. Hard links to outside files are detected by their
// link count.
const harmless = `refuse() { printf 'refused, because the archive has %s:\n%s\n' "$1" "$2" >&2; exit 1; }
cd "./$n" || exit
l=$(find . ! -type f ! -type d ! -type l) || exit
[ -z "$l" ] || refuse 'devices or other special files' "$l"
l=$(find . -name '*
*') || exit
[ -z "$l" ] || refuse 'names with newlines' "$l"
[ ! -e ./` + stamp + ` ] && [ ! -L ./` + stamp + ` ] || refuse 'a reserved name' ./` + stamp + `
l=$(find . ! -type d -exec stat -c '%h %i' {} +) || exit
[ -z "$l" ] || l=$(printf '%s\n' "$l" | sort | uniq -c | awk '$1 != $2') || exit
[ -z "$l" ] || refuse 'hard links to outside files (link count and inode)' "$l"
l=$(find . -type l -exec sh -c 'for l; do t=$(readlink "$l") && printf "%s\n%s\n" "$l" "$t" || exit; done' sh {} + && echo end) || exit
l=$(printf %s "${l%end}" | awk '
NR % 2 { name = $0; next }
{
	depth = split(name, at, "/") - 2
	bad = /^\// || $0 == ""
	down = 0
	n = split($0, part, "/")
	for (i = 1; i <= n; i++) {
		if (part[i] == "..") { depth--; if (down || depth < 0) bad = 1 }
		else if (part[i] != "" && part[i] != ".") down = 1
	}
	if (bad) print name " -> " $0
}') || exit
[ -z "$l" ] || refuse 'links that may point outside it' "$l"`

func (x Extracted) own() sh.Script {
	if x.Owner == "" {
		return ""
	}
	return sh.Cmd("chown", "-hR", x.Owner) + ` "./$n"`
}

// each runs script for each path in Keep, with the path in $k.
func (x Extracted) each(script sh.Script) sh.Script {
	return `for k in $(printf '%s\n' ` + sh.Word(x.kept()) + `); do
	` + script + `
done`
}

// room prepares the new directory for the kept paths, so that failures happen
// before the old one is touched. A parent that the archive lacks keeps its owner
// and mode.
func (x Extracted) room() sh.Script {
	if len(x.Keep) == 0 {
		return ""
	}
	return sh.Subshell(lines + `umask 022
` + x.each(`[ -e "../$n/$k" ] || [ -L "../$n/$k" ] || continue
	parent= rest=$k
	while [ "$rest" != "${rest#*/}" ]; do
		parent=$parent/${rest%%/*} rest=${rest#*/}
		[ ! -d "./$n$parent" ] || continue
		mkdir "./$n$parent" || exit
		[ ! -L "../$n$parent" ] || continue
		was=$(stat -c '%u:%g %a' "../$n$parent") || exit
		[ "$(stat -c %u:%g "./$n$parent")" = "${was% *}" ] || chown "${was% *}" "./$n$parent" || [ "$(id -u)" != 0 ] || exit
		chmod g-s "./$n$parent" && chmod "${was#* }" "./$n$parent" || exit
	done
	rm -rf "./$n/$k" || exit`))
}

// keep moves the kept paths out of the old directory, and back on failure.
// Users with write access cannot redirect it with a link.
func (x Extracted) keep() sh.Script {
	if len(x.Keep) == 0 {
		return ""
	}
	return sh.Subshell(lines + `w=$PWD kept=
` + x.each(`[ -e "./$n~/$k" ] || [ -L "./$n~/$k" ] || continue
	b=$(dirname "/$k")
	(
		cd -P "./$n~$b" && [ "$(pwd -P)/" = "$(cd -P "$w" && pwd -P)/$n~${b%/}/" ] || { printf 'a link leads to %s\n' "$k" >&2; exit 1; }
		mv "./${k##*/}" "$w/$n/$k"
	) || {
		for k in $kept; do mv "./$n/$k" "./$n~/$k" || exit 1; done
		exit `+atomicwrite.MovedBack+`
	}
	kept="$kept
$k"`))
}

// lines makes the shell split words only at newlines.
const lines = `set -f
IFS='
'
`
