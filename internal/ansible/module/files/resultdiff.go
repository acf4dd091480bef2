package files

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// This file makes the result key diff, which only playbooks read.

// attributeDiff returns the diff for the attributes that a task has changed.
func attributeDiff(before, after hostfile.File, o module.Outcome) map[string]any {
	was, want := map[string]any{"path": before.Path}, map[string]any{"path": before.Path}
	for _, s := range o.Change.Steps {
		switch {
		case s.Field == "owner" && !o.Planned:
			was[s.Field], want[s.Field] = before.Final.UID, after.Final.UID
		case s.Field == "group" && !o.Planned:
			was[s.Field], want[s.Field] = before.Final.GID, after.Final.GID
		case slices.Contains([]string{"owner", "group", "mode", "secontext", "src", "mtime", "atime"}, s.Field):
			was[s.Field], want[s.Field] = s.Was, s.Want
		}
	}
	return map[string]any{"before": was, "after": want}
}

// contentDiff returns the diff for a file that is replaced by a body from src. It leaves out
// secrets, and texts that are binary or large.
func contentDiff(f hostfile.File, b body, src string) map[string]any {
	diff := map[string]any{"after_header": src}
	switch {
	case !f.Final.Exists():
		diff["before"] = ""
	case f.HasText:
		diff["before_header"], diff["before"] = f.Path, f.Text
	}
	if b.printable() && !b.Secret {
		diff["after"] = b.Text
	}
	return diff
}

// diff returns the diffs of an edited file's content and attributes.
func (w rewritten) diff(texts bool) []any {
	header := func(d map[string]any, part string) map[string]any {
		d["before_header"], d["after_header"] = w.before.Path+" ("+part+")", w.before.Path+" ("+part+")"
		return d
	}
	content := map[string]any{"before": "", "after": ""}
	if texts {
		content["before"], content["after"] = w.old, w.Text
	}
	return []any{header(content, "content"), header(attributeDiff(w.before, w.after, w.outcome), "file attributes")}
}

// pathContent returns the "directories" and "files" below a path. It returns nil if that is
// not a directory, or cannot be listed completely: a diff must not make a task fail.
func pathContent(c *module.Call, p hostfile.Path) (map[string]any, error) {
	const limit = 4 << 20 // bytes
	sorter := sh.Script(`for n; do if [ -d "$n" ]; then k=directories; else k=files; fi; printf '%s%s\0' $k "${n#.}"; done`)
	o, err := c.Do(reading{Name: "list " + p.String(), Script: hostfile.Look{Path: p, Parents: true}.Probe() + `case $s in 'is 4'*) ;; *) exit 0 ;; esac
echo
{ cd "$p" && find . -mindepth 1 -exec sh -c ` + sh.Word(string(sorter)) + ` sh {} + && printf end; } 2>/dev/null | head -c ` + sh.Word(strconv.Itoa(limit))})
	if err != nil {
		return nil, err
	}
	f, rest, err := hostfile.Parse(o.After)
	records := strings.Split(strings.TrimPrefix(rest, "\n"), "\x00")
	if err != nil || records[len(records)-1] != "end" {
		return nil, err
	}
	names := map[string][]any{}
	for _, record := range records[:len(records)-1] {
		kind, name, _ := strings.Cut(record, "/")
		names[kind] = append(names[kind], hostfile.Join(f.Path, name))
	}
	return map[string]any{"directories": append([]any{}, names["directories"]...), "files": append([]any{}, names["files"]...)}, nil
}
