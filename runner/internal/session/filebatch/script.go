package filebatch

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Script returns the script for files that [Len] has found to be one series. It must have a
// subshell of its own, whose umask the shell word gives.
func Script(files []File, umask sh.Script) sh.Script {
	decline := sh.Script(fmt.Sprintf("exit %d", Declined))
	const empty = `rm -f ./* ./.[!.]* ./..?*; `
	var createWitness, leftover sh.Script
	if mindsDefaultACL(files) {
		createWitness, leftover = atomicwrite.ACLWitness(witness), witness
	}
	unchanged := sh.Cmd("test", "-e", "./"+files[0].name())
	prepare := sh.Lines(
		"[ -r .. ]", "kinds", createWitness, fill(files), inherit(files), attributes(files), label(files),
		command(atomicwrite.Sync, staged(files)), "kinds", compareStatuses(files), compareContents(files),
	)
	return `trap '` + decline + `' EXIT
case $hrun_state in /*) ;; *) hrun_state=$PWD/$hrun_state ;; esac
` + sameUmask(files, umask) + atomicwrite.Enter(path.Dir(files[0].Path), decline) + `trap '` + empty + `rmdir "../$t"; ` + atomicwrite.Forget + "; " + decline + `' EXIT
trap 'exit 141' PIPE
` + defineKinds(files) + `
` + defineRenames(files) + `
` + prepare + ` || exit
trap 's=$?; ` + empty + atomicwrite.Sync + ` .. || s=1; rmdir "../$t"; ` + atomicwrite.Forget + `; exit $s' EXIT
umask 022
` + files[0].Announce + `
` + sh.Group(program.MarkPendingAround(files[0].Notify, "renames", unchanged)) + ` || exit
` + atomicwrite.Sync + ` .. || exit
trap - EXIT
` + atomicwrite.Leave(leftover)
}

// defineRenames defines the function "renames", which announces all files but the first.
func defineRenames(files []File) sh.Script {
	var renames sh.Script
	for i, f := range files {
		if i > 0 {
			renames += f.Announce + "\n"
		}
		renames += sh.Cmd("mv", "-fT", "./"+f.name(), "../"+f.name()) + sh.Script(fmt.Sprintf(" || return %d\n", Declined))
	}
	return "renames() {\n" + renames + "}"
}

// sameUmask exits unless the umask is what the edits were planned under, perhaps by an earlier login.
func sameUmask(files []File, umask sh.Script) (s sh.Script) {
	umasks := map[uint32]bool{}
	for _, f := range files {
		if e := f.Edit; e != nil && !umasks[e.Umask] {
			umasks[e.Umask] = true
			s += sh.Script(fmt.Sprintf("[ $((0%s)) = %d ] || exit\n", umask, e.Umask))
		}
	}
	return s
}

// defineKinds defines the function "kinds", which fails unless the old files are regular, and
// nothing is in the place of the new ones.
func defineKinds(files []File) sh.Script {
	var old, absent []string
	for _, f := range files {
		if f.isNew() {
			absent = append(absent, f.name())
		} else {
			old = append(old, f.name())
		}
	}
	each := func(names []string, test sh.Script) sh.Script {
		if len(names) == 0 {
			return ""
		}
		return "for n in" + words(names) + "; do [ " + test + ` "../$n" ] && [ ! -L "../$n" ] || return; done` + "\n"
	}
	return "kinds() {\n" + each(old, "-f") + each(absent, "! -e") + "}"
}

// witness is the file that shows whether the directory has a default ACL. It is named after the
// staging directory, so no staged file has its name.
const witness sh.Script = `"$t"`

// mindsDefaultACL reports whether a file must not simply inherit a default ACL. The series is then
// declined if the directory has one.
func mindsDefaultACL(files []File) bool {
	return slices.ContainsFunc(files, func(f File) bool { return f.NoDefaultACL || f.inherits() })
}

