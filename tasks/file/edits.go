package file

import (
	"cmp"
	"fmt"
	"io/fs"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/edit"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var _ = []Part{EditLine{}, EditBlock{}, EditText{}, EditINI{}}

// EditLine edits a line as Ansible's lineinfile does. Unlike [Line], it replaces
// only the last match, appends the line if no other place is found, and takes
// Python's regular expressions.
//
// If Path is a link, the file keeps its mode and owner, and the link gets Owner.
// A new user other than root is then a [KindError].
type EditLine struct {
	Path string // absolute

	// Match is a pattern for the line to replace, and Containing a part of that line.
	// Set at most one.
	Match, Containing string

	Line string

	// After and Before are patterns that position a new line, or "BOF" for the start
	// of the file. Set at most one.
	After, Before string

	Backrefs bool // Line may refer to the groups of Match, as in \1, and is never added
	First    bool // use the first line that matches, not the last
	Absent   bool // remove all lines that match or, without Match and Containing, that equal Line

	Mode        fs.FileMode // 0 means [KeepMode]
	Owner       string      // user:group, by name or ID; empty keeps the current owner
	Create      bool        // create the file and its parents if they are missing
	Verify      sh.Script   // as for [Content]
	DatedBackup bool        // as for [Content]
}

func (l EditLine) editing() editing {
	editor := edit.Line{
		Line: l.Line, Regexp: given(l.Match), Search: given(l.Containing), After: l.After, Before: l.Before,
		Backrefs: l.Backrefs, First: l.First, Absent: l.Absent,
	}
	e := editing{body: fileToEdit(l.Path, l.Mode, l.Owner, l.Verify, l.DatedBackup), editor: editor, create: l.Create, optional: l.Absent}
	switch {
	case l.Match != "" && l.Containing != "", l.After != "" && l.Before != "":
		e.invalid = "set at most one of Match and Containing, and one of After and Before"
	case l.Backrefs && l.Match == "" && !l.Absent:
		e.invalid = "with Backrefs, set Match too"
	}
	return e
}

func given(text string) edit.Optional { return edit.Optional{Text: text, Given: text != ""} }

func (l EditLine) String() string {
	what, _, _ := strings.Cut(cmp.Or(l.Match, l.Containing, l.Line), "\n")
	if l.Absent {
		return fmt.Sprintf("no line in %s: %s", l.Path, what)
	}
	return fmt.Sprintf("line in %s: %s", l.Path, what)
}

// Validate checks the path, mode and owner, and the patterns.
func (l EditLine) Validate() error { return l.editing().check() }

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (l EditLine) Probe() sh.Script { return l.editing().probe() }

// Question implements [tasks.Questioner].
func (l EditLine) Question() tasks.Question { return l.editing().question() }

// Plan compares content, owner and mode.
func (l EditLine) Plan(got string) (tasks.Change, error) { return l.editing().plan(got) }

// Sample simulates an empty file.
func (l EditLine) Sample() (before, after string) { return l.editing().sample() }

// Effects implements [tasks.Declarer].
func (l EditLine) Effects(string) tasks.Effects { return l.editing().effects() }

// EditBlock edits the lines between two markers as Ansible's blockinfile does.
// Unlike [Block], it takes any marker, and Python's regular expressions. It treats
// a link as [EditLine] does.
type EditBlock struct {
	Path string // absolute

	// Marker is the line around the block, with "{mark}" in place of BEGIN and END.
	// Empty means "# {mark} ANSIBLE MANAGED BLOCK".
	Marker string

	Body string // empty removes the block and its markers

	// After and Before are patterns that position a new block; Before may be "BOF"
	// for the start of the file. Set at most one.
	After, Before string

	Absent bool // remove the block; with Create, a missing file needs no change

	Mode        fs.FileMode // 0 means [KeepMode]
	Owner       string      // user:group, by name or ID; empty keeps the current owner
	Create      bool        // create the file and its parents if they are missing
	Verify      sh.Script   // as for [Content]
	DatedBackup bool        // as for [Content]
}

func (b EditBlock) mark(word string) string {
	return strings.ReplaceAll(cmp.Or(b.Marker, "# {mark} ANSIBLE MANAGED BLOCK"), "{mark}", word)
}

func (b EditBlock) editing() editing {
	editor := edit.Block{Text: b.Body, Begin: b.mark("BEGIN"), End: b.mark("END"), After: given(b.After), Before: given(b.Before), Absent: b.Absent}
	e := editing{body: fileToEdit(b.Path, b.Mode, b.Owner, b.Verify, b.DatedBackup), editor: editor, create: b.Create, optional: b.Absent && b.Create}
	if b.After != "" && b.Before != "" {
		e.invalid = "set at most one of After and Before"
	}
	return e
}

func (b EditBlock) String() string { return fmt.Sprintf("block in %s: %s", b.Path, b.mark("BEGIN")) }

// Validate checks the path, mode and owner, and the patterns.
func (b EditBlock) Validate() error { return b.editing().check() }

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (b EditBlock) Probe() sh.Script { return b.editing().probe() }

// Question implements [tasks.Questioner].
func (b EditBlock) Question() tasks.Question { return b.editing().question() }

// Plan compares content, owner and mode.
func (b EditBlock) Plan(got string) (tasks.Change, error) { return b.editing().plan(got) }

// Sample simulates an empty file.
func (b EditBlock) Sample() (before, after string) { return b.editing().sample() }

// Effects implements [tasks.Declarer].
func (b EditBlock) Effects(string) tasks.Effects { return b.editing().effects() }

// EditText replaces every match of a pattern as Ansible's replace does. Unlike
// [Replace], it takes Python's regular expressions, and may change the file again
// on every run. It treats a link as [EditLine] does.
type EditText struct {
	Path  string // absolute
	Match string // ^ and $ match at the start and end of each line
	With  string // may refer to groups, as in \1 or \g<name>

	// After and Before are optional patterns that limit it to a part of the text.
	After, Before string

	Mode        fs.FileMode // 0 means [KeepMode]
	Owner       string      // user:group, by name or ID; empty keeps the current owner
	Verify      sh.Script   // as for [Content]
	DatedBackup bool        // as for [Content]
}

func (t EditText) editing() editing {
	editor := edit.Replace{Regexp: t.Match, With: t.With, After: t.After, Before: t.Before}
	return editing{body: fileToEdit(t.Path, t.Mode, t.Owner, t.Verify, t.DatedBackup), editor: editor}
}

func (t EditText) String() string { return fmt.Sprintf("replace in %s: %s", t.Path, t.Match) }

// Validate checks the path, mode and owner, and the patterns.
func (t EditText) Validate() error { return t.editing().check() }

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (t EditText) Probe() sh.Script { return t.editing().probe() }

// Question implements [tasks.Questioner].
func (t EditText) Question() tasks.Question { return t.editing().question() }

// Plan compares content, owner and mode.
func (t EditText) Plan(got string) (tasks.Change, error) { return t.editing().plan(got) }

// Sample simulates an empty file.
func (t EditText) Sample() (before, after string) { return t.editing().sample() }

// Effects implements [tasks.Declarer].
func (t EditText) Effects(string) tasks.Effects { return t.editing().effects() }

// EditINI sets one option as Ansible's ini_file does: it reuses a line that is
// commented out, and removes the option's other lines. A link at Path is a
// [KindError]. [Settings] takes several options, and other formats.
type EditINI struct {
	Path    string // absolute
	Section string // empty means the lines before the first section
	Option  string // may be empty with Absent, which then removes the section
	Value   string

	Tight  bool // write no spaces around "="
	Absent bool // remove the option, whatever its value

	Mode        fs.FileMode // 0 means [KeepMode]
	Owner       string      // user:group, by name or ID; empty keeps the current owner
	Create      bool        // create the file and its parents if they are missing
	Verify      sh.Script   // as for [Content]
	DatedBackup bool        // as for [Content]
}

func (x EditINI) editing() editing {
	editor := edit.INI{Section: x.Section, Option: x.Option, Absent: x.Absent, Tight: x.Tight, Exclusive: true, Inactive: true}
	if !x.Absent {
		editor.Values = []string{x.Value}
	}
	e := editing{body: fileToEdit(x.Path, x.Mode, x.Owner, x.Verify, x.DatedBackup), editor: editor, create: x.Create, noLink: true}
	if x.Option == "" && (x.Section == "" || !x.Absent) {
		e.invalid = "set Option, or Section and Absent"
	}
	return e
}

func (x EditINI) String() string {
	return fmt.Sprintf("option in %s: [%s] %s", x.Path, x.Section, x.Option)
}

// Validate checks the path, mode and owner, and that there is an option.
func (x EditINI) Validate() error { return x.editing().check() }

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (x EditINI) Probe() sh.Script { return x.editing().probe() }

// Question implements [tasks.Questioner].
func (x EditINI) Question() tasks.Question { return x.editing().question() }

// Plan compares content, owner and mode.
func (x EditINI) Plan(got string) (tasks.Change, error) { return x.editing().plan(got) }

// Sample simulates an empty file.
func (x EditINI) Sample() (before, after string) { return x.editing().sample() }

// Effects implements [tasks.Declarer].
func (x EditINI) Effects(string) tasks.Effects { return x.editing().effects() }
