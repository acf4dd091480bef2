package footprint

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

var (
	systemDirectory = lazyregexp.New(`^(/usr)?/bin/`)

	// reader matches programs that cannot write a file, whatever their arguments.
	reader = lazyregexp.New(`^(basename|cat|cd|cksum|cut|dirname|echo|[ef]?grep|head|jq|ls|md5sum|printf|readlink|sha(1|256|512)sum|tail|tr|true|wc)$`)

	// varying matches what gives another answer each time. The word "now" is jq's clock.
	varying = lazyregexp.New(`(^|\W)/(dev|proc|sys)\b|\$\{?(\$|S?RANDOM|SECONDS|EPOCH|BASHPID)|\bnow\b`)

	// sedPrints matches the scripts that only print, delete, substitute or quit. A bracket may hide a
	// slash from sed, so it must not contain one.
	sedPrints = lazyregexp.New(`^(((\d+|\$|/` + sedText + `/),?){0,2} ?!?([pdq]|s/` + sedText + `/` + sedText + `/[gpI\d]*)(; ?|$))+$`)

	awkActs = lazyregexp.New(`[>|@]|system|getline|rand|time|PROCINFO|ARGV`)

	harmlessOption = lazyregexp.New(`^(sed -[nEr]+|awk -F.+|sort -[bfghnruV]+|base64 -(d|w\d*)|date -(u|u?r|I\w*)|set -[euo]+|git .*)$`)

	// gitReads matches the arguments with which git only prints something about a commit.
	gitReads = lazyregexp.New(`^(-C \S+ )?((describe|ls-files|rev-parse)( .*)?|branch --show-current|config (--get )?\w+\.\S+|` +
		`(log|rev-list|show|status)( (-n?\d*|-s|--count|--oneline|--porcelain|--(format|pretty)=(format:)?(%([Hhs]|[ac][Ideinst]))+|\w\S*))*)$`)
)

const sedText = `([^/\\\[\n]|\\.|\[\^?([^/\[\]^\n]|\[:\w+:\])+\])*`

// Repeatable reports whether a script has no effects, and prints the same as long as its files are the same.
// In doubt, it reports false.
func Repeatable(script string) bool {
	file, err := syntax.NewParser().Parse(strings.NewReader(script), "")
	if err != nil || varying().MatchString(strings.ReplaceAll(script, "/dev/null", "")) {
		return false
	}
	repeatable := true
	syntax.Walk(file, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Assign: // it may set PATH
			repeatable = false
		case *syntax.CallExpr:
			repeatable = repeatable && len(n.Args) > 0 && onlyReads(n)
		case *syntax.Redirect:
			duplicates := n.Op == syntax.DplOut && slices.Contains([]string{"1", "2"}, n.Word.Lit())
			repeatable = repeatable && (n.Op == syntax.RdrIn || duplicates || n.Word.Lit() == "/dev/null")
		}
		return repeatable
	})
	return repeatable
}

func onlyReads(call *syntax.CallExpr) bool {
	program := systemDirectory().ReplaceAllString(call.Args[0].Lit(), "")
	if reader().MatchString(program) {
		return true
	}
	var args, operands []string
	for _, word := range call.Args[1:] {
		arg, known := literal(word)
		isOption := strings.HasPrefix(arg, "-")
		if !known || isOption && !harmlessOption().MatchString(program+" "+arg) {
			return false
		}
		args = append(args, arg)
		if !isOption {
			operands = append(operands, arg)
		}
	}
	switch program {
	case "base64", "sort":
		return true
	case "git":
		for i, arg := range args {
			args[i] = strings.ReplaceAll(arg, " ", "_") // so that it remains one word
		}
		return gitReads().MatchString(strings.Join(args, " "))
	case "set":
		return len(args) > 0 && (len(operands) == 0 || slices.Equal(operands, []string{"pipefail"}))
	case "sed":
		return len(operands) > 0 && sedPrints().MatchString(operands[0])
	case "awk":
		return len(operands) > 0 && !awkActs().MatchString(operands[0])
	case "date": // any other operand would set the clock
		files := slices.DeleteFunc(operands, func(operand string) bool { return strings.HasPrefix(operand, "+") })
		return len(files) == 1 && slices.Equal(files, filesOfDate(args))
	}
	return false
}

// literal returns a word without its quotes, or false if the shell may expand it. Unlike [text], it
// never drops a backslash, which would change the meaning of a sed script.
func literal(word *syntax.Word) (string, bool) {
	var text strings.Builder
	for _, part := range word.Parts {
		expands := `\*?[{`
		if quoted, ok := part.(*syntax.DblQuoted); ok && len(quoted.Parts) == 1 {
			part, expands = quoted.Parts[0], `\`
		}
		plain, isPlain := part.(*syntax.Lit)
		quoted, isQuoted := part.(*syntax.SglQuoted)
		switch {
		case isPlain && !strings.ContainsAny(plain.Value, expands):
			text.WriteString(plain.Value)
		case isQuoted && !quoted.Dollar:
			text.WriteString(quoted.Value)
		default:
			return "", false
		}
	}
	return text.String(), true
}
