package series

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/stage"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Script returns the script for files that [Len] has found to be one series. It must have a
// subshell of its own.
func Script(files []File) sh.Script {
	decline := sh.Script(fmt.Sprintf("exit %d", Declined))
	const empty = `rm -f ./* ./.[!.]* ./..?*; `
	var renames sh.Script
	for i, f := range files {
		if i > 0 {
			renames += f.Announce + "\n"
		}
		renames += sh.Cmd("mv", "-fT", "./"+f.name(), "../"+f.name()) + " || " + decline + "\n"
	}
	unchanged := sh.Cmd("test", "-e", "./"+files[0].name())
	prepare := sh.Lines(
		"[ -r .. ]", "kinds", withoutDefaultACL(files), fill(files), inherit(files), attributes(files), label(files),
		command(stage.Sync, staged(files)), "kinds", compare(files), statuses(files),
	)
	return `trap '` + decline + `' EXIT
case $hrun_state in /*) ;; *) hrun_state=$PWD/$hrun_state ;; esac
` + sameUmask(files) + stage.Enter(path.Dir(files[0].Path), decline) + `trap '` + empty + `rmdir "../$t"; ` + stage.Forget + "; " + decline + `' EXIT
trap 'exit 141' PIPE
` + defineKinds(files) + `
` + prepare + ` || exit
trap 's=$?; ` + empty + stage.Sync + ` .. || s=1; rmdir "../$t"; ` + stage.Forget + `; exit $s' EXIT
umask 022
` + files[0].Announce + `
` + sh.Group(program.MarkPending(files[0].Notify, renames, unchanged)) + ` || exit
` + stage.Sync + ` .. || exit
trap - EXIT
rmdir "../$t" || exit
` + stage.Forget
}

// sameUmask exits unless the umask is what the edits were planned under, perhaps by an earlier login.
func sameUmask(files []File) (s sh.Script) {
	umasks := map[uint32]bool{}
	for _, f := range files {
		if e := f.Edit; e != nil && !umasks[e.Umask] {
			umasks[e.Umask] = true
			s += sh.Script(fmt.Sprintf("[ $((0$(umask))) = %d ] || exit\n", e.Umask))
		}
	}
	return s
}

// statuses fails unless the staged files of the edits will be in sync, which chmod and chown do not prove.
func statuses(files []File) sh.Script {
	edits := slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Edit == nil })
	if len(edits) == 0 {
		return ""
	}
	var test strings.Builder
	for _, f := range edits {
		fmt.Fprintf(&test, "read -r s; case $s in %s) ;; *) exit 1 ;; esac\n", f.Edit.Status)
	}
	return sh.Group(command(sh.Cmd("stat", "-c", program.StatusFormat), staged(edits)) + " | (" + sh.Script(test.String()) + ")")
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

// withoutDefaultACL fails if the directory has a default ACL that a file must not simply inherit.
func withoutDefaultACL(files []File) sh.Script {
	i := slices.IndexFunc(files, func(f File) bool { return f.NoDefaultACL || f.inherits() })
	if i < 0 {
		return ""
	}
	return "! " + stage.GetsDefaultACL(sh.Word("./"+files[i].name()))
}

// label sets the SELinux labels.
func label(files []File) sh.Script {
	names := make([]string, len(files))
	for i, f := range files {
		names[i] = f.name()
	}
	return stage.LabelEach(words(names))
}

// fill writes the bodies with the shell's own printf. Each is the format, since only that can
// hold a NUL.
func fill(files []File) sh.Script {
	escape := strings.NewReplacer(`\`, `\\`, "%", "%%", "\x00", `\000`)
	lines := make([]sh.Script, len(files))
	for i, f := range files {
		format := escape.Replace(f.Body)
		if rest, isOption := strings.CutPrefix(format, "-"); isOption {
			format = `\055` + rest
		}
		lines[i] = sh.Script("printf '"+strings.ReplaceAll(format, "'", `'\''`)+"' >") + sh.Word("./"+f.name())
	}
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
			if f.inherits() && f.Owner == "" && f.Mode == f.Old.Mode {
				return ""
			}
			return f.Mode
		}),
	)
}

// compare fails unless the old files are what the changes were planned from, and the staged
// ones are complete and have what they should have inherited.
func compare(files []File) sh.Script {
	var stated, hashed []string
	var states, digests strings.Builder
	hash := func(name, digest string) {
		hashed = append(hashed, name)
		fmt.Fprintf(&digests, "%s  %s\n", digest, name)
	}
	stat := func(name, mode string, old tasks.OldFile) {
		stated = append(stated, name)
		fmt.Fprintf(&states, "%s %s %s\n", mode, old.IDs, old.Owner)
	}
	for _, f := range files {
		hash("./"+f.name(), fmt.Sprintf("%x", sha256.Sum256([]byte(f.Body))))
		if !f.isNew() {
			hash("../"+f.name(), f.Old.SHA256)
			stat("../"+f.name(), f.Old.Mode, f.Old)
		}
		if f.inherits() && f.Owner == "" {
			stat("./"+f.name(), f.Mode, f.Old)
		}
	}
	prints := func(program sh.Script, names []string, want string) sh.Script {
		if len(names) == 0 {
			return ""
		}
		return `[ "$(` + command(program, names) + `)" = ` + sh.Word(strings.TrimSuffix(want, "\n")) + ` ]`
	}
	return sh.Lines(prints("stat -c '%a %u:%g %U:%G'", stated, states.String()), prints("sha256sum", hashed, digests.String()))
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
