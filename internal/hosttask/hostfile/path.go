// Package hostfile reads the state of paths on a host for the modules of playbooks. Unlike
// tasks/file it takes paths as Ansible does: they may be relative to the login directory,
// start with a tilde, hold variables, and lead through any symbolic link. Those of other
// users are reported; see [ForeignLink].
package hostfile

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Path names a file on a host.
type Path struct {
	Name  string // as a playbook has it; the host expands ~ and $VARIABLE
	Below string // an optional path relative to Name, taken literally
}

func (p Path) String() string { return Join(p.Name, p.Below) }

// Join appends a name to a directory without cleaning either, since results repeat a path
// as it was written.
func Join(dir, name string) string {
	if name == "" || dir == "" || strings.HasSuffix(dir, "/") {
		return dir + name
	}
	return dir + "/" + name
}

var (
	tilde    = lazyregexp.New(`^~([A-Za-z_][\w.-]*)?(/|$)`)
	variable = lazyregexp.New(`\$(\w+|\{\w+\})`)
)

// printenv prints an exported variable, or fails. Some builds of BusyBox lack printenv(1).
func printenv(name string) sh.Script {
	const program = `BEGIN { if (!(ARGV[1] in ENVIRON)) exit 1; print ENVIRON[ARGV[1]] }`
	return "{ " + sh.Cmd("printenv", name) + " || " + sh.Cmd("awk", program, name) + "; } 2>/dev/null"
}

// Word returns the expanded path as a shell word, for the right side of an assignment.
// Unknown users and variables stay as they are. printenv(1) does not see a script's own
// variables.
func (p Path) Word() sh.Script {
	var word sh.Script
	rest := p.Name
	if home := tilde().FindString(rest); home != "" {
		word, rest = sh.Script(home), rest[len(home):]
	}
	for at := variable().FindStringIndex(rest); at != nil; at = variable().FindStringIndex(rest) {
		ref := rest[at[0]:at[1]]
		word += sh.Word(rest[:at[0]]) + `"$(` + printenv(strings.Trim(ref, "${}")) + " || " + sh.Cmd("printf", "%s", ref) + `)"`
		rest = rest[at[1]:]
	}
	if rest != "" || word == "" {
		word += sh.Word(rest)
	}
	if p.Below == "" {
		return word
	}
	if p.Name != "" && !strings.HasSuffix(p.Name, "/") {
		word += "/"
	}
	return word + sh.Word(p.Below)
}

// Homes says where the home of a user is, by the user's name.
const Homes effect.Kind = "home"

// home returns the one that the path starts in, if it names its user.
func (p Path) home() []effect.Resource {
	if m := tilde().FindStringSubmatch(p.Name); m != nil {
		return Homes.Of(m[1])
	}
	return nil
}

// plain returns the path without a trailing slash, if it is absolute, clean and has nothing
// to expand.
func (p Path) plain() (string, bool) {
	name := strings.TrimSuffix(p.String(), "/")
	return name, path.IsAbs(name) && name != "/" && path.Clean(name) == name && !variable().MatchString(p.Name)
}
