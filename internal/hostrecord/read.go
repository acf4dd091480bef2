package hostrecord

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Place is a shell word for the record's directory. It stays on the disk while a spare state directory is in use.
const Place sh.Script = `"${_disk:-$hrun_state}"/` + Name

// Enter changes to the record's directory. It exits with 0 if there is none, and with 1 if another account
// could have written to it.
const Enter sh.Script = `[ -e ` + Place + ` ] || [ -L ` + Place + ` ] || exit 0
[ ! -L ` + Place + ` ] && cd -P ` + Place + ` 2>/dev/null && [ -O . ] && [ -O .. ] &&
case $(exec stat -c %a .) in 700 | [1-7]700) ;; *) false ;; esac ||
{ printf '%s is not a private directory of this account\n' ` + Place + ` >&2; exit 1; }
`

// Create creates the record's directory if it is missing, and then is like [Enter].
const Create sh.Script = `[ -e ` + Place + ` ] || mkdir -p -m 700 ` + Place + ` || exit
` + Enter

// Read prints the whole record, for [Parse]. It changes nothing.
const Read = Enter + PrintAll

// PrintAll is the part of [Read] that follows [Enter].
const PrintAll sh.Script = `set -- [0-9]*.index [0-9]*-*/log claims/[0-9a-f]* ` + inSyncFile + printFiles

// printFiles prints those of its arguments that are files. Given several, tail(1) prints the name of each.
const printFiles sh.Script = `
printf 'record %s\n' "$PWD"
for f do
	shift
	[ -f "$f" ] || continue
	[ ! -d "${f%/log}/kept" ] || printf 'kept %s\n' "${f%/log}"
	set -- "$@" "$f"
done
[ $# = 0 ] || exec tail -n +1 /dev/null "$@"`

// Parse returns the record that [Read] has printed. It skips damaged lines, and only fails
// for the output of something else.
func Parse(output string) (*Record, error) {
	r := &Record{}
	present := ""
	if output != "" {
		head, files := sections(output)
		first, rest, _ := strings.Cut(head, "\n")
		dir, isRecord := strings.CutPrefix(first, "record ")
		if !isRecord {
			return nil, errors.New("the host has printed something other than its record")
		}
		r.Dir = dir
		present = files[presentSection]
		r.readInSync(files[inSyncFile])
		r.readFiles(files, strings.Split(rest, "\n"))
	}
	latest := r.index.with(r.Logs)
	r.Paths = latest.paths
	r.Units = latest.units
	r.Secrets = append(r.Secrets, latest.secrets...)
	r.names = map[string]string{}
	for name, l := range r.Paths {
		other, taken := r.Paths[r.names[l.Name]]
		isNewest := !taken || cmp.Or(l.Time.Compare(other.Time), cmp.Compare(name, other.Path)) > 0
		if l.Name != "" && isNewest {
			r.names[l.Name] = name
		}
	}
	r.removed = lastRemovals(r.Logs)
	r.readPresent(present)
	return r, nil
}

// sections returns what comes before the first file, and the text of each file by its name.
func sections(output string) (head string, files map[string]string) {
	parts := strings.Split(output, "\n==> ")
	files = map[string]string{}
	for _, part := range parts[1:] {
		name, text, _ := strings.Cut(part, " <==\n")
		files[name] = text
	}
	return parts[0], files
}

// readFiles reads the latest index and the logs after it. Listed has a line for each run that has its copies.
func (r *Record) readFiles(files map[string]string, listed []string) {
	names := slices.Sorted(maps.Keys(files))
	index := ""
	r.Claims = map[string]string{}
	for _, name := range names {
		if claim, isClaim := strings.CutPrefix(name, "claims/"); isClaim {
			r.Claims[claim] = files[name]
		}
		digits, isIndex := strings.CutSuffix(name, ".index")
		number, err := strconv.Atoi(digits)
		if isIndex && err == nil {
			index = name
			r.index.number = number
		}
	}
	r.Damaged += r.index.read(files[index])
	for _, name := range names {
		dir, isLog := strings.CutSuffix(name, "/log")
		digits, id, _ := strings.Cut(dir, "-")
		number, err := strconv.Atoi(digits)
		if !isLog || err != nil || number <= r.index.number || !IsID(id) {
			continue
		}
		l := Log{Run: Run{ID: id}, Dir: dir, Dropped: !slices.Contains(listed, "kept "+dir), number: number}
		r.Damaged += l.read(files[name])
		r.Logs = append(r.Logs, l)
	}
}

// IsID reports whether a text can be a [Run.ID].
func IsID(text string) bool {
	invalid := func(r rune) bool {
		return !(r == '-' || '0' <= r && r <= '9' || 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z')
	}
	return text != "" && len(text) <= 128 && !strings.ContainsFunc(text, invalid)
}

func isCleanPath(name string) bool {
	return path.IsAbs(name) && path.Clean(name) == name && !strings.Contains(name, "\x00")
}

// eachLine calls read for each complete line, with its first field. It returns how many are damaged.
func eachLine(text string, read func(kind string, f *fields)) (damaged int) {
	for text := range strings.Lines(text) {
		f, complete := split(text)
		if !complete {
			continue
		}
		read(f.raw(), f)
		if f.damaged {
			damaged++
		}
	}
	return damaged
}
