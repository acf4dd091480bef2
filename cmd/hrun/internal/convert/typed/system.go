package typed

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

func systemRules() map[string]Rule {
	return map[string]Rule{
		"package": packageRule(""), "apt": packageRule("APT"), "dnf": packageRule("DNF"),
		"apk": packageRule("APK"), "zypper": packageRule("Zypper"), "pacman": packageRule("Pacman"),
		"service": serviceRule(false), "systemd": serviceRule(true),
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
