// Package accounts has the modules user and group. Their tasks are in package passwd.
package accounts

import (
	"errors"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/passwd"
)

// name returns the name of the user or group.
func name(c *module.Call) string {
	c.Require("name")
	s := field(c, "name")
	if s == "" || s[0] == '-' {
		c.Invalid("%q is not a valid name", s)
	}
	return s
}

// field returns an argument that becomes a field of passwd(5) or group(5).
func field(c *module.Call, param string) string {
	s := c.String(param)
	if strings.ContainsAny(s, ":\n\x00") {
		c.Invalid("%s must not contain a colon or a newline: %q", param, s)
	}
	return s
}

// number returns an integer argument as text, or "".
func number(c *module.Call, param string) string {
	if !c.Has(param) {
		return ""
	}
	return strconv.Itoa(c.Int(param, 0))
}

// define overrides a key of login.defs(5) with an argument, if that is given.
func define(c *module.Call, o *passwd.Options, param, value string) {
	if value == "" {
		return
	}
	if c.Bool("local", false) {
		c.Invalid("%s and local are mutually exclusive", param)
	}
	o.Value("-K", strings.ToUpper(param)+"="+value)
}

// failed adds what a program that has failed said to the result.
func failed(result module.Result, o module.Outcome, err error) (module.Result, error) {
	var missing passwd.MissingGroup
	switch {
	case o.Status != 0:
		result["rc"], result["msg"] = o.Status, o.Stderr
	case errors.As(err, &missing):
		result["msg"] = missing.Error()
	case errors.Is(err, passwd.ErrTools): // Ansible can use BusyBox's programs
		return nil, module.Unsupportedf("%v", err)
	}
	return result, err
}
