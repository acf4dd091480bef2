// Package keys has the module openssl_privatekey.
package keys

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/ansible/module/files"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/openssl"
)

func privateKey(c *module.Call) (module.Result, error) {
	c.Require("path")
	kind, size := c.Choice("type", "RSA", "ECC", "Ed25519"), c.Int("size", 4096)
	name, err := filecall.Absolute(c, c.String("path"))
	if err != nil {
		return nil, err
	}
	k := openssl.PrivateKey{Path: path.Clean(name), Type: openssl.KeyType(fmt.Sprint("rsa-", size))}
	result := module.Result{"filename": c.String("path"), "type": kind, "size": size}
	if c.Choice("state", "present", "absent") == "absent" {
		_, err := c.Do(file.Absent{Path: k.Path})
		return result, err
	}
	switch kind {
	case "Ed25519":
		k.Type = openssl.Ed25519
	case "ECC":
		c.Require("curve")
		curve := c.Choice("curve", "secp256r1", "secp384r1", "secp521r1")
		k.Type, result["curve"] = openssl.KeyType("ecdsa-p"+strings.TrimSuffix(strings.TrimPrefix(curve, "secp"), "r1")), curve
	}
	if c.Has("mode") {
		mode, err := strconv.ParseUint(string(filecall.ReadMode(c.Args, "mode")), 8, 9)
		if err != nil || mode == 0 {
			c.Unsupported("hrun implements only an octal mode from 0001 to 0777 for a private key")
		}
		k.Mode = fs.FileMode(mode)
	}
	o, err := c.Do(k)
	addFingerprint(result, o.After)
	if err == nil && c.String("owner")+c.String("group") != "" {
		err = giveAway(c)
	}
	return result, err
}

// giveAway leaves the owner and the group to the module file, which takes either alone.
func giveAway(c *module.Call) error {
	all, given := files.Modules(), &jinja.Dict{}
	m := all[slices.IndexFunc(all, func(m module.Module) bool { return m.Names[0] == "file" })]
	for _, name := range []string{"path", "owner", "group"} {
		given.Set(name, c.Value(name))
	}
	args, err := m.Bind(given)
	if err == nil {
		_, err = m.Run(&module.Call{Host: c.Host, Args: args})
	}
	return err
}
