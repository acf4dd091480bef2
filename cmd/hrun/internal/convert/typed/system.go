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
		"user": userRule, "group": groupRule, "authorized_key": authorizedKeyRule,
		"apt_key": aptKeyRule, "rpm_key": rpmKeyRule, "yum_repository": yumRepositoryRule, "debconf": debconfRule,
		"sysctl": sysctlRule, "modprobe": modprobeRule, "cron": cronRule, "timezone": timezoneRule, "locale_gen": localeRule,
		"alternatives": alternativesRule, "seboolean": sebooleanRule,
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

// optional returns an argument as a pointer, which is nil if it comes to omit; or zero if it is not given.
func optional(c *Call, name string, kind Kind) gocode.Expr {
	if c.Has(name) && c.MayOmit(name) {
		c.Honor(name)
		return c.Check(c.Pointer(name, kind))
	}
	e := c.Get(name, kind, gocode.Expr{})
	if e.IsZero() {
		return e
	}
	return gocode.Call("new", e)
}

// unlessEmpty returns a text argument for a task that takes empty text for none, which the module does
// not. The role then fails if it is empty, but not if it comes to omit.
func unlessEmpty(c *Call, name string) gocode.Expr {
	e := c.Text(name)
	switch {
	case !c.Has(name) || neverEmpty(e) || c.Err != nil:
	case e.Const == "":
		c.Refuse("%s is empty", name)
	case strings.Contains(e.Code, `""`) && !c.MayOmit(name) || anyExample(c, name, func(text string) bool { return text == "" }):
		c.Refuse("%s may be empty", name)
	default:
		c.Require(gocode.Binary(c.Get(name, Text, gocode.String("none")), "!=", gocode.String("")), name+" cannot be empty")
	}
	return e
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
	switch valid := gocode.Or(gocode.Binary(state, "==", gocode.String("present")), absent); {
	case valid.Const == false:
		c.Refuse("state is neither present nor absent")
	case valid.Const == nil && c.Err == nil:
		c.Require(valid, "state must be present or absent")
	}
	return absent
}

// oneTask returns the work of one struct.
func oneTask(typ string, fields ...gocode.Field) Work {
	return Work{Tasks: []gocode.Expr{gocode.Struct(typ, fields...)}}
}

// needCertificates refuses a call that may accept any certificate.
func needCertificates(c *Call) {
	if !c.Flag("validate_certs", true) {
		c.Refuse("it does not verify certificates")
	}
}
