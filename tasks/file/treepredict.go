package file

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// treePrinter predicts what [Tree.Probe] prints after the status of the directory.
type treePrinter struct {
	Tree
	got string // the probe's real output
}

func (t treePrinter) print(root effect.File, s effect.State) (string, error) {
	if root.Type != effect.Directory {
		return "", nil
	}
	entries, err := complete(t.Entries)
	if err != nil {
		return "", effect.ErrUnpredictable
	}
	var statuses, details strings.Builder
	was, room := t.before(), int64(editable)
	for _, e := range entries {
		f, err := s.Lstat(path.Join(root.Path, e.Name))
		switch {
		case err != nil:
			return "", err
		case f.Type == effect.Absent:
			continue
		case e.kind() == "directory" && f.Type != effect.Directory:
			return "no directory ./" + e.Name + "\n", nil
		case f.Type == effect.Special:
			return "", effect.ErrUnpredictable
		}
		kind := map[effect.Type]uint32{effect.Regular: 0o100000, effect.Directory: 0o040000, effect.Link: 0o120000}[f.Type]
		now := stateOf(f)
		fmt.Fprintf(&statuses, "%x %s %s ./%s\n", kind|f.Mode, now.ids, now.owner, e.Name)
		switch {
		case f.Type == effect.Link:
			details.WriteString(printLink(e, f, s))
		case e.kind() == "file" && f.Type == effect.Regular && !t.stillMatches(e, was, s):
			c, err := s.Content(f)
			if err != nil {
				return "", err
			}
			body, err := printEntry(e, c, room)
			if err != nil {
				return "", err
			}
			if !strings.HasPrefix(body, "body 0 ") && body != "" {
				room -= c.Size
			}
			details.WriteString(body)
		}
	}
	names, err := t.printNames(root, s)
	return statuses.String() + details.String() + names, err
}

// before returns the tree as the probe has found it, or else an empty one.
func (t treePrinter) before() treeState {
	root, err := parse(t.Path, t.got)
	if err != nil {
		return treeState{}
	}
	was, _ := readTree(t.Path, root) // what it has read before an error holds
	return was
}

// stillMatches reports whether a file has the entry's content and keeps it, which saves reading it.
func (t treePrinter) stillMatches(e Entry, was treeState, s effect.State) bool {
	altered, err := s.Alters(effect.Resource{Kind: effect.Path, Name: path.Join(t.Path, e.Name)})
	found := was.entries[e.Name]
	return err == nil && !altered && found.kind == "file" && found.rest == ""
}

// printLink returns what the probe prints about a link in the place of an entry.
func printLink(e Entry, link effect.File, s effect.State) string {
	target := fmt.Sprintf("target %d ./%s\n%s\n", len(link.Target), e.Name, link.Target)
	if e.kind() != "file" {
		return target
	}
	linked := predictLinkedMode(link.Path, s)
	if linked == "" {
		return target
	}
	return target + linkedModeMark + linked + " ./" + e.Name + "\n"
}

// printEntry returns what the probe prints about the content of a file, given the room that is left
// for texts, in bytes.
func printEntry(e Entry, c effect.Content, room int64) (string, error) {
	switch {
	case c.SHA256 == digest(e.Body):
		return "", nil
	case c.SHA256 == "":
		return "", effect.ErrUnpredictable
	case c.Size > shown || c.Size > room || strings.Contains(c.Text, "\x00"):
		return fmt.Sprintf("body 0 %s %d ./%s\n\n", c.SHA256, c.Size, e.Name), nil
	case !c.HasText:
		return "", effect.ErrUnpredictable
	}
	return fmt.Sprintf("body %d %s %[1]d ./%[3]s\n%s\n", c.Size, c.SHA256, e.Name, c.Text), nil
}

// printNames returns the listing that Purge needs.
func (t treePrinter) printNames(root effect.File, s effect.State) (string, error) {
	if !t.Purge {
		return "", nil
	}
	below, err := s.Below(root.Path)
	if err != nil {
		return "", err
	}
	var names strings.Builder
	names.WriteString("names\n")
	for _, f := range below {
		if effect.IsBackup(f.Path) || !effect.SameDevice(f, root) { // the probe would not enter a mount
			return "", effect.ErrUnpredictable
		}
		name := "." + strings.TrimPrefix(f.Path, root.Path) + "\x00"
		names.WriteString(name)
		if f.Type == effect.Directory {
			names.WriteString(name)
		}
	}
	return names.String(), nil
}
