package selinux

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Module installs a policy module that is written in CIL, which needs no compiler on
// the host. "semodule -r NAME" removes it.
//
// It needs semodule(8). Installing rebuilds the policy, which takes several seconds.
type Module struct {
	Name string // letters, digits and underscores
	CIL  string // source text

	// Relabel lists absolute paths whose types the module defines. Those that exist are
	// relabeled recursively when the module changes.
	Relabel []string
}

var (
	_ tasks.Task    = Module{}
	_ tasks.Sampler = Module{}
)

// Validate checks the name and the paths, and that there is a text.
func (m Module) Validate() error {
	if !booleanForm().MatchString(m.Name) {
		return fmt.Errorf("%q is not a valid module name", m.Name)
	}
	if strings.TrimSpace(m.CIL) == "" {
		return errors.New("the module is empty")
	}
	for _, p := range m.Relabel {
		if !path.IsAbs(p) {
			return fmt.Errorf("%q is not an absolute path", p)
		}
	}
	return nil
}

// String returns "SELinux module NAME".
func (m Module) String() string { return "SELinux module " + m.Name }

// The policy store holds modules compressed, and hosts may lack bzip2. So a record
// ties the digest of the source to that of the stored file.
func (m Module) paths() sh.Script {
	return "name=" + sh.Word(m.Name) + "\n" + `stored=modules/400/$name/cil record=${hrun_state:?}/selinux/$name` + "\n"
}

func (m Module) digest() string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(m.CIL))) }

// Probe prints "module" and "absent", "disabled", "different" or the digest of its source.
func (m Module) Probe() sh.Script {
	return start + store + m.paths() + `if [ ! -e "$stored" ]; then echo module absent
elif [ -e "modules/disabled/$name" ]; then echo module disabled
elif [ -e "$record" ] && read -r source sum <"$record" && [ "$sum" = "$(sha256sum <"$stored")" ]; then echo "module $source"
else echo module different
fi
` + need("semodule")
}

// Plan installs the module unless the policy has this text.
func (m Module) Plan(got string) (c tasks.Change, err error) {
	lines, err := read(got)
	if err != nil {
		return c, err
	}
	if len(lines) == 0 || lines[0].word != "module" {
		return c, fmt.Errorf("the probe printed %q", got)
	}
	c.Differ("module", lines[0].rest, m.digest(), m.install())
	if len(lines) > 1 && !c.Empty() {
		err = missing(lines[1].rest)
	}
	return c, err
}

// install writes the record last, so that an interrupted run is repeated.
func (m Module) install() sh.Script {
	script := start + m.paths() + `dir=$(mktemp -d) || exit
trap 'rm -rf "$dir"' EXIT
` + sh.Feed([]byte(m.CIL), `cat >"$dir/$name.cil"`) + ` || exit
semodule -i "$dir/$name.cil" -e "$name" || exit
`
	for _, p := range m.Relabel {
		script += safelink.Check(p) + "[ ! -e " + sh.Word(p) + " ] || " + sh.Cmd("restorecon", "-R", p) + " || exit\n"
	}
	return script + store + `sum=$(sha256sum <"$stored") && mkdir -p "${record%/*}" && echo "` + sh.Script(m.digest()) + ` $sum" >"$record"`
}

// Sample simulates a policy without the module.
func (m Module) Sample() (before, after string) {
	return "enabled\nmodule absent\n", "enabled\nmodule " + m.digest() + "\n"
}
