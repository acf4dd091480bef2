package recipestest

import (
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
	plain := strings.NewReplacer("-", "", "_", "")
	if now.Encoding == "" || strings.EqualFold(plain.Replace(was.Encoding), plain.Replace(now.Encoding)) {
		return left, true
	}
	found, rest, _ := strings.CutLast(left, strconv.Quote(was.Encoding))
	return found + strconv.Quote(now.Encoding) + rest, true
}

// inheritDatabases lets an edit of an encoding or a locale fail even after other changes, unless one may drop the database.
func (w *World) inheritDatabases(e edition) {
	for i, s := range e.later {
		now, is := byValue(s.Task).(postgresql.Database)
		if !is || !w.isHeir(e, i) || !slices.ContainsFunc(e.earlier, func(old ownedStep) bool { return isRecoded(old.Task, now) }) {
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
	if !is || was.String() != now.String() || was.Absent || now.Absent || was.Encoding == "" && now.Encoding != "" {
		return false
	}
	return clash(was.Encoding, now.Encoding) || clash(was.Collate, now.Collate) || clash(was.CType, now.CType)
}

func isScript(t tasks.Task) bool {
	e, _ := effect.Of(t, "")
	return effect.Altering(e, false) == effect.Network
}
