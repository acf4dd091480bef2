package mysql

import (
	"regexp"
	"strings"
)

// split returns the database of a target, and the table or routine. Either may be "*".
func split(target string) (database, object string) {
	m := targetForm().FindStringSubmatch(target)
	return m[2], m[3]
}

// contains reports whether a privilege on one target applies to all of another.
func (s server) contains(wide, narrow string) bool {
	if wide == narrow || wide == global {
		return true
	}
	pattern, object := split(wide)
	database, part := split(narrow)
	switch {
	case object != "*" || narrow == global:
		return false
	case s.partialRevokes: // turns patterns off
		return pattern == database
	case part == "*":
		database = markWildcards(database)
	}
	form := strings.NewReplacer(anyOne, "[^"+anyText+"]", anyText, ".*").Replace(regexp.QuoteMeta(markWildcards(pattern)))
	matches, _ := regexp.MatchString("(?s)^"+form+"$", database) // no database has a name that is not UTF-8
	return matches
}

// reaches is like contains, but also takes my_db.* for the one database that it usually means.
func (s server) reaches(wide, narrow string) bool {
	if s.contains(wide, narrow) {
		return true
	}
	escaped := strings.NewReplacer(`\_`, `\_`, "_", `\_`).Replace(narrow)
	return strings.HasSuffix(narrow, ".*") && wide != escaped && !s.partialRevokes && s.contains(wide, escaped)
}

// These stand for the wildcards _ and %, once the escapes are gone.
const anyOne, anyText = "\x01", "\x02"

func markWildcards(pattern string) string {
	return strings.NewReplacer(`\\`, `\`, `\_`, "_", `\%`, "%", "_", anyOne, "%", anyText).Replace(pattern)
}
