package atomicwrite

import "github.com/hrun-dev/hrun/tasks/sh"

// GetsDefaultACL returns a command that creates an empty file in a staging directory, and succeeds if
// a default ACL may have applied to it. That overrides the umask, which every stat(1) can show, while
// not every ls(1) marks an ACL. The caller must give the file its mode later.
func GetsDefaultACL(file sh.Script) sh.Script {
	return `{ umask 477; true >` + file + `; umask 077
case $(stat -c %a ` + file + `) in 200) [ -r ` + file + ` ] || chmod 600 ` + file + `; false ;; esac; }`
}

// ACLWitness returns a command that creates an empty file. Unless a default ACL has applied to it, its
// mode is [WitnessMode]. It is for a script that runs stat(1) anyway; see [GetsDefaultACL].
func ACLWitness(file sh.Script) sh.Script { return `umask 477 && true >` + file + ` && umask 077` }

// WitnessMode is in octal.
const WitnessMode = "200"

// DropACL returns a command that removes the ACL of a file in a staging directory, for which
// [GetsDefaultACL] has succeeded.
//
// Without setfacl(1), a copy by GNU's install(1) has no ACL. It fails if ls(1) cannot confirm that, unless
// the file system is not one of the local ones with ACLs: FAT and others merely ignore the umask.
func DropACL(file sh.Script) sh.Script {
	return `{ marked() { case $(ls -ld "$1") in ??????????+*) ;; *) false ;; esac; }
setfacl -b ` + file + ` 2>/dev/null || if marked .; then
	install -m 600 ` + file + ` "$t" && mv -fT "$t" ` + file + ` && ! marked ` + file + `
else
	case $(stat -f -c %t .) in ` + withACLs + `) false ;; esac
fi || command -v setfacl >/dev/null || {
	rm -f "$t"
	printf 'cannot keep the default ACL of %s from %s: install setfacl, which is in the package acl\n' "$d" "$n" >&2
	false
}; }`
}

// withACLs matches the magic numbers of ext4, XFS, Btrfs, F2FS, tmpfs and overlayfs; see statfs(2).
const withACLs = `ef53 | 58465342 | 9123683e | f2f52010 | 1021994 | 794c7630`

// copiesACL reports whether the candidate takes its ACL from the file that it replaces.
func (f File) copiesACL() bool { return f.Inherit == Everything || f.Inherit == WhatIsAllowed }

// noteDefaultACL sets $stray_acl if the candidate gets a default ACL that it may not keep.
func (f File) noteDefaultACL() sh.Script {
	note := `! ` + GetsDefaultACL(`"./$n"`) + ` || stray_acl=yes`
	switch {
	case f.copiesACL() && f.NoDefaultACL:
		return `{ stray_acl=; ` + note + `; }`
	case f.copiesACL():
		return `{ stray_acl=; ! { ` + f.inherits() + `; } || ` + note + `; }`
	case f.NoDefaultACL:
		return `{ stray_acl=; ` + f.inherits() + ` || ` + note + `; }`
	}
	return ""
}

// dropDefaultACL follows [File.noteDefaultACL] and the fill. If the old file has no ACL, only some versions
// of cp(1) remove that of the candidate, and if it has one, that of BusyBox does not copy it.
func (f File) dropDefaultACL() sh.Script {
	if f.noteDefaultACL() == "" {
		return ""
	}
	return `if [ -n "$stray_acl" ]; then
home=${SUDO_USER:+${hrun_login-}}
if ` + f.inherits() + ` || [ "$(stat -c %d .)" = "$(stat -Lc %d "${home:-$HOME}" 2>/dev/null)" ]; then
` + DropACL(`"./$n"`) + ` &&
if ` + f.inherits() + `; then { getfacl -c "../$n" | setfacl --set-file=- "./$n"; } 2>/dev/null || :; fi
fi
fi`
}
