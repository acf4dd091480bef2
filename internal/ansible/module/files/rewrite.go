package files

import (
	"cmp"
	"fmt"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/edit"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// rewrite is the task that edits a text file. Writer.Parents lets it create the file.
type rewrite struct {
	Path     hostfile.Path
	Editor   edit.Editor
	Encoding charset
	Writer   writer

	Optional bool   // a missing file needs no change
	Missing  string // the error for a missing file, with %s for its path

	// ReplaceLink writes a file in place of a link. Otherwise the link's target is edited.
	ReplaceLink bool

	// Follow gives the attributes to the target of a link that stays. See [rewrite.sparingTarget].
	Follow bool `definition:"-"`
}

// sparingTarget takes the mode and the owners out of an edit through a link. As in Ansible, the link itself
// gets those owners, and the mode has no effect.
func (r rewrite) sparingTarget(f *hostfile.File, changed bool) (_ rewrite, ofLink fileattr.Attributes) {
	if a := &r.Writer.Attributes; f.Kind == hostfile.Link && !r.Follow && !(changed && r.ReplaceLink) {
		ofLink = fileattr.Attributes{Owner: a.Owner, Group: a.Group}
		a.Mode, a.Owner, a.Group, f.IDs = "", "", "", nil
	}
	return r, ofLink
}

func (r rewrite) String() string { return r.Editor.String() + " in " + r.Path.String() }

func (r rewrite) look() hostfile.Look {
	l := r.Writer.look(r.Path)
	l.Follow, l.Text, l.Limit = true, true, hostfile.Editable
	return l
}

func (r rewrite) Probe() sh.Script         { return r.look().Probe() }
func (r rewrite) Question() tasks.Question { return r.look().Question(r.Probe(), "") }

// edited is the effect of an editor on a file.
type edited struct {
	edit.Result
	old     string // decoded, as is Text
	data    string // Text, encoded
	changed bool
}

func (r rewrite) edit(f hostfile.File) (e edited, err error) {
	e.old, err = r.Encoding.decode(f.Text)
	if err != nil {
		return e, fmt.Errorf("%s: %w", f.Path, err)
	}
	e.Result, err = r.Editor.Edit(e.old)
	if err != nil {
		return e, &tasks.FinalError{Err: err}
	}
	e.changed = e.Text != e.old || e.Creates && !f.Final.Exists()
	e.data, err = r.Encoding.encode(e.Text)
	return e, cmp.Or(err, f.CheckEditable(e.data))
}

func (r rewrite) Plan(got string) (c tasks.Change, err error) {
	f, _, err := hostfile.Parse(got)
	switch {
	case err != nil:
		return c, err
	case f.Final.Kind == hostfile.Directory:
		return c, failf("%s is a directory, not a file", f.Path).with("rc", 256)
	case !f.Final.Exists() && r.Optional:
		return tasks.Change{Tentative: f.Path + " does not exist"}, nil
	case !f.Final.Exists() && !r.Writer.Parents:
		return c, failf(r.Missing, f.Path).with("rc", 257)
	case f.Final.Blocked:
		return c, failf("cannot create %s: something above it is not a directory", f.Path)
	case f.Final.Exists() && f.Final.Kind != hostfile.Regular:
		return c, failf("%s is not a regular file", f.Path)
	}
	e, err := r.edit(f)
	if err != nil {
		return c, err
	}
	settles, unknown, link := true, r.Writer.Attributes.Unknown(f), hostfile.File{Final: f.Status, IDs: f.IDs}
	spared, ofLink := r.sparingTarget(&f, e.changed)
	switch {
	case e.changed:
		if r.ReplaceLink {
			f.Final.At = f.At
		}
		c, settles = spared.Writer.plan(r.Probe, f, editedBody(e.data))
		again, err := r.Editor.Edit(e.Text)
		settles = settles && err == nil && again.Text == e.Text
	case f.Final.Exists():
		c, settles = spared.Writer.Attributes.Plan(f)
		spared.Writer.markPrivate(c.Steps, f, body{})
	default:
		return tasks.Change{Tentative: f.Path + " does not exist"}, nil
	}
	if ofLink != (fileattr.Attributes{}) {
		owners, _ := ofLink.Plan(link)
		c.Steps = append(c.Steps, owners.Steps...)
	}
	return conclude(r, c, settles), unknown
}

func (r rewrite) Sample() (before, after string) {
	head := r.Writer.Attributes.Sample(r.Path, hostfile.Regular) + "text\n"
	e, _ := r.edit(hostfile.File{}) // Plan reports the error
	return head, head + e.data
}

// rewritten is what the results of the editing modules are made from.
type rewritten struct {
	edited
	outcome       module.Outcome
	before, after hostfile.File
	known         bool
	backup        string
}

func (r rewrite) do(c *module.Call) (w rewritten, result module.Result, err error) {
	if c.Err() != nil {
		return w, nil, c.Err()
	}
	c.Sole = true
	w.outcome, err = c.Do(r)
	if err != nil {
		if _, ok := rejected(w.outcome); ok {
			return w, module.Result{"msg": fmt.Sprintf("failed to validate: rc:%d error:%s", w.outcome.Status, w.outcome.Stderr)}, err
		}
		result, err = failed(err)
		return w, result, err
	}
	w.before, w.after, w.known = looked(w.outcome)
	w.backup = newBackup(w.before, w.after)
	w.edited, err = r.edit(w.before)
	if err != nil {
		return w, nil, err
	}
	result = module.Result{"msg": w.Msg}
	if w.backup != "" {
		result["backup_file"] = w.backup
	}
	return w, result, nil
}

// mentionAttributes extends the message if the attributes have changed on their own.
func (w rewritten) mentionAttributes(result module.Result) {
	const attributes = "file attributes changed"
	switch steps := len(w.outcome.Change.Steps); {
	case w.changed && steps > 1:
		result["msg"] = fmt.Sprint(result["msg"], " and ", attributes)
	case !w.changed && steps > 0:
		result["msg"] = attributes
	}
}
