package dnf

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/hosttask/rpmconf"
	"github.com/hrun-dev/hrun/internal/hosttask/yum"
)

func rpmKey(c *module.Call) (module.Result, error) {
	c.Require("key")
	k := rpmconf.SigningKey{Key: c.String("key"), Absent: c.Choice("state", yum.Present, yum.Absent) == yum.Absent, Verify: c.Bool("validate_certs", true)}
	for _, text := range list(c, "fingerprint") {
		k.Fingerprints = append(k.Fingerprints, installer.KeyID(text))
		if installer.KeyID(text) == "" {
			c.Invalid("%q is not a fingerprint", text)
		}
	}
	_, err := c.DoFetching(k)
	return nil, err
}
