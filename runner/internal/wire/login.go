package wire

import "errors"

// ErrOutdated says that a new shell might start with other limits, groups or variables than this
// one. The rest of the batch has not run, and the shell only keeps its lock until it is closed.
var ErrOutdated = errors.New("the shell's login is outdated")

// watching notes the state of the files that sshd, PAM, the become methods and the login shells
// read, and of those that the start-up files of a shell name. Of the user database, only the lines
// of the shell's own users count, since playbooks add many others.
//
//	_fresh  succeed if none of them has changed since
const watching = `_sourced=$(
  exec 2>/dev/null </dev/null
  for _d in "$HOME" "$hrun_login"; do
    for _s in .bashrc .bash_profile .profile .zshenv; do [ ! -f "$_d/$_s" ] || set -- "$@" "$_d/$_s"; done
  done
  sed -n -E 's/^(.*[;&|[:space:]\\])?(\.|source)[[:space:]]+"?([^[:space:]";]+).*/\3/p' /etc/bash.bashrc "$@"
)
_login() {
  set -- /etc/environment /etc/default/locale /etc/locale.conf /etc/login.defs /etc/pam.d/* /etc/security/*.conf \
    /etc/security/limits.d/* /etc/sudo.conf /etc/sudoers /etc/sudoers.d/* /etc/doas.conf /etc/doas.d/* /etc/ssh/sshrc \
    /etc/profile /etc/profile.d/* /etc/bash.bashrc /etc/bashrc /etc/zshenv /etc/zsh/zshenv /etc/csh.cshrc
  for _d in "$HOME" "$hrun_login"; do
    for _s in .bashrc .bash_profile .bash_login .profile .zshenv .zprofile .cshrc .tcshrc .config/fish/config.fish \
      .pam_environment .ssh/environment .ssh/rc; do set -- "$@" "$_d/$_s"; done
    set -- "$@" "$_d"/.bashrc.d/*
    for _s in $_sourced; do
      case $_s in '~/'* | '$HOME/'* | '${HOME}/'*) _s=$_d/${_s#*/} ;; esac
      set -- "$@" "$_s"
    done
  done
  stat -L -c '%n %i %s %z' -- "$@"
  grep -s -w -F -e "${USER:-root}" -e "${SUDO_USER:-root}" /etc/passwd /etc/group
} 2>/dev/null </dev/null
_fresh() { [ "$(_login)" = "$_was" ]; }
_was=$(_login)
`

// Watch has the shell note what its login depends on. It must come before [Batch.Fresh],
// [Batch.Recheck] and [Link.Fresh], in this batch or an earlier one.
func (b *Batch) Watch() { b.define(watching) }

// Fresh ends the batch with [ErrOutdated] if the shell's login is outdated. The shell then ignores
// all further input.
func (b *Batch) Fresh() {
	b.b.WriteString("_fresh || { _m outdated; cat >/dev/null; exit; }\n")
	b.steps = append(b.steps, func(a *answers) error {
		outdated, err := a.next("outdated")
		if outdated {
			return ErrOutdated
		}
		return err
	})
}

// Recheck calls outdated if the shell's login is. Unlike [Batch.Fresh], it lets the batch go on, so
// the shell remains usable for scripts that need no login.
func (b *Batch) Recheck(outdated func()) {
	b.b.WriteString("_fresh || _m outdated\n")
	b.steps = append(b.steps, func(a *answers) error {
		if is, err := a.next("outdated"); err != nil || !is {
			return err
		}
		outdated()
		return a.expect("outdated")
	})
}
