// Package accounts has the modules user and group. They do not use tasks/user, which
// cannot clear a property, and has other rules for locks and primary groups.
package accounts

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/user"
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

// integer converts a number of passwd(5) or group(5) for a result.
func integer(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}

// options are the arguments of a program.
type options []string

// value adds an option, unless its value is empty.
func (o *options) value(option, value string) {
	if value != "" {
		*o = append(*o, option, value)
	}
}

func (o *options) flag(option string, set bool) {
	if set {
		*o = append(*o, option)
	}
}

// define overrides a key of login.defs(5) with an argument, if that is given.
func (o *options) define(c *module.Call, param, value string) {
	if value == "" {
		return
	}
	if c.Bool("local", false) {
		c.Invalid("%s and local are mutually exclusive", param)
	}
	o.value("-K", strings.ToUpper(param)+"="+value)
}

// equipped returns the change, with an error if the host cannot make it.
func equipped(c tasks.Change, s state, err error) (tasks.Change, error) {
	if !c.Empty() && !s.tools {
		return c, cmp.Or[error](err, &user.ToolsError{})
	}
	return c, err
}

// failed adds what a program that has failed said to the result.
func failed(result module.Result, o module.Outcome, err error) (module.Result, error) {
	var missing missingGroup
	switch {
	case o.Status != 0:
		result["rc"], result["msg"] = o.Status, o.Stderr
	case errors.As(err, &missing):
		result["msg"] = missing.Error()
	case errors.As(err, new(*user.ToolsError)): // Ansible can use BusyBox's programs
		return nil, module.Unsupportedf("%v", err)
	}
	return result, err
}
