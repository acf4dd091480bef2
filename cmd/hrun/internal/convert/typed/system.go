package typed

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

func systemRules() map[string]Rule {
	return map[string]Rule{
		"package": packageRule(""), "apt": packageRule("APT"), "dnf": packageRule("DNF"),
		"apk": packageRule("APK"), "zypper": packageRule("Zypper"), "pacman": packageRule("Pacman"), "apt_repository": aptRepositoryRule,
		"service": serviceRule(false), "systemd": serviceRule(true), "wait_for": waitRule,
		"command": commandRule(false), "shell": commandRule(true),
		"user": userRule, "group": groupRule,
	}
}

// stateOf returns the argument state as a value of a package's type State, whose constants are named
// like the choices. It is zero if the state is not given.
func stateOf(c *Call, pkg string, choices ...string) gocode.Expr {
	state := c.Text("state")
	switch text, constant := state.Text(); {
	case !constant:
		return gocode.Call(pkg+".State", state)
	case slices.Contains(choices, text):
		return gocode.Code("%s.%s", pkg, strings.ToUpper(text[:1])+text[1:])
	case text != "":
		c.Refuse("no task is equivalent to state=%s", text)
	}
	return gocode.Expr{}
}

// optionalBool returns a boolean argument as a *bool, or zero if it is not given.
func optionalBool(c *Call, name string) gocode.Expr {
	b := c.Get(name, Bool, gocode.Expr{})
	if b.IsZero() {
		return b
	}
	return gocode.Call("new", b)
}

// optionalTexts returns a list argument that is empty if it comes to omit, or zero if it is not given.
func optionalTexts(c *Call, name string) gocode.Expr {
	if !c.Has(name) {
		return gocode.Expr{}
	}
	return c.Get(name, Texts, gocode.List("string"))
}

// commaList is like [optionalTexts], for a field that splits its items at commas and drops empty ones.
func commaList(c *Call, name string) gocode.Expr {
	if c.Has(name) {
		if _, err := c.Argument(name, Texts, gocode.List("string")); err != nil && c.MayOmit(name) {
			return gocode.List("string", c.Text(name))
		}
	}
	return optionalTexts(c, name)
}

// isAbsent returns whether the state is absent, for a module whose only other state is present.
func isAbsent(c *Call) gocode.Expr {
	state := c.Get("state", Text, gocode.String("present"))
	absent := gocode.Binary(state, "==", gocode.String("absent"))
	valid := gocode.Or(gocode.Binary(state, "==", gocode.String("present")), absent)
	if valid.Const == false {
		c.Refuse("the state is not valid")
	}
	c.Require(valid, "the state must be present or absent")
	return absent
}
