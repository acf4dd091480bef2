package systemd

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// setting returns a value from the service that [Timer.service] has made.
func (f UnitFile) setting(key string) string {
	_, rest, _ := strings.Cut(f.Body, "\n"+key+"=")
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

// program returns the first word of the command, without the prefixes of ExecStart=.
func (f UnitFile) program() string {
	word, _, _ := strings.Cut(strings.TrimLeft(f.setting("ExecStart"), " \t@-:+!"), " ")
	return word
}

// isLiteral reports whether systemd takes a word as it is.
func isLiteral(word string) bool { return word != "" && !strings.ContainsAny(word, "\t\"'\\%$") }

// lookAtJob returns a script that prints a finding if the user or the program
// is missing. It looks only once the file names them, since until then an
// earlier task of the run is likely to add them.
func (f UnitFile) lookAtJob() (script sh.Script) {
	unless := func(exists sh.Script, key, finding string) sh.Script {
		written := sh.Cmd("grep", "-qsxF", key+"="+f.setting(key), f.path())
		return "if [ -z \"$finding\" ] && ! " + exists + " >/dev/null 2>&1 && " + written + "; then finding=" + sh.Word(finding) + "; fi\n"
	}
	user := strings.TrimSpace(f.setting("User"))
	if isLiteral(user) && strings.Trim(user, "0123456789") != "" { // a number needs no account
		script += unless(sh.Cmd("id", "--", user), "User", noUser)
	}
	program := f.program()
	switch {
	case !isLiteral(program):
	case strings.Contains(program, "/"):
		script += unless(sh.Cmd("test", "-x", program), "ExecStart", noProgram)
	default:
		script += unless(sh.Subshell("PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; "+sh.Cmd("command", "-v", program)), "ExecStart", noProgram)
	}
	return script
}

var (
	quotedText    = lazyregexp.New(`\\.|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'`)
	shellOperator = lazyregexp.New(`\s(\d?>>?|&>|<|\|\|?|&&)(?:[\s/&]|$)`)
	dateSpecifier = lazyregexp.New(`(?:^|[^\w-])date\s[^;|)]*?(%[A-Za-z])`)
)

// warnOfJob reports what may keep the job from doing its work. None of it is an
// error: the text may be meant, and a later task may add the user or the program.
func (f UnitFile) warnOfJob(c *tasks.Change, finding string) {
	var warnings []string
	warn := func(format string, args ...any) {
		warnings = append(warnings, warning.IgnoredSetting.Label(f.Name+": "+fmt.Sprintf(format, args...)))
	}
	lack := map[string]string{
		noUser:    "the host has no user " + f.setting("User"),
		noProgram: "the host has no executable " + f.program(),
	}[finding]
	if lack != "" {
		c.Found = "but its job cannot run: " + lack // the run that writes the file shows only this
		warn("the timer's job cannot run, because %s", lack)
	}
	command := f.setting("ExecStart")
	operator := submatch(shellOperator(), quotedText().ReplaceAllString(command, "x"))
	if operator != "" {
		warn("no shell runs the timer's Command, so the program gets %q as an argument; use /bin/sh -c '...'", operator)
	}
	specifier := submatch(dateSpecifier(), strings.ReplaceAll(command, "%%", ""))
	if specifier != "" {
		warn("systemd expands %s in the timer's Command before date sees it; write %%%[1]s", specifier)
	}
	c.Warning = warning.Join(warnings...)
}

// submatch returns the first group of the first match, or "".
func submatch(pattern *regexp.Regexp, text string) string {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return ""
	}
	return match[1]
}
