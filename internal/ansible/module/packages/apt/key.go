package apt

import (
	"cmp"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/aptget"
	"github.com/hrun-dev/hrun/internal/hosttask/aptkey"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
)

// aptKey edits keyrings itself, so it needs neither gpg nor apt-key.
func aptKey(c *module.Call) (module.Result, error) {
	c.Exclusive("data", "file", "keyserver", "url")
	k := aptkey.Trusted{
		ID: installer.KeyID(c.String("id")), Keyring: c.String("keyring"), Data: c.String("data"),
		Absent: c.Choice("state", aptget.Present, aptget.Absent) == aptget.Absent, Verify: c.Bool("validate_certs", true),
	}
	source := cmp.Or(c.String("file"), c.String("url"))
	switch server := c.String("keyserver"); {
	case c.String("id") != "" && k.ID == "":
		c.Invalid("id must have 8, 16 or more hexadecimal digits")
	case server != "" && k.ID == "":
		c.Invalid("keyserver needs id, the key to fetch")
	case server != "":
		source = aptget.KeyAddress(server, k.ID)
	case k.ID+k.Data+source == "":
		c.Invalid("one of id, data, file and url is required")
	}
	if k.Keyring != "" && !strings.HasPrefix(k.Keyring, "/") {
		c.Unsupported("hrun needs an absolute path for keyring")
	}
	// With an ID, the source is only read if the key is missing.
	k.Lookup = k.ID != "" && source != "" && !k.Absent
	if k.ID == "" {
		k.Source = source
	}
	o, err := c.DoFetching(k)
	if err == nil && k.Lookup && !k.Holds(o.Before) {
		k.Lookup, k.Source = false, source
		o, err = c.DoFetching(k)
	}
	if err != nil {
		return nil, err
	}
	id, _, err := k.Wanted(o.Before)
	if err != nil {
		return nil, err
	}
	result := module.Result{"id": cmp.Or(c.String("id"), aptkey.Long(id)), "key_id": id, "fp": aptkey.Long(id), "short_id": id[len(id)-8:], "before": aptkey.IDs(o.Before)}
	if o.Changed && !o.Planned {
		result["after"] = aptkey.IDs(o.After)
	}
	return result, nil
}
