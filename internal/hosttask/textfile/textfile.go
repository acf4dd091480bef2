// Package textfile has the task behind the modules that edit a configuration file.
package textfile

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Editor is plain data that says what a file must hold.
type Editor interface {
	// Edit returns the new text, or the old one if that is right. It must be idempotent.
	Edit(old string) (string, error)
}

// Edit is a task that edits a file. It follows links, and keeps the owner and the mode. A
// missing file counts as empty.
type Edit struct {
	Path   string // as a playbook has it
	Editor Editor

	Required bool // the file must exist
	Parents  bool // create missing directories
	Prune    bool // remove the file if the edit leaves it empty
	Backup   bool // keep the old file, with the time in its name

	// A new file gets the mode that the kernel gives it, by the umask or a default ACL. With ByUmask,
	// only the umask counts. NewMode takes the place of both, unless it is 0.
	ByUmask bool   `definition:"-"`
	NewMode uint32 `definition:"-"`

	// First and Then run before and after a change, with the file's path in $p.
	First, Then sh.Script
	Besides     []effect.Resource `definition:"-"` // what those alter
}

func (e Edit) String() string { return "file " + e.Path }

func (e Edit) look() hostfile.Look {
	return hostfile.Look{
		Path: hostfile.Path{Name: e.Path}, Follow: true, Text: true, Limit: hostfile.Editable, Parents: e.Parents, Backups: e.Backup,
	}
}

// Probe prints the status and the text of the file.
func (e Edit) Probe() sh.Script { return e.look().Probe() }

// Question implements [tasks.Questioner].
func (e Edit) Question() tasks.Question { return e.look().Question(e.Probe(), "") }

// Plan compares the text with the edited one.
func (e Edit) Plan(got string) (c tasks.Change, err error) {
	f, _, err := hostfile.Parse(got)
	at := f.Final.At
	switch {
	case err != nil:
		return c, err
	case f.Final.Exists() && f.Final.Kind != hostfile.Regular:
		return c, fmt.Errorf("%s is not a regular file", f.Path)
	case !f.Final.Exists() && e.Required:
		return c, fmt.Errorf("%s does not exist", f.Path)
	}
	text, err := e.Editor.Edit(f.Text)
	err = cmp.Or(f.CheckEditable(text), err)
	if err != nil || text == f.Text {
		if !f.Final.Exists() {
			c.Tentative = f.Path + " does not exist"
		}
		return c, err
	}
	step := tasks.Step{Op: tasks.Update, Field: "content", Was: f.Text, Want: text}
	mode, prepare := "", sh.Script("")
	switch {
	case !f.Final.Exists():
		step.Op, step.Was = tasks.Create, "absent"
		if e.ByUmask || e.NewMode != 0 {
			mode = fmt.Sprintf("%o", e.newMode(f))
		}
		if e.Parents {
			prepare = sh.Cmd("mkdir", "-p", path.Dir(at))
		}
	case e.Backup:
		prepare = atomicwrite.BackUp(`"$p"`)
	}
	if e.Prune && text == "" {
		step.Op, step.Want, step.Do = tasks.Remove, "absent", `rm "$p"`
	} else {
		step.Do = Replace(at, text, mode)
	}
	for _, s := range []sh.Script{e.First, prepare, step.Do, e.Then} {
		if s != "" {
			c.Steps = append(c.Steps, tasks.Step{Op: step.Op, Do: "p=" + sh.Word(at) + "\n" + s})
		}
	}
	step.Do = c.Script()
	step.Private = newfile.Private(e.newMode(f))
	if f.Final.Exists() {
		step.Private = newfile.Private(f.Final.Mode)
	}
	c.Steps = []tasks.Step{step}
	if f.Final.Orphan {
		return c, &file.MissingError{Directory: path.Dir(at)}
	}
	return c, nil
}

func (e Edit) newMode(f hostfile.File) uint32 { return cmp.Or(e.NewMode, 0o666&^f.Umask) }

// Sample simulates a file that does not exist yet.
func (e Edit) Sample() (before, after string) {
	p := hostfile.Path{Name: e.Path}
	text, _ := e.Editor.Edit("")
	return hostfile.Sample(p, 0, "", ""), hostfile.Sample(p, 0o100644, "", "") + "text\n" + text
}

// Replace returns the script that atomically writes a file and keeps its attributes, but for the
// octal mode, if there is one. There must be no link above the path.
func Replace(at, text, mode string) sh.Script {
	complete := atomicwrite.Complete(fmt.Sprintf("%x", sha256.Sum256([]byte(text))), 0)
	return atomicwrite.File{Path: at, Fill: atomicwrite.Text(text), Check: complete, Mode: mode}.Script()
}

// Lines splits a text into lines without their ends.
func Lines(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// Join is the inverse of [Lines]. Every line ends in a newline.
func Join(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}
