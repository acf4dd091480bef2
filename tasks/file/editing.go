package file

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/edit"
	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// editing is what the tasks share that use the editors of Ansible's modules.
type editing struct {
	body     // without a source
	editor   edit.Editor
	create   bool   // a missing file counts as empty, and gets its parents
	optional bool   // a missing file needs no change
	noLink   bool   // a link at the path is an error
	invalid  string // what is wrong with the task's own fields
}

func fileToEdit(path string, mode fs.FileMode, owner string, verify sh.Script, backup bool) body {
	return body{path: path, source: Source{}, mode: cmp.Or(mode, KeepMode), owner: owner, verify: verify, datedBackup: backup}
}

// check also finds a bad pattern, since the editors compile theirs whatever the text is.
func (e editing) check() error {
	if e.invalid != "" {
		return errors.New(e.invalid)
	}
	_, err := e.editor.Edit("")
	return cmp.Or(e.body.check(), err)
}

// masks returns a body whose probe prints the umask if the edit depends on it.
func (e editing) masks() body {
	if e.create {
		return body{mode: KeepMode}
	}
	return body{}
}

func (e editing) probe() sh.Script {
	first := safelink.Check(path.Dir(e.path))
	if e.create {
		first = nearest()
	}
	var ofLink sh.Script
	if !e.noLink {
		first += followFile()
		if e.owner != "" {
			ofLink = printLinkOwner(e.path)
		}
	}
	return ofLink + e.masks().umask() + lookFrom(first, e.path, e.owner, "", wholeText(), "")
}

func (e editing) question() tasks.Question {
	return e.masks().asking(question(e.probe(), "state", e.path, e.owner, "[ $kind != link ] && [ $kind != missing ] && path_text"))
}

// outcome returns the old text and the new one. If there is to be no file, exists is false.
func (e editing) outcome(was state) (old, text string, exists bool, err error) {
	absent := was.kind == "absent"
	if absent && e.optional {
		return "", "", false, nil
	}
	if old, err = (Text{Path: e.path, Create: e.create}).old(was); err != nil {
		return "", "", false, err
	}
	r, err := e.editor.Edit(old)
	return old, r.Text, !absent || r.Text != "" || r.Creates, err
}

func (e editing) plan(got string) (c tasks.Change, err error) {
	if err := e.check(); err != nil {
		return c, err
	}
	ofLink, got := cutLinkOwner(got)
	_, umask, got := cutUmask(got)
	was, err := parse(e.path, got)
	followed := strings.HasPrefix(got, safelink.Told(was.at))
	if e.optional && (was.kind == "missing" || blocked(got) != nil) {
		was.kind = "absent"
	} else if err := cmp.Or(blocked(got), err); err != nil {
		return c, err
	}
	old, text, exists, err := e.outcome(was)
	switch {
	case err != nil:
		return c, err
	case !exists:
		return tasks.Change{Tentative: e.path + " does not exist", Warning: unexpanded(e.path)}, nil
	}
	var owning tasks.Change
	b := e.under(umask, 0o666)
	if ofLink.ids != "" {
		if owning, err = e.ownLink(ofLink); err != nil {
			return c, err
		}
	}
	if followed {
		b = e.sparingTarget().under(umask, 0o666)
	}
	b.path, b.source = was.at, Source{Text: text}
	if err := CheckPath(b.path); err != nil {
		return c, err
	}
	was.rest = fmt.Sprintf("%s %d\n%s", digest(old), len(old), old)
	if c, err = b.replace(was); err != nil {
		return c, err
	}
	c.Steps = append(c.Steps, owning.Steps...)
	if followed && e.mode != KeepMode && was.mode != octal(e.mode) {
		c.Warning = fmt.Sprintf("%s is a link, so %s keeps its mode %s", e.path, was.at, was.mode)
	}
	again, err := e.editor.Edit(text)
	settles := text == old || err == nil && again.Text == text
	if was.kind == "absent" {
		c.Steps[0].Do = sh.Lines(makeParents(e.path, umask), c.Steps[0].Do)
	}
	if c.Write != nil && was.kind == "file" && was.at == e.path && settles {
		c.Write.Probe = e.probe()
	} else {
		c.Write = nil
	}
	if !settles {
		c = repeated(c)
	}
	return c, was.nobody
}

// repeated marks a change that a second run would make again, and that therefore cannot be verified.
func repeated(c tasks.Change) tasks.Change {
	c.Always, c.Steps = true, slices.Clone(c.Steps)
	for i, s := range c.Steps {
		c.Steps[i].Op, c.Steps[i].Summary = tasks.Run, tasks.Summary{Planned: "would update " + s.Field, Done: "updated " + s.Field}
	}
	return c
}

// sample simulates an empty file.
func (e editing) sample() (before, after string) {
	head := present("file", e.under(usualUmask, 0o666).mode, e.owner) + "text\n"
	r, _ := e.editor.Edit("") // Plan reports the error
	return head, head + r.Text
}

func (e editing) effects() tasks.Effects {
	v := view{path: e.path, owner: e.owner, follows: effect.Regular, parents: e.create, more: printText}
	if e.noLink {
		v.follows = effect.Absent
		return masked{v, e.change}.effects()
	}
	return effect.WithModel(tasks.Effects{Reads: v.reads(), Alters: v.subject()}, linkModel{masked{v, e.change}, e})
}

func (e editing) change(f effect.File, umask fs.FileMode, s effect.State) (err error) {
	was := state{kind: "absent"}
	if f.Type != effect.Absent {
		was = stateOf(f)
		was.rest, err = printText(f, s)
		if err != nil {
			return err
		}
	}
	_, text, exists, err := e.outcome(was)
	switch {
	case err != nil || f.Blocked && exists:
		return effect.ErrUnpredictable
	case !exists:
		return nil
	case f.Orphan:
		if err := (body{mode: 0o777 &^ umask, keepsMode: true}).makeParent(path.Dir(e.path), s); err != nil {
			return err
		}
		f.Orphan = false
	}
	b := e.under(umask, 0o666)
	b.source = Source{Text: text}
	return b.change(f, s)
}
