package file

import (
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/text"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// editable is the largest text, in bytes, that [Text] reads.
const editable = 1 << 20

// Text edits part of a shared text file. It is not a task itself, but a
// building block for tasks such as [Line], which pass its Plan a function from
// the old text to the new.
//
// The file is replaced atomically, and keeps its mode, owner, ACL and
// attributes. If Path is a trusted symbolic link (see the package
// documentation), the file that it leads to is edited.
type Text struct {
	Path   string    // absolute
	Create bool      // create the file with mode 0644 if it is missing
	Verify sh.Script // as for [Content]
	Backup bool      // keep the old file; see the package documentation
}

// Validate checks the path.
func (x Text) Validate() error { return CheckPath(x.Path) }

// Probe prints type, mode and owner, and the content of files up to 1 MiB.
func (x Text) Probe() sh.Script {
	return lookFrom(safelink.Check(path.Dir(x.Path))+followFile(), x.Path, "", "", wholeText(), "")
}

// followFile resolves $p if it is a trusted link to a regular file.
func followFile() sh.Script {
	return "if " + safelink.FollowedFile(`"$p"`) + "; then p=$at; " + safelink.Tell + "; fi\n"
}

// wholeText prints the content of a file that can be edited.
func wholeText() sh.Script {
	return `if [ "$size" -gt ` + sh.Script(strconv.Itoa(editable)) + ` ]; then echo large; else echo text; cat "$p"; fi`
}

// Question stands in for Probe, for tasks that implement [tasks.Questioner].
func (x Text) Question() tasks.Question {
	return question(x.Probe(), "state", x.Path, "", "[ $kind != link ] && path_text")
}

// Prints returns the output of Probe for a file with this text, which must be
// at most 1 MiB. Use it to implement [tasks.Sampler].
func (x Text) Prints(text string) string { return present("file", 0o644, "") + "text\n" + text }

// blank returns the output of Probe on a fresh host: the file is missing if
// that is allowed, and empty otherwise.
func (x Text) blank() string {
	if x.Create {
		return "absent\n"
	}
	return x.Prints("")
}

// Plan returns one step, "content", if rewrite changes the text. A missing file
// counts as empty. It returns a [KindError] if the path is not a text file or
// is too large, and passes on errors from rewrite.
func (x Text) Plan(got string, rewrite func(old string) (string, error)) (c tasks.Change, err error) {
	if err := x.Validate(); err != nil {
		return c, err
	}
	was, err := parse(x.Path, got)
	plan := func(was state) (tasks.Change, error) { return x.edit(was, rewrite) }
	if err != nil {
		return planWithoutParent(err, plan)
	}
	if was.at == x.Path {
		return plan(was)
	}
	x.Path = was.at
	if err := x.Validate(); err != nil {
		return c, err
	}
	c, err = plan(was)
	c.Write = nil // it would not notice if the link changed
	return c, err
}

// edit plans the change from the current state.
func (x Text) edit(was state, rewrite func(old string) (string, error)) (c tasks.Change, err error) {
	old, err := x.old(was)
	if err != nil {
		return c, err
	}
	text, err := rewrite(old)
	if err != nil {
		return c, fmt.Errorf("%s: %w", x.Path, err)
	}
	r := replacement{path: x.Path, source: Source{Text: text}, verify: x.Verify, backup: x.Backup}
	var replaced tasks.OldFile
	switch {
	case old == text:
		return c, nil
	case was.kind == "absent":
		r.mode = "644"
		c.Steps = []tasks.Step{r.step(tasks.Create, "absent", text)}
		c.Steps[0].Summary = body{mode: 0o644}.created(text)
	default:
		replaced = tasks.OldFile{SHA256: digest(old), Mode: was.mode, IDs: was.ids, Owner: was.owner}
		c.Steps = []tasks.Step{r.step(tasks.Update, old, text)}
		markPrivate(c.Steps, was, fs.ModePerm) // it keeps its mode
	}
	c.Write = r.describe(x.Probe(), c, replaced)
	return c, nil
}

// planLines is Plan for a rewrite that works line by line, and so must not see
// a byte-order mark.
func (x Text) planLines(got string, rewrite func(old string) (string, error)) (tasks.Change, error) {
	return x.Plan(got, func(old string) (string, error) { return text.KeepBOM(old, rewrite) })
}

func (x Text) old(was state) (string, error) {
	switch was.kind {
	case "absent":
		if !x.Create {
			return "", &KindError{Path: x.Path, Is: "absent; create it first, or set Create"}
		}
		return "", nil
	case "file":
	case "link":
		return "", &KindError{Path: x.Path, Is: was.article() + ", not a text file: name the file itself, or make it a link that root created and that leads to a file"}
	default:
		return "", &KindError{Path: x.Path, Is: was.article() + ", not a text file"}
	}
	word, text, ok := strings.Cut(was.rest, "\n")
	switch {
	case ok && word == "large":
		return "", &KindError{Path: x.Path, Is: "larger than 1 MiB"}
	case strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff"):
		return "", &KindError{Path: x.Path, Is: "not text that can be edited: convert it from UTF-16 to UTF-8"}
	case strings.Contains(text, "\x00"):
		return "", &KindError{Path: x.Path, Is: "not text: it contains NUL bytes"}
	case ok && word == "text":
		return text, nil
	}
	return "", fmt.Errorf("probe of %s printed %q, want the file's text", x.Path, word)
}
