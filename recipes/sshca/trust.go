// Package sshca provides an SSH certificate authority. [CA] signs user
// certificates, [DeriveKey] derives keys from a secret, and the role [Trust]
// makes a host accept a CA's certificates.
package sshca

import (
	"cmp"
	"fmt"
	"path"
	"regexp"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

// Trust makes sshd accept user certificates signed by an SSH CA; see
// TrustedUserCAKeys in sshd_config(5). Other login methods are unaffected. If
// the host has the variable [Groups], it accepts only certificates for those
// groups; see [Access].
//
// sshd uses the first value that it finds for a setting. If an earlier setting
// names another file, the last task fails and reports it; no one is locked out.
type Trust struct {
	CA   string // public keys of the SSH CAs, one per line, in authorized_keys format without options; required
	Path string // file on the host for those keys; default "/etc/ssh/ca.pub"

	// Revoked lists public keys that sshd refuses even if they are authorized or
	// certified, one per line, in authorized_keys format without options. Keys in
	// the host variable [Revoked] are refused too. Default: none.
	Revoked string
}

// Reload is the name of the handler that reloads sshd, whether its unit is ssh or
// sshd. Open connections are not affected.
const Reload = "reload ssh"

const (
	config  = "/etc/ssh/sshd_config"
	dropIns = "/etc/ssh/sshd_config.d"
	dropIn  = dropIns + "/50-hrun-ca.conf"
)

var plainPath = lazyregexp.New(`^/[A-Za-z0-9_./-]+$`)

// On writes the setting to a drop-in file, and adds an Include at the top of
// sshd_config if it lacks one. Appending the setting to sshd_config instead
// would put it in the last Match block.
func (t Trust) On(h *recipes.Host) error {
	t.Path = cmp.Or(t.Path, "/etc/ssh/ca.pub")
	if !plainPath().MatchString(t.Path) || path.Clean(t.Path) != t.Path {
		return fmt.Errorf("sshca: path %q is not a plain absolute path", t.Path)
	}
	key, err := parseKeys(t.CA)
	if err != nil {
		return fmt.Errorf("sshca: %w", err)
	}
	revoked, err := t.revoked(h, key)
	if err != nil {
		return fmt.Errorf("sshca: %w", err)
	}
	access, err := AccessOf(h.Host)
	if err != nil {
		return fmt.Errorf("sshca: %w", err)
	}
	reload := h.Handler(Reload, systemd.Reload("ssh"))
	h.DoThen(file.Content{Path: t.Path, Body: key, Mode: 0o644, Owner: "root:root", Verify: sh.Cmd("ssh-keygen", "-l", "-f")}, reload)
	h.Do(file.Directory{Path: dropIns, Mode: 0o755, Owner: "root:root"})
	settings, pending := "# Written by hrun; changes are lost.\nTrustedUserCAKeys "+t.Path+"\n", []string{t.Path}
	if revoked != "" {
		// The file comes first: without it, sshd would refuse all keys. It is read
		// at each login.
		h.Do(
			sole{Path: revokedFile},
			file.Content{Path: revokedFile, Body: revoked, Mode: 0o644, Owner: "root:root", Verify: sh.Cmd("ssh-keygen", "-l", "-f")},
		)
		settings, pending = settings+"RevokedKeys "+revokedFile+"\n", append(pending, revokedFile)
	}
	if len(access.Groups) > 0 {
		// Write the files before the setting, and keep them when it is removed: if they
		// are missing, sshd refuses all certificates.
		h.Do(principalsUsable(), access.files())
		settings += "AuthorizedPrincipalsFile " + principalsDir + "/%u\n"
	}
	h.DoThen(file.Content{Path: dropIn, Mode: 0o644, Owner: "root:root", Verify: verify.SSHD(pending...), Body: settings}, reload)
	h.DoThen(file.Line{
		Path: config, Line: "Include " + dropIns + "/*.conf",
		Match:  `^[[:space:]]*[Ii]nclude[[:space:]]+` + regexp.QuoteMeta(dropIns) + `/\*\.conf[[:space:]]*$`,
		Before: "^", Verify: verify.SSHD(t.Path),
	}, reload)
	h.Do(effective{Path: t.Path})
	return nil
}
