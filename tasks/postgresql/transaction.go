package postgresql

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/pgsql"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// transaction returns a script that runs the SQL in as few transactions as possible. It sets
// $status, as psql does, and sets $untouched if the first statement was rolled back.
func (l Login) transaction(sql string) sh.Script {
	all, ok := split(sql)
	if !ok {
		return l.Script(terse+sql) + "\nstatus=$? untouched=\n"
	}
	var input strings.Builder
	input.WriteString("\\set ON_ERROR_ROLLBACK on\nBEGIN;\n")
	failure := "hrun-failed-first"
	for _, s := range all {
		if s.mayCommit {
			input.WriteString(s.alone())
		} else {
			input.WriteString(s.attempt(failure))
		}
		failure = "hrun-failed"
	}
	return `{ errors=$(` + sh.Group(l.Script(input.String()+"COMMIT;")) + ` 2>&1 >&3 3>&-); } 3>&1
status=$? untouched=
case $errors in *hrun-failed) status=3 ;; *hrun-failed-first) status=3 untouched=yes ;; esac
[ -z "$errors" ] || printf '%s\n' "$errors" | ` + relevantErrors + " >&2\n"
}

// relevantErrors leaves out the errors that only made a statement run alone. It also leaves out
// a shortened quotation of the SQL, because part of a secret would not be masked.
const relevantErrors = `sed -e '/^LINE [0-9]*: .*\.\.\./{N;d;}' -e '/^hrun-failed/d' |
sed -e '/^hrun-alone$/{s/.*//;h;d;}' -e 'H;$!d;g;s/^\n*//'`

// statement is one statement of SQL, without its semicolon.
type statement struct {
	text string

	// mayCommit is set for a procedure. The server would refuse it only at its COMMIT, and a
	// rollback does not undo all that comes before, such as nextval.
	mayCommit bool
}

// needsCommit is true for the errors that the transaction itself may have caused: class 25, as
// for VACUUM; a COMMIT in a routine; a new enum value; pending triggers; and too many locks.
const needsCommit = `:'SQLSTATE' LIKE '25%' OR :'SQLSTATE' IN ('2D000', '55P04', '55006', '53200')`

// attempt runs the statement in the transaction, or else alone. An error rolls back only this
// statement, so the earlier ones need not be repeated. Unlike a semicolon, \g also ends a
// statement that lacks a closing parenthesis.
func (s statement) attempt(failure string) string {
	return `\set ON_ERROR_STOP off
` + s.text + `
\g
\set ON_ERROR_STOP on
\if :ERROR
SELECT ` + needsCommit + ` AS hrun_alone \gset
\if :hrun_alone
\! echo hrun-alone >&2
` + s.alone() + `\else
\! echo ` + failure + ` >&2
\q
\endif
\endif
`
}

func (s statement) alone() string { return "COMMIT;\n" + s.text + "\n\\g\nBEGIN;\n" }

var (
	// These match the tokens of a statement, in lower case and separated by single spaces.
	controlsTransaction = lazyregexp.New(`^(abort|begin|commit|end|prepare transaction|release|rollback|savepoint|start)( |$)`)
	readsInput          = lazyregexp.New(`(?s)^copy .*\bstd(in|out)\b`)
	callsProcedure      = lazyregexp.New(`(?s)^(call |do .*\b(call|commit|rollback)\b)`)
)

// split returns the statements of the SQL. It fails if the SQL controls transactions or psql, or
// if psql might split it differently.
func split(sql string) (all []statement, ok bool) {
	for tokens := range pgsql.Statements(sql) {
		text := strings.Join(tokens, "")
		tokens = slices.DeleteFunc(tokens, func(t string) bool { return pgsql.IsComment(t) || strings.TrimSpace(t) == "" })
		words := strings.ToLower(strings.Join(tokens, " "))
		if slices.ContainsFunc(tokens, unsplittable) || controlsTransaction().MatchString(words) || readsInput().MatchString(words) {
			return nil, false
		}
		all = append(all, statement{text, callsProcedure().MatchString(words)})
	}
	return all, utf8.ValidString(sql)
}

func unsplittable(token string) bool {
	mayGoOn := token[0] == '\'' && strings.HasSuffix(token, `\'`) // depends on standard_conforming_strings
	return token == `\` || mayGoOn || pgsql.Unclosed(token)
}
