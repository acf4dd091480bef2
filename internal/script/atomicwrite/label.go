package atomicwrite

import "github.com/hrun-dev/hrun/tasks/sh"

// SELinux succeeds if SELinux is enabled. Without its tools, it asks what libselinux would, so
// that a script then fails on the missing tools, and does not leave a wrong label. Like libselinux, it
// requires the configuration file, so a host without it starts no process. Nor does one whose kernel has
// no mount point for selinuxfs, which it creates whenever SELinux is active.
const SELinux sh.Script = `{ [ -e /etc/selinux/config ] && { [ -d /sys/fs/selinux ] || [ ! -d /sys/fs ]; } && { selinuxenabled 2>/dev/null || { [ $? = 127 ] && [ -w /sys/fs/selinux/context ]; }; }; }`

// labeling defines these functions:
//
//	label_like OLD FILE        give the file the label of another
//	label_for KIND PATH FILE   give it the label that the policy has for a path, if it has one
//
// A file system that stores no labels, such as NFS or FAT, is not an error.
const labeling sh.Script = `	label() {
		case $1 in *:*:*) ;; *) return 0 ;; esac
		[ "$1" = "$(stat -c %C "$2")" ] || said=$(LC_ALL=C chcon -h "$1" "$2" 2>&1) ||
			case $said in *'not supported'*) ;; *) printf '%s\n' "$said" >&2; return 1 ;; esac
	}
	label_like() { context=$(stat -c %C "$1") && label "$context" "$2"; }
	label_for() { context=$(matchpathcon -n -m "$1" "$2") && label "$context" "$3"; }
`

// labelFile gives "./$n" the label of the file that it replaces, or else that of the policy.
const labelFile = `if ` + replacing + `; then label_like "../$n" "./$n"; else label_for file "${d%/}/$n" "./$n"; fi`

// LabelEach returns the command that labels several staged files as a [File] is, given their names
// as shell words.
func LabelEach(names sh.Script) sh.Script {
	return whenLabeling(`(for n in ` + names + `; do ` + labelFile + ` || exit; done)`)
}

func whenLabeling(command sh.Script) sh.Script {
	return "if " + SELinux + "; then\n" + labeling + "\t" + command + "\nfi"
}

// Label returns the step of [Beside] that gives "./$n" the SELinux label that the policy has for
// its destination. kind is "file" or "link".
func Label(kind sh.Script) sh.Script {
	return whenLabeling(`label_for ` + kind + ` "${d%/}/$n" "./$n"`)
}

// LabelDirectory returns the command that gives the new directory that a shell word names the label
// that the policy has for it.
func LabelDirectory(dir sh.Script) sh.Script {
	return whenLabeling(`(cd -P ` + dir + ` && label_for dir "$PWD" .)`)
}

// Relabel returns the command that gives the tree that a shell word names the types that the
// policy has for it. A tree that was staged has those of its parent.
func Relabel(tree sh.Script) sh.Script {
	return "if " + SELinux + "; then restorecon -R " + tree + "; fi"
}