// creationMask returns the umask that gives the staged file its mode, so that it needs no chmod(1).
// That takes a directory without a default ACL.
func (f File) creationMask() (mask uint64, ok bool) {
	mode, err := strconv.ParseUint(f.Mode, 8, 12)
	return 0o777 &^ mode, err == nil && mode&^0o666 == 0 && f.NoDefaultACL && !f.inherits()
}

// label sets the SELinux labels.
func label(files []File) sh.Script {
	names := make([]string, len(files))
	for i, f := range files {
		names[i] = f.name()
	}
	return atomicwrite.LabelEach(words(names))
}

// fill writes the bodies with the shell's own printf. Each is the format, since only that can
// hold a NUL.
func fill(files []File) sh.Script {
	const private = 0o077 // the umask of [atomicwrite.Enter]
	escape := strings.NewReplacer(`\`, `\\`, "%", "%%", "\x00", `\000`)
	var lines []sh.Script
	umask := uint64(private)
	setUmask := func(mask uint64) {
		if mask != umask {
			lines = append(lines, sh.Script(fmt.Sprintf("umask %03o", mask)))
			umask = mask
		}
	}
	for _, f := range files {
		if mask, ok := f.creationMask(); ok {
			setUmask(mask)
		} else {
			setUmask(private)
		}
		format := escape.Replace(f.Body)
		if rest, isOption := strings.CutPrefix(format, "-"); isOption {
			format = `\055` + rest
		}
		lines = append(lines, sh.Script("printf '"+strings.ReplaceAll(format, "'", `'\''`)+"' >")+sh.Word("./"+f.name()))
	}
	setUmask(private)
	return sh.Lines(lines...)
}

func (f File) inherits() bool { return !f.isNew() && !f.Private }

// inherit copies the attributes of the old files. Where cp(1) cannot do that, as in busybox,
// only owner and mode are kept.
func inherit(files []File) sh.Script {
	heirs := slices.DeleteFunc(slices.Clone(files), func(f File) bool { return !f.inherits() })
	if len(heirs) == 0 {
		return ""
	}
	return sh.Group(command("cp --attributes-only --preserve=all --no-preserve=timestamps,links", replaced(heirs)) + " . || " + sh.Group(sh.Lines(
		byValue("chown", heirs, func(f File) string { return f.Old.IDs }),
		byValue("chmod", heirs, func(f File) string { return f.Old.Mode }),
	)))
}

// attributes sets the owners and modes that are not inherited. chown(2) clears set-id bits.
func attributes(files []File) sh.Script {
	return sh.Lines(
		byValue("chown", files, func(f File) string { return f.Owner }),
		byValue("chmod", files, func(f File) string {
			_, created := f.creationMask()
			inherited := f.inherits() && f.Owner == "" && f.Mode == f.Old.Mode
			if created || inherited {
				return ""
			}
			return f.Mode
		}),
	)
}

// byValue runs the program once for each value that is not empty, with the staged files that have it.
func byValue(program string, files []File, value func(File) string) sh.Script {
	groups := map[string][]File{}
	for _, f := range files {
		groups[value(f)] = append(groups[value(f)], f)
	}
	delete(groups, "")
	var lines []sh.Script
	for _, v := range slices.Sorted(maps.Keys(groups)) {
		lines = append(lines, command(sh.Cmd(program, v), staged(groups[v])))
	}
	return sh.Lines(lines...)
}

func staged(files []File) []string   { return below("./", files) }
func replaced(files []File) []string { return below("../", files) }

func below(dir string, files []File) []string {
	paths := make([]string, len(files))
	for i, f := range files {
		paths[i] = dir + f.name()
	}
	return paths
}

func command(program sh.Script, args []string) sh.Script { return program + words(args) }

func words(list []string) sh.Script {
	var b strings.Builder
	for _, s := range list {
		b.WriteString(" " + sh.Quote(s))
	}
	return sh.Script(b.String())
}
