package databases

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// The texts that divide psql's output.
const (
	fieldEnd   = "\x1fhrun\x1f"
	recordEnd  = "\x1ehrun\x1e"
	null       = "\x1dhrun\x1d"
	sectionEnd = "\x1chrun\x1c"
)

const psqlSettings = `\pset tuples_only off
\pset fieldsep '` + fieldEnd + `'
\pset recordsep '` + recordEnd + `'
\pset null '` + null + `'
\set SHOW_ALL_RESULTS off
SET datestyle TO iso;
`

// postgresqlQuery never runs in check mode: even a SELECT can call a function that changes something.
func postgresqlQuery(c *module.Call) (module.Result, error) {
	c.Require("query")
	queries := []string{c.String("query")}
	if _, text := c.Value("query").(string); !text {
		queries = c.Strings("query")
	}
	script, begin, commit := psqlSettings, "'BEGIN', ", "COMMIT;"
	if c.Bool("autocommit", false) {
		begin, commit = "", ""
	}
	if path := items(c, "search_path"); len(path) > 0 {
		script += "SELECT " + pgLiteral("SET search_path TO "+strings.Join(path, ",")) + " \\gexec\n"
	}
	bound := make([]string, len(queries))
	for i, q := range queries {
		bound[i] = bind(c, q, pgText)
		script, begin = script+exchange(c, begin, bind(c, q, safeText)), ""
	}
	l := postgresqlLogin(c)
	if _, named := l.Parameters["dbname"]; !named && l.Database == "" { // libpq then goes by PGDATABASE, a service or the user
		l.Parameters["dbname"] = ""
	}
	o, err := do(c, session{command.Run{Name: "postgresql query", Script: l.Script(script + commit)}})
	if o.Status > 0 {
		return module.Result{"msg": cmp.Or(serverError(o.Stderr), err.Error())}, err
	}
	if err != nil || o.Planned {
		return nil, err
	}
	sections := strings.Split(o.Stdout, sectionEnd+"\n")
	if len(sections) != 2*len(queries)+1 {
		return nil, fmt.Errorf("psql has answered %d of %d queries", len(sections)/2, len(queries))
	}
	if commit != "" {
		sections[0] = begun().ReplaceAllString(sections[0], "")
	}
	result, changed, total, all, times := module.Result{"query_list": queries}, false, 0, []any{}, []any{}
	for i, q := range bound {
		a, err := readAnswer(sections[2*i], sections[2*i+1], q)
		if err != nil {
			return module.Result{"changed": true}, err
		}
		changed, total, all, times = changed || a.changed(), total+a.count, append(all, a.rows), append(times, a.milliseconds)
		result["query"], result["statusmessage"], result["query_result"] = q, a.status, a.rows
	}
	result["changed"], result["rowcount"], result["query_all_results"], result["execution_time_ms"] = changed, total, all, times
	return result, nil
}

// exchange returns the input with which psql answers a query, and then describes its columns. With
// \gexec, the server gets the text as it is, and in one piece. A description executes nothing.
func exchange(c *module.Call, begin, query string) string {
	last := ""
	for _, last = range statements(query) {
		if copiesInput().MatchString(last) { // psql would take the rest of its input for the data
			c.Invalid("a query cannot copy from STDIN")
		}
	}
	if last == "" {
		c.Invalid("the query is empty")
	}
	return `\timing on
\set QUIET off
SELECT ` + begin + pgLiteral(query) + ` \gexec
\set QUIET on
\timing off
\echo '` + sectionEnd + `'
\set ON_ERROR_STOP off
\set ON_ERROR_ROLLBACK on
` + last + `
\gdesc
\set ON_ERROR_ROLLBACK off
\set ON_ERROR_STOP on
\echo '` + sectionEnd + "'\n"
}

var (
	copiesInput = lazyregexp.New(`(?is)^COPY\b[^']*\bFROM\s+STDIN\b`)
	begun       = lazyregexp.New(`^BEGIN\nTime: .*\n`)
	timed       = lazyregexp.New(`(?:\n|^)Time: ([\d.,]+) ms.*\n(?:Time: .*\n)?$`)
	errorStart  = lazyregexp.New(`(?m)^(?:psql:\S* )?((?:ERROR|FATAL|error): (?s:.*))`)
	lastNumber  = lazyregexp.New(` (\d+)$`)
	digits      = lazyregexp.New(`\d+`)
	modifies    = lazyregexp.New(`^(INSERT|UPDATE|DELETE) `)
	firstWord   = lazyregexp.New(`^\w*`)
)

// serverError returns an error with its details, without the notices before it.
func serverError(stderr string) string {
	if m := errorStart().FindStringSubmatch(stderr); m != nil {
		stderr = m[1]
	}
	return strings.TrimSpace(stderr)
}

// session is a run of psql.
type session struct{ original }

// outdated is the probe's output for a psql without \gdesc. That would execute the statement that it
// is to describe a second time.
const outdated = "outdated\n"

func (s session) Probe() sh.Script {
	return lacks("psql") + `case $(psql --version) in *'(PostgreSQL) '[89].* | *'(PostgreSQL) 10.'*) echo outdated; exit ;; esac
` + s.original.Probe()
}

