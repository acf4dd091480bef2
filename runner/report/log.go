package report

import (
	"context"
	"log/slog"
	"maps"
	"slices"
)

// LogValue returns the fields of the event that are set, under their names in
// docs/reference/json.md. It leaves out the time, the steps and the output of scripts.
func (e Event) LogValue() slog.Value {
	var attrs []slog.Attr
	add := func(key, value string) {
		if value != "" {
			attrs = append(attrs, slog.String(key, value))
		}
	}
	add("kind", string(e.Kind))
	add("stage", e.Stage)
	add("host", e.Host)
	add("task", e.Task)
	add("id", e.ID)
	add("type", string(e.Type))
	add("result", string(e.Result))
	add("found", e.Found)
	add("error", text(e.Err))
	add("source", e.Source)
	add("hint", e.Hint)
	add("line", e.Line)
	add("warning", e.Warning)
	add("name", e.WarningName)
	switch {
	case e.Kind == Task:
		attrs = append(attrs, slog.Int64("took_ms", e.Took.Milliseconds()))
	case e.Locked:
		attrs = append(attrs, slog.Bool("locked", true))
	case e.HostKey != nil:
		add("fingerprint", e.HostKey.Fingerprint)
	case e.Summary != nil:
		s := newSummary(e)
		attrs = append(attrs, slog.Bool("check", s.Check), slog.Int64("elapsed_ms", s.ElapsedMS), slog.Any("hosts", s.Hosts))
	}
	return slog.GroupValue(attrs...)
}

// Log returns a reporter that logs every event: failures at level Error, warnings and
// rescued failures at Warn, progress and tasks that are ok or do not apply at Debug, and the rest at Info.
// Before the summary, each host with a [Rollback] gets a record with another message than "hrun", at
// Warn, or at Error if the rollback has failed. It is safe for concurrent use.
func Log(l *slog.Logger) Reporter {
	return Func(func(e Event) {
		if e.Summary != nil {
			logRollbacks(l, e.Summary.Hosts)
		}
		level := slog.LevelInfo
		switch {
		case e.Result == Failed, e.Kind == Host:
			level = slog.LevelError
		case e.Kind == Warning, e.Result == Rescued:
			level = slog.LevelWarn
		case e.Result == OK, e.Kind == Progress, e.Kind == Skip:
			level = slog.LevelDebug
		}
		l.LogAttrs(context.Background(), level, "hrun", slog.Any("", e))
	})
}

func logRollbacks(l *slog.Logger, hosts map[string]Counts) {
	for _, host := range slices.Sorted(maps.Keys(hosts)) {
		switch outcome := hosts[host].Rollback; outcome {
		case RollbackDone, RollbackHealthy:
			l.Warn("hrun: rolled back", "host", host, "rollback", string(outcome))
		case RollbackFailed:
			l.Error("hrun: the rollback failed", "host", host, "rollback", string(outcome))
		}
	}
}
