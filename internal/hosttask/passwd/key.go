package passwd

import (
	"cmp"
	"errors"
	"fmt"
	"path"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/keyfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Key is the SSH key that a user should have. The zero key is none.
type Key struct {
	keyfile.Generator
	File  string // absolute, or relative to the home directory
	Force bool   // replace an existing key
}

// locate sets $key, given $home.
func (k Key) locate() sh.Script {
	return "key=" + hostfile.Path{Name: k.File}.Word() + `; case $key in /*) ;; *) key=${home%/}/$key ;; esac` + "\n"
}

// look prints "key" and its description if either half exists.
func (k Key) look() sh.Script {
	if k.File == "" {
		return ""
	}
	return k.locate() + `printf 'keyfile %s\n' "$key"
if ` + keyfile.HasKey + `; then
	printf 'key\nfingerprint %s\n' "$(ssh-keygen -l -f "$key" 2>/dev/null || ssh-keygen -l -f "$key.pub" 2>/dev/null)"
	line=; [ ! -f "$key.pub" ] || read -r line <"$key.pub"
	printf 'public %s\n' "$line"
fi
command -v ssh-keygen >/dev/null || echo nokeygen
`
}

// plan reports whether the next run would replace the key again.
func (k Key) plan(c *tasks.Change, a account, now state) (again bool, err error) {
	if k.File == "" || now.has("key") && !k.Force {
		return false, nil
	}
	step := tasks.Step{Op: tasks.Create, Field: "SSH key", Was: "absent", Want: k.Type + " key in " + k.File}
	if now.has("key") {
		step.Op, step.Was = tasks.Update, cmp.Or(now.more["fingerprint"], "present")
	}
	// A home that has just been created or moved may bring a key along.
	step.Do = `home=$(` + sh.Cmd("getent", "passwd", a.Name) + `) || exit
home=${home%:*}; home=${home##*:} owner=` + hosttask.LoginOwner(a.Name) + "\n" + k.locate()
	if !k.Force {
		step.Do += "if " + keyfile.HasKey + "; then exit 0; fi\n"
	}
	step.Do += keyfile.CheckLinks + `check_links "${key%/*}" || exit
public=$key.pub
[ -d "${key%/*}/" ] || { mkdir -m 700 "${key%/*}" && chown -h "$owner" "${key%/*}"; } || exit
` + k.Script()
	c.Add(step)
	switch {
	case now.has("nokeygen"):
		err = errors.New("the host has no ssh-keygen: install the OpenSSH client")
	case now.exists && !now.has("home") && !now.has("movable") && !a.Home.Create && !path.IsAbs(k.File):
		err = fmt.Errorf("the home directory of %s does not exist", a.Name)
	}
	return k.Force, err
}

// KeyComment is the usual comment of a key.
const KeyComment sh.Script = `"ansible-generated on $(uname -n)"`
