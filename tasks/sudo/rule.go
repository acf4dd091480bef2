package sudo

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/internal/text"
)

// Rule allows a user or group to run commands as another user.
type Rule struct {
	Who string // a user, %GROUP, #UID, %#GID or ALL
	As  string // USER, USER:GROUP or :GROUP, each also as #ID or ALL; empty means root

	// Commands lists absolute paths with their arguments, or ALL. A path
	// without arguments allows any, and one followed by "" (two quotes) allows
	// none. Special sudoers(5) characters are escaped, but glob(7) wildcards
	// are not. Note that "*" in arguments also matches spaces and slashes. A
	// backslash before a letter or digit is literal. Arguments that start with
	// "^" and end with "$" are passed on as a regular expression (sudo 1.9.10
	// and later). sudo-rs, the default since Ubuntu 25.10, rejects regular
	// expressions, and wildcards in arguments other than a lone "*" at the end.
	Commands []string

	NoPassword bool // do not ask for the password
}

// Names with spaces or backslashes must use Lines.
var (
	who = lazyregexp.New(`^(%?[A-Za-z_][A-Za-z0-9_.@-]*\$?|%?#[0-9]+)$`)
	as  = lazyregexp.New(`^(([A-Za-z_][A-Za-z0-9_.@-]*\$?|#[0-9]+)(:([A-Za-z_][A-Za-z0-9_.-]*|#[0-9]+))?|:([A-Za-z_][A-Za-z0-9_.-]*|#[0-9]+))$`)
)

// alias matches words that sudo treats as aliases, which a Rule cannot define.
var alias = lazyregexp.New(`^[A-Z][A-Z0-9_]*$`)

// Validate checks the users, groups and commands.
func (r Rule) Validate() error {
	var errs []error
	if !who().MatchString(r.Who) || alias().MatchString(r.Who) && r.Who != "ALL" {
		errs = append(errs, fmt.Errorf("%q is not a user, %%group, #uid, %%#gid or ALL; use Lines for anything else", r.Who))
	}
	if r.As != "" && !as().MatchString(r.As) {
		errs = append(errs, fmt.Errorf("as %q is not of the form user, user:group or :group", r.As))
	}
	if len(r.Commands) == 0 {
		errs = append(errs, fmt.Errorf("%s: there are no commands", r.Who))
	}
	for _, c := range r.Commands {
		switch {
		case c == "ALL":
		case !strings.HasPrefix(c, "/"):
			errs = append(errs, fmt.Errorf("command %q is not a full path", c))
		case strings.ContainsAny(c, "\x00\n"):
			errs = append(errs, fmt.Errorf("command %q must be a single line", c))
		}
	}
	return errors.Join(errs...)
}

// escaped escapes the special characters of sudoers(5). "#" is the dangerous
// one: it starts a comment, and the truncated rule would allow any arguments.
var escaped = strings.NewReplacer(`\`, `\\`, `,`, `\,`, `:`, `\:`, `=`, `\=`, `#`, `\#`)

// escapedExpression is for regular expressions, in which only "#" needs
// escaping and may be escaped already.
var escapedExpression = strings.NewReplacer(`\\`, `\\`, `\#`, `\#`, `#`, `\#`)

// backslash matches a glob(7) escape or a lone backslash.
var backslash = lazyregexp.New(`\\([[:punct:] ]|)`)

// escape escapes a command for sudoers(5).
func escape(command string) string {
	path, arguments := text.Cut(command)
	arguments = strings.TrimSpace(arguments)
	if strings.HasPrefix(arguments, "^") && strings.HasSuffix(arguments, "$") {
		return escape(path) + " " + escapedExpression.Replace(arguments)
	}
	return escaped.Replace(backslash().ReplaceAllStringFunc(command, func(s string) string {
		if s == `\` {
			return `\\`
		}
		return s
	}))
}

// String returns the rule as a line of sudoers(5).
func (r Rule) String() string {
	if r.As == "" {
		r.As = "root"
	}
	tag := ""
	if r.NoPassword {
		tag = "NOPASSWD: "
	}
	commands := make([]string, len(r.Commands))
	for i, c := range r.Commands {
		commands[i] = escape(c)
	}
	return fmt.Sprintf("%s ALL=(%s) %s%s", r.Who, r.As, tag, strings.Join(commands, ", "))
}
