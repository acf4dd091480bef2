package file

import (
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// As with Ansible's modules, a file that is edited through a link keeps its mode and owner, and the
// link itself gets the owner.

const linkOwnerMark = "link-owner "

// printLinkOwner returns the start of a probe, which prints the owner of a link at p.
func printLinkOwner(p string) sh.Script {
	return "[ ! -L " + sh.Word(p) + " ] || " + sh.Cmd("stat", "-c", linkOwnerMark+"%u:%g %U:%G", p) + " || exit\n"
}

// cutLinkOwner splits off what [printLinkOwner] prints, if it is there.
func cutLinkOwner(got string) (of state, rest string) {
	line, rest, _ := strings.Cut(got, "\n")
	owners, found := strings.CutPrefix(line, linkOwnerMark)
	if !found {
		return of, got
	}
	of.ids, of.owner, _ = strings.Cut(owners, " ")
	return of, rest
}

// sparingTarget returns the edit without a mode and an owner.
func (e editing) sparingTarget() editing {
	e.mode, e.owner = KeepMode, ""
	return e
}

// ownLink returns the step, if one is needed, that gives the link its owner. It refuses a new user
// other than root, whose link no task would follow again.
func (e editing) ownLink(was state) (c tasks.Change, err error) {
	if was.owned(e.owner) {
		return c, nil
	}
	owner := chownArg(e.owner)
	if user, _, _ := strings.Cut(owner, ":"); user != "root" && user != "0" && !was.owned(user) {
		return c, &KindError{Path: e.path, Is: fmt.Sprintf("a link, which would not be followed once it belongs to %s: name the file itself", user)}
	}
	c.Differ("owner of the link", was.owner, owner, safelink.In(path.Dir(e.path), sh.Cmd("chown", "-h", owner, "./"+path.Base(e.path))))
	return c, nil
}

// linkModel is the model of an edit that follows a link.
type linkModel struct {
	masked
	edit editing
}

// Predict implements [effect.Model].
func (m linkModel) Predict(got string, s effect.State) (string, error) {
	_, rest := cutLinkOwner(got)
	predicted, err := m.masked.Predict(rest, s)
	if err != nil || m.edit.owner == "" {
		return predicted, err
	}
	if altered, err := s.Alters(effect.Path.Of(m.edit.path)[0]); err != nil || !altered {
		return strings.TrimSuffix(got, rest) + predicted, err
	}
	f, err := s.Lstat(m.edit.path)
	if err != nil || f.Type != effect.Link {
		return predicted, err
	}
	now := stateOf(f)
	return linkOwnerMark + now.ids + " " + now.owner + "\n" + predicted, nil
}

// Apply implements [effect.Model].
func (m linkModel) Apply(got string, s effect.State) error {
	_, got = cutLinkOwner(got)
	f, err := s.Lstat(m.edit.path)
	switch {
	case err != nil:
		return err
	case f.Type != effect.Link:
		return m.masked.Apply(got, s)
	}
	c, err := m.edit.ownLink(stateOf(f))
	if err != nil {
		return effect.ErrUnpredictable
	}
	m.change = m.edit.sparingTarget().change
	if err := m.masked.Apply(got, s); err != nil || c.Empty() {
		return err
	}
	return s.Set(f.Path, attributes(f.Mode, m.edit.owner))
}
