package archive

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// format is a kind of archive.
type format struct {
	flag    string // of tar
	program string // the decompressor or extractor
	zip     bool
}

func formats() map[string]format {
	return map[string]format{
		".tar": {program: "tar"}, ".zip": {program: "unzip", zip: true},
		".tar.gz": {flag: "-z", program: "gzip"}, ".tgz": {flag: "-z", program: "gzip"},
		".tar.bz2": {flag: "-j", program: "bzip2"}, ".tbz2": {flag: "-j", program: "bzip2"},
		".tar.xz": {flag: "-J", program: "xz"}, ".txz": {flag: "-J", program: "xz"},
		".tar.zst": {flag: "--zstd", program: "zstd"}, ".tzst": {flag: "--zstd", program: "zstd"},
	}
}

// Suffixes returns the supported archive suffixes.
func Suffixes() []string { return slices.Sorted(maps.Keys(formats())) }

func formatOf(source string) (format, error) {
	for suffix, f := range formats() {
		if strings.HasSuffix(source, suffix) {
			return f, nil
		}
	}
	return format{}, fmt.Errorf("unknown archive format of %q: the name must end in one of %s", path.Base(source), strings.Join(Suffixes(), ", "))
}

// lacking prints the required program if it is missing. busybox tar needs none,
// except for zstd.
func (f format) lacking() sh.Script {
	program := sh.Script(f.program)
	look := "command -v " + program + " >/dev/null"
	if !f.zip && f.program != "zstd" {
		look += ` || case $(readlink -f "$(command -v tar)") in */busybox*) ;; *) false ;; esac`
	}
	return look + " || echo lacking " + program
}

// list prints the names in the archive, one per line, possibly with other
// output.
func (f format) list(source string) sh.Script {
	if f.zip {
		return sh.Cmd("unzip", "-l", source)
	}
	return f.tar("-t", source)
}

// extract unpacks into "./$n~". It runs only after the names have been checked,
// although none of these programs writes outside it, even through a link in the
// archive.
func (f format) extract(source string) sh.Script {
	if f.zip {
		// unzip exits with 1 for any warning, even about files that it skipped.
		return `{ said=$(unzip -q -o -d "./$n~" ` + sh.Word(source) + ` 2>&1) || {
	rc=$?
	[ "$rc" = 1 ] && ! printf '%s\n' "$said" | grep -qv 'appears to use backslashes as path separators$' || { printf '%s\n' "$said"; exit "$rc"; }
}; }`
	}
	return f.tar("-x", source, "-o") + ` -C "./$n~"`
}

// tar reads the archive from standard input, because tar(1) treats a name with
// a colon as remote.
func (f format) tar(do, source string, more ...string) sh.Script {
	args := append([]string{do}, more...)
	if f.flag != "" {
		args = append(args, f.flag)
	}
	return "<" + sh.Word(source) + " " + sh.Cmd("tar", append(args, "-f", "-")...)
}
