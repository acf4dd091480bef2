package mount

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// tags maps source tags to udev's link directories.
var tags = [][2]string{
	{"UUID=", "by-uuid"}, {"LABEL=", "by-label"}, {"PARTUUID=", "by-partuuid"}, {"PARTLABEL=", "by-partlabel"},
}

// device returns the path of the source on the host, or nothing if it has none.
func (m Mount) device() (path string, tagged bool) {
	for _, tag := range tags {
		if name, ok := strings.CutPrefix(m.Source, tag[0]); ok {
			return m.root + "/dev/disk/" + tag[1] + "/" + strings.Trim(name, `"`), true
		}
	}
	if strings.HasPrefix(m.Source, "/") && !strings.HasPrefix(m.Source, "//") {
		return m.Source, false
	}
	return "", false
}

// Probe prints
//
//	source REAL                      the wanted source, with links resolved
//	helper                           if a program mounts what is wanted, or
//	lacking                          if one would have to, and is not there
//	no-recursion                     if mount(8) would ignore a wanted FLAG=recursive, or
//	top-only                         if it would take that for FLAG
//	mount TYPE SOURCE OPTIONS OPTIONS ROOT  for all that is mounted at the path
//	real SOURCE                      the device or image that the topmost is on
//	bound                            if that is the wanted directory
//	hides                            with rbind, if the path lacks a mount below the source
//	place KIND                       what is there if nothing is mounted
//	lacks FLAG PATH                  with rbind, a submount without a wanted restriction
//
// followed by the output of [file.Text.Probe] for /etc/fstab. Except for bind
// mounts, it does not access a mounted path, whose server may be down. Any
// device of a btrfs file system matches the others.
func (m Mount) Probe() sh.Script {
	probe := "p=" + sh.Word(m.Path) + " e=" + sh.Word(escape(m.Path)) + " s=\n" +
		m.probeSource() + "\n" + m.probeHelper() + m.probeRecursion() +
		`m=$(e="$e" awk '$5 == ENVIRON["e"] { for (i = 7; i < NF && $i != "-"; i++); print "mount", $(i + 1), $(i + 2), $6, $(i + 3), $4; n = $3 }
END { if (n) print n }' ` +
		sh.Word(m.root+"/proc/self/mountinfo") + `) || exit
if [ -n "$m" ]; then
	b=` + sh.Word(m.root+"/sys/dev/block") + `/${m##*
} m=${m%
*}
	printf '%s\n' "$m"
	d=${m##*"mount "} d=${d#* } d=${d%% *} r=
	if [ -L "$d" ]; then d=$(readlink -f "$d") && r=$d || exit; fi
	if [ -e "$b/loop/backing_file" ]; then
		r=$(cat "$b/loop/backing_file") || exit
	elif [ -e "$b/uevent" ]; then
		r=$(sed -n 's|^DEVNAME=|/dev/|p' "$b/uevent") || exit
	fi
	for b in ` + sh.Word(m.root+"/sys/fs/btrfs") + `/*/devices; do
		if [ -e "$b/${d##*/}" ] && [ -n "$s" ] && [ -e "$b/${s##*/}" ]; then r=$s; fi
	done
	if [ -n "$r" ]; then printf 'real %s\n' "$r"; fi
`
	if m.bind() {
		probe += "	if [ -e " + sh.Word(m.Source) + ` ]; then
		b=$(stat -L -c %d:%i ` + sh.Word(m.Source) + ` "$p") || exit
		if [ "${b%%
*}" = "${b##*
}" ]; then echo bound; fi
	fi
`
	}
	if has(m.Options, "rbind") {
		probe += `	s="${s%/}/" p="${p%/}/" awk 'function below(dir) { return index(at, dir) == 1 ? substr(at, length(dir) + 1) : "" }
{ at = $5; gsub(/\\040/, " ", at); shown[below(ENVIRON["p"])] = 1 }
index(at "/", ENVIRON["p"]) != 1 { source[below(ENVIRON["s"])] = 1 }
END { for (at in source) if (at != "" && !(at in shown)) { print "hides"; exit } }' ` + sh.Word(m.root+"/proc/self/mountinfo") + " || exit\n"
	}
	return probe + `elif [ -d "$p" ]; then
	r=$(cd -P "$p" && pwd -P) || exit
	if [ "$r" = "$p" ]; then echo place directory; else printf 'place via %s\n' "$r"; fi
elif [ -e "$p" ]; then
	if [ -f "$p" ]; then echo place file; else echo place other; fi
else
	d=$p
	while [ ! -e "$d" ]; do d=${d%/*} d=${d:-/}; done
	[ ! -d "$d" ] || [ -x "$d" ] || { printf 'cannot look into %s\n' "$d" >&2; exit 1; }
	r=$(cd -P "$d" 2>/dev/null && pwd -P) || r=$d
	if [ "$r" = "$d" ]; then echo place absent; else printf 'place via %s%s\n' "${r%/}" "${p#"$d"}"; fi
fi
` + m.probeSubmounts() + m.text().Probe()
}

func (m Mount) probeSource() sh.Script {
	if !m.wanted() {
		return "echo source"
	}
	device, tagged := m.device()
	none := sh.Script("echo source")
	switch {
	case device == "":
		return sh.Cmd("printf", `%s\n`, "source "+m.Source)
	case tagged:
		none = "echo source unknown"
	}
	d := sh.Word(device)
	return "if [ -e " + d + " ]; then s=$(readlink -f " + d + ") && printf 'source %s\\n' \"$s\" || exit; else " + none + "; fi"
}

// probeHelper looks for the type's mount helper. The nfs and cifs helpers keep
// the type and source. nfs, glusterfs, efs and fuse require a helper, except
// that busybox mount supports nfs itself.
func (m Mount) probeHelper() sh.Script {
	if !m.wanted() || has([]string{"auto", "none", "cifs", "smb3"}, m.kind()) {
		return ""
	}
	nfs := has([]string{"nfs", "nfs4"}, m.kind())
	look := sh.Cmd("command", "-v", "mount."+m.kind())
	if family, _, sub := strings.Cut(m.kind(), "."); sub { // mount.fuse is for all fuse.TYPE
		look += " || " + sh.Cmd("command", "-v", "mount."+family)
	}
	found, lacking := sh.Script("echo helper"), sh.Script("")
	if nfs {
		found = ":"
	}
	alone := slices.ContainsFunc(m.Options, func(o string) bool { return strings.HasPrefix(o, "addr=") }) // no name resolution needed
	if nfs && !alone || has([]string{"glusterfs", "efs"}, m.kind()) || strings.HasPrefix(m.kind(), "fuse") {
		lacking = `; else case $(readlink -f "$(command -v mount)") in */busybox*) ;; *) echo lacking ;; esac`
	}
	return "if { " + look + "; } >/dev/null; then " + found + lacking + "; fi\n"
}

// sampleLive is what the probe prints of the file system once it is mounted.
func (m Mount) sampleLive() string {
	kind := m.kind()
	options := append([]string{"seclabel"}, choose(m.Options).words(false)...)
	out := "mount " + kind + " " + escape(m.Source) + " " + escape(strings.Join(options, ",")) + " rw\n"
	if m.bind() {
		out += "bound\n"
	}
	return out
}
