package recipestest

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/postgresql"
)

// outputAfterRecoding returns what the probe prints if an edit has changed the encoding or a locale of a database. The
// earlier sample needs a correction, since the probe also prints the server's name for the encoding that is wanted.
func outputAfterRecoding(earlier, later tasks.Task) (output string, recoded bool) {
	was, _ := earlier.(postgresql.Database)
	now, _ := later.(postgresql.Database)
	if !isRecoded(earlier, now) {
		return "", false
	}
	_, left := was.Sample()
	if !clash(serverEncoding(was.Encoding), serverEncoding(now.Encoding)) {
		return left, true
	}
	found, rest, _ := strings.CutLast(left, strconv.Quote(was.Encoding))
	return found + strconv.Quote(now.Encoding) + rest, true
}

// inheritDatabases lets an edit of an encoding or a locale fail even after other changes, unless one may drop the database.
func (w *World) inheritDatabases(e edition) {
	for i, s := range e.later {
		now, is := byValue(s.Task).(postgresql.Database)
		if !is || !w.isHeir(s) || !slices.ContainsFunc(e.earlier, func(old ownedStep) bool { return isRecoded(old.Task, now) }) {
			continue
		}
		mayDrop := func(before ownedStep) bool { return before.Title == s.Title || isScript(before.Task) }
		_, err := plan(now, w.current(probeAt(e.host, now.Probe()), s.Task))
		if err != nil && !slices.ContainsFunc(e.later[:i], mayDrop) {
			w.certainErrors[[2]string{s.owner, err.Error()}] = true
		}
	}
}

// isRecoded is false if the earlier task has left the encoding to the server, whose default is not known.
func isRecoded(earlier tasks.Task, now postgresql.Database) bool {
	was, is := byValue(earlier).(postgresql.Database)
	if !is || was.Name != now.Name || !isSameServer(was.Login, now.Login) || was.Absent || now.Absent || was.Encoding == "" && now.Encoding != "" {
		return false
	}
	areCanonical := serverEncoding(was.Encoding) != "" && serverEncoding(now.Encoding) != "" // an alias may stand for the other
	return areCanonical && was.Encoding != now.Encoding || clash(was.Collate, now.Collate) || clash(was.CType, now.CType)
}

// serverEncoding returns one spelling for the canonical name of an encoding, and "" for any other name.
func serverEncoding(name string) string {
	const canonical = `EUCCN EUCJIS2004 EUCJP EUCKR EUCTW ISO88595 ISO88596 ISO88597 ISO88598 KOI8R KOI8U
		LATIN1 LATIN2 LATIN3 LATIN4 LATIN5 LATIN6 LATIN7 LATIN8 LATIN9 LATIN10 MULEINTERNAL SQLASCII UTF8
		WIN866 WIN874 WIN1250 WIN1251 WIN1252 WIN1253 WIN1254 WIN1255 WIN1256 WIN1257 WIN1258`
	name = strings.ToUpper(strings.NewReplacer("-", "", "_", "").Replace(name))
	if !slices.Contains(strings.Fields(canonical), name) {
		return ""
	}
	return name
}

// isSameServer is false if two logins may lead to different servers.
func isSameServer(a, b postgresql.Login) bool {
	return a.Host == b.Host && a.Port == b.Port && maps.Equal(a.Parameters, b.Parameters) && maps.Equal(a.Defaults, b.Defaults)
}

func isScript(t tasks.Task) bool {
	e, _ := effect.Of(t, "")
	return effect.Altering(e, false) == effect.Network
}
