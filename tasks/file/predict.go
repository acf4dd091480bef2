package file

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
)

// view describes a probe that is made with [look], so that its output can be predicted.
type view struct {
	path    string
	owner   string      // the wanted one
	follows effect.Type // a link to this type stands for its target; Absent means none
	parents bool        // a missing parent is not reported
	deep    bool        // the output also depends on what is below the path
	entries []string    // or only on these paths there
	linked  bool        // the probe has [printLinkedMode]

	// more returns what the probe prints after the status of a file or directory. It may be nil.
	more func(f effect.File, s effect.State) (string, error)
}

// subject returns the files that the probe looks at.
func (v view) subject() []effect.Resource {
	if v.deep {
		return effect.Tree.Of(v.path)
	}
	return slices.Concat(effect.Path.Of(v.path), effect.Path.Of(v.entries...))
}

// reads returns all that the probe's output depends on.
func (v view) reads() []effect.Resource { return slices.Concat(v.subject(), owner.Accounts(v.owner)) }

// Predict implements half of [effect.Model].
func (v view) Predict(got string, s effect.State) (string, error) {
	if CheckPath(v.path) != nil {
		return "", effect.ErrUnpredictable
	}
	for _, r := range v.reads() {
		altered, err := s.Alters(r)
		if err != nil {
			return "", err
		}
		if altered {
			return v.print(got, s)
		}
	}
	return got, nil
}

// print returns the probe's output for the state. Got is its real output.
func (v view) print(got string, s effect.State) (string, error) {
	f, at, err := v.find(got, s)
	if err != nil {
		return "", err
	}
	nobody, err := v.nobody(got, s)
	if err != nil {
		return "", err
	}
	switch {
	case f.Type == effect.Special, v.parents && f.Blocked:
		return "", effect.ErrUnpredictable
	case f.Type == effect.Link && v.linked:
		return "link " + f.Target + "\n" + nobody + printLinked(f, s), nil
	case f.Type == effect.Link:
		return "link " + f.Target + "\n" + nobody, nil
	case f.Type == effect.Absent && (f.Orphan || f.Blocked) && !v.parents:
		return "missing\n" + nobody, nil
	case f.Type == effect.Absent:
		return "absent\n" + nobody, nil
	}
	var more string
	if v.more != nil {
		more, err = v.more(f, s)
	}
	now := stateOf(f)
	return fmt.Sprintf("%s%s %s %s %s\n%s%s", at, now.kind, now.mode, now.ids, now.owner, nobody, more), err
}

// find returns the file that the task works on and, if a link leads there, the line that says so.
func (v view) find(got string, s effect.State) (f effect.File, at string, err error) {
	f, err = s.Lstat(v.path)
	if err != nil || f.Type != effect.Link || v.follows == effect.Absent {
		return f, "", err
	}
	target, err := s.Stat(v.path)
	switch {
	case err != nil || target.Type != v.follows:
		return f, "", err
	case f.UID != 0 && strings.HasPrefix(got, "link "+f.Target+"\n"): // only the host knows whether it trusts the link
		return f, "", effect.ErrUnpredictable
	}
	return target, safelink.Told(target.Path), nil
}

// nobody returns the lines about the parts of the wanted owner that will still not exist.
func (v view) nobody(got string, s effect.State) (lines string, err error) {
	_, got = safelink.Cut(v.path, got)
	head, rest, _ := strings.Cut(got, "\n")
	user, group, _ := owner.Unknown(rest)
	for _, r := range owner.Accounts(v.owner) {
		_, planned, err := s.Account(r.Kind, r.Name)
		switch {
		case err != nil:
			return "", err
		case planned && r.Kind == effect.User:
			user = ""
		case planned:
			group = ""
		case head == "" || strings.HasPrefix(head, "other ") || strings.HasPrefix(head, "blocked "): // the probe did not look it up
			return "", effect.ErrUnpredictable
		}
	}
	return owner.Lacking(user, group), nil
}

// target returns the file that the task changes. It fails if the wanted owner will not exist.
func (v view) target(got string, s effect.State) (effect.File, error) {
	if CheckPath(v.path) != nil {
		return effect.File{}, effect.ErrUnpredictable
	}
	nobody, err := v.nobody(got, s)
	switch {
	case err != nil:
		return effect.File{}, err
	case nobody != "":
		return effect.File{}, effect.ErrUnpredictable
	}
	f, _, err := v.find(got, s)
	return f, err
}

// stateOf returns what [parse] makes of a file or directory.
func stateOf(f effect.File) state {
	s := state{kind: "file", mode: fmt.Sprintf("%o", f.Mode), ids: fmt.Sprintf("%d:%d", f.UID, f.GID)}
	s.owner = statName(f.User, f.UID) + ":" + statName(f.Group, f.GID)
	if f.Type == effect.Directory {
		s.kind = "directory"
	}
	return s
}

// statName returns the name of an account as stat(1) prints it.
func statName(name string, id int) string {
	if name == strconv.Itoa(id) {
		return "UNKNOWN"
	}
	return name
}

// printBody returns what [body.probe] prints about a file's content.
func (b body) printBody(f effect.File, s effect.State) (string, error) {
	if f.Type != effect.Regular {
		return "", nil
	}
	c, err := s.Content(f)
	head := fmt.Sprintf("%s %d\n", c.SHA256, f.Size)
	switch {
	case err != nil:
		return "", err
	case c.SHA256 == b.source.digest():
		return c.SHA256 + "\n", nil
	case b.secret || f.Size > shown || strings.Contains(c.Text, "\x00"):
		return head, nil
	case !c.HasText:
		return "", effect.ErrUnpredictable
	}
	return head + c.Text, nil
}

// printText returns what [Text.Probe] prints about a file's content.
func printText(f effect.File, s effect.State) (string, error) {
	switch {
	case f.Type != effect.Regular:
		return "", nil
	case f.Size > editable:
		return "large\n", nil
	}
	c, err := s.Content(f)
	if err == nil && !c.HasText {
		err = effect.ErrUnpredictable
	}
	return "text\n" + c.Text, err
}

// printFullness returns what [Absent.Probe] prints about a directory.
func printFullness(f effect.File, s effect.State) (string, error) {
	if f.Type != effect.Directory {
		return "", nil
	}
	below, err := s.Below(f.Path)
	if len(below) == 0 {
		return "empty\n", err
	}
	return "full\n", err
}

// printOwners returns what a recursive [Attributes.Probe] prints about a directory.
func (a Attributes) printOwners(f effect.File, s effect.State) (string, error) {
	if f.Type != effect.Directory {
		return "", nil
	}
	below, err := s.Below(f.Path)
	if err != nil {
		return "", err
	}
	counts := map[string]int{}
	var owners []string
	for _, entry := range append(below, f) {
		now := stateOf(entry)
		key := now.ids + " " + now.owner
		counts[key]++
		if counts[key] > 1 {
			continue
		}
		owners = append(owners, key)
		if now.owned(a.Owner) {
			continue
		}
		// The change names other owners by number, and a planned account has none yet.
		for _, r := range owner.Accounts(now.owner) {
			_, planned, err := s.Account(r.Kind, r.Name)
			switch {
			case err != nil:
				return "", err
			case planned:
				return "", effect.ErrUnpredictable
			}
		}
	}
	slices.Sort(owners)
	var lines strings.Builder
	for _, key := range owners {
		fmt.Fprintf(&lines, "%7d %s\n", counts[key], key)
	}
	return lines.String(), nil
}
