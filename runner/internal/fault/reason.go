package fault

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	// advice starts the text with which a program tells its own user what to try next. A hint of
	// one line counts only at the end.
	advice = lazyregexp.New(`\n(\(try to add |You can try to add to command line|[Uu]sage:|Please make sure you have the correct access|(See|Try|Use|Run) .*(more information|details|--help).*$)`)

	// denial is the cause of whatever a program reports after it.
	denial = lazyregexp.New(`(?i)permission denied|access denied|not (allowed|permitted)|read-only file system`)

	// summary only says that there was an error before it.
	summary = lazyregexp.New(`^errors in crontab file|Exiting with failure status due to previous errors|^fatal: Could not read from remote repository`)

	// evaluation is how a shell names the script, which it gets through eval.
	evaluation = lazyregexp.New(`^\S*sh: (line )?\d+: eval: (cannot )`)
)

// Reason returns the part of a program's standard error that best explains its
// failure, as one line: the first one that apt or PostgreSQL marks as an error, or
// else the last one before any advice. If that only follows from the line before
// it, Reason has both.
func Reason(stderr string) string {
	stderr = strings.TrimSpace(stderr)
	lines := strings.Split(stderr, "\n")
	for _, line := range lines {
		if strings.HasPrefix(line, "E: ") || strings.HasPrefix(line, "ERROR:  ") {
			return line
		}
	}
	own := strings.HasPrefix(lines[len(lines)-1], "Unable to ") // a module's, which playbooks look for
	if at := advice().FindStringIndex(stderr); at != nil && !own {
		lines = strings.Split(stderr[:at[0]], "\n")
	}
	lines = slices.DeleteFunc(lines, func(line string) bool { return strings.TrimSpace(line) == "" })
	if len(lines) == 0 {
		return ""
	}
	last := evaluation().ReplaceAllString(lines[len(lines)-1], "$2")
	if len(lines) > 1 && !denial().MatchString(last) {
		if before := strings.TrimRight(lines[len(lines)-2], ".\r"); denial().MatchString(before) || summary().MatchString(last) {
			return before + "; " + last
		}
	}
	return last
}