func (s session) Plan(got string) (tasks.Change, error) {
	switch got {
	case missing:
		return tasks.Change{}, missingError("psql")
	case outdated:
		return tasks.Change{}, missingError("psql 11 or later")
	}
	return s.original.Plan(got)
}

// answer is what the server says to a query or, if that has several statements, to the last.
type answer struct {
	status       string // the command tag
	rows         any
	count        int
	milliseconds float64
}

func (a answer) changed() bool {
	reads := strings.Contains(a.status, "SELECT") || strings.Contains(a.status, "SHOW")
	return !reads && (a.count > 0 || !modifies().MatchString(a.status))
}

// readAnswer reads the output of an [exchange]. A table has a heading and a footer, which a command
// tag follows if the statement changes rows.
func readAnswer(output, description, query string) (a answer, err error) {
	if m := timed().FindStringSubmatch(output); m != nil {
		output = strings.TrimSuffix(output, m[0])
		a.milliseconds, _ = strconv.ParseFloat(strings.Replace(m[1], ",", ".", 1), 64) // digits
	}
	records := strings.Split(output, recordEnd)
	a.rows, a.status = (&jinja.Dict{}), output[strings.LastIndex(output, "\n")+1:]
	if len(records) == 1 {
		if m := lastNumber().FindStringSubmatch(a.status); m != nil {
			a.count, _ = strconv.Atoi(m[1]) // digits
		}
		return a, nil
	}
	footer, status, _ := strings.Cut(records[len(records)-1], "\n")
	records = records[:len(records)-1]
	if records[0] == "" { // psql only counts rows that have no columns
		count, _ := strconv.Atoi(digits().FindString(footer))
		records = make([]string, 1+count)
	}
	a.count, a.status = len(records)-1, status
	if status == "" {
		all := statements(query)
		switch word := strings.ToUpper(firstWord().FindString(all[len(all)-1])); word {
		case "SHOW", "EXPLAIN", "CALL":
			a.status = word
		case "FETCH":
			a.status = fmt.Sprint(word, " ", a.count)
		default:
			a.status = fmt.Sprint("SELECT ", a.count)
		}
	}
	if a.count > 0 {
		a.rows, err = readRows(records, strings.Split(description, recordEnd))
	}
	return a, err
}

// readRows converts the records below a heading to the types in the description.
func readRows(records, description []string) (rows []any, err error) {
	var names []string
	if records[0] != "" {
		names = strings.Split(records[0], fieldEnd)
	}
	if names != nil && len(description) != len(names)+2 {
		return nil, errors.New("the query has run, but the server cannot describe its columns; give its statements as a list")
	}
	for _, record := range records[1:] {
		row, fields := &jinja.Dict{}, strings.Split(record, fieldEnd)
		if names != nil && len(fields) != len(names) {
			return nil, fmt.Errorf("psql has printed a row with %d of %d columns", len(fields), len(names))
		}
		for i, name := range names {
			var value any
			if _, kind, _ := strings.Cut(description[i+1], fieldEnd); fields[i] != null {
				value = convert(kind, fields[i])
			}
			row.Set(name, value)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

var placeholder = lazyregexp.New(`%(%|s|\([^)]+\)s)`)

// bind replaces %s and %(name)s with the arguments, if there are any.
func bind(c *module.Call, query string, quote func(string) string) string {
	positional, named := c.List("positional_args"), cmp.Or(c.Dict("named_args"), &jinja.Dict{})
	given := len(positional) > 0
	for range named.All {
		given = true
	}
	if !given {
		return query
	}
	query = placeholder().ReplaceAllStringFunc(query, func(p string) string {
		var value any
		var ok bool
		switch {
		case p == "%%":
			return "%"
		case p == "%s" && len(positional) > 0:
			value, positional, ok = positional[0], positional[1:], true
		default:
			value, ok = named.Lookup(strings.Trim(p[:len(p)-1], "%()"))
		}
		if !ok {
			c.Invalid("the placeholder %s has no argument", p)
		}
		return pgValue(c, value, quote)
	})
	if len(positional) > 0 {
		c.Invalid("a query has fewer placeholders than positional_args has items")
	}
	return query
}

func pgValue(c *module.Call, value any, quote func(string) string) string {
	text, err := jinja.String(value)
	if err != nil {
		c.Invalid("%w", err)
	}
	switch value.(type) {
	case nil:
		return "NULL"
	case bool:
		return strings.ToLower(text)
	case string, jinja.Text:
		return quote(text)
	case []any: // Ansible makes an array of Python's spelling, so text keeps its quotes
		return quote("{" + strings.Trim(text, "[]") + "}")
	case *jinja.Dict:
		c.Invalid("the argument of a query cannot be a mapping; pass it through to_json")
	}
	if strings.HasPrefix(text, "-") {
		return " " + text // two minus signs would start a comment
	}
	return text
}

// pgText returns a literal as Ansible's driver spells it, for a result.
func pgText(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

// safeText is like pgText, but does not depend on standard_conforming_strings.
func safeText(text string) string {
	if strings.Contains(text, `\`) {
		return " " + pgLiteral(text)
	}
	return pgText(text)
}
