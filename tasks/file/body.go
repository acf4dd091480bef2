package file

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/script/safelink"
	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// shown is the largest body, in bytes, that a plan shows as text.
const shown = 64 << 10

var errEmptySecret = errors.New("the secret is empty")

// body is what [Content], [Secret], [Upload] and [Download] share: a regular
// file with a given body, mode and owner.
type body struct {
	path   string
	source origin
	mode   fs.FileMode
	owner  string
	verify sh.Script
	secret bool
	backup bool

	datedBackup bool
	ifAbsent    bool
	keepsMode   bool // see [body.under]
	defaultMode bool // the task has no Mode
}

// orMode gives the body a default mode, unless it has a mode.
func (b body) orMode(byDefault fs.FileMode) body {
	if b.mode == 0 {
		b.mode, b.defaultMode = byDefault, true
	}
	return b
}

// opens returns a warning if the default mode opens an existing file or directory, or "".
func (b body) opens(was state) string {
	if !b.defaultMode {
		return ""
	}
	return mode.Opens(b.path, was.mode, octal(b.mode))
}

func (b body) check() error {
	if b.backup && b.datedBackup {
		return errors.New("set either Backup or DatedBackup, not both")
	}
	for _, err := range []error{CheckPath(b.path), b.source.check(), checkMode(b.mode &^ KeepMode), checkKept(b.mode), checkOwner(b.owner)} {
		if err != nil {
			return err
		}
	}
	return nil
}

// probe extends look with the file's digest. If that differs, it adds the size
// and, if it may be shown, the body.
func (b body) probe() sh.Script {
	if b.ifAbsent {
		return b.umask() + look(b.path, b.owner, "", "")
	}
	text := sh.Script(`:`)
	if !b.secret {
		text = `if [ "$size" -le ` + readLimit + ` ]; then ` + readText + ` && { [ ${#text} != "$size" ] || printf %s "$text"; }
elif [ "$size" -le ` + sh.Script(strconv.Itoa(shown)) + ` ] && [ "$(tr -d '\000' <"$p" | wc -c)" -eq "$size" ]; then cat "$p"; fi`
	}
	var afterLink sh.Script
	if b.mayOpenLink() {
		afterLink = printLinkedMode
	}
	return b.umask() + lookFrom(safelink.Check(path.Dir(b.path)), b.path, b.owner, afterLink, `h=$(`+hash(b.source, `"$p"`)+`) &&
case $h in
`+sh.Script(b.source.digest())+`*) echo "${h%% *}" ;;
*) echo "${h%% *} $size" && `+text+` ;;
esac`, "")
}

func (b body) plan(got string) (c tasks.Change, err error) {
	if err := b.check(); err != nil {
		return c, err
	}
	head, umask, got := cutUmask(got)
	b = b.under(umask, 0o666)
	was, err := parse(b.path, got)
	if err != nil {
		c, err = planWithoutParent(err, b.replace)
		return expecting(head, c), err
	}
	if b.ifAbsent && (was.kind == "file" || was.kind == "link") {
		return c, nil
	}
	if c, err = b.replace(was); err != nil {
		return c, err
	}
	return c, was.nobody
}

// replace plans the change from the current state.
func (b body) replace(was state) (c tasks.Change, err error) {
	probe := b.probe // of the task as it was written
	c.Warning = unexpanded(b.path)
	if c.Warning == "" && !b.keepsMode {
		c.Warning = mode.Warning(b.path, b.mode)
	}
	b = b.over(was)
	write := replacement{
		path: b.path, source: b.source, mode: octal(b.mode), owner: was.completed(b.owner), verify: b.verify,
		secret: b.secret, link: was.kind == "link", backup: b.backup, datedBackup: b.datedBackup,
		owned: was.kind == "file" && was.owned(b.owner),
	}
	if write.link && b.datedBackup {
		return c, &KindError{Path: b.path, Is: was.article() + ", which DatedBackup cannot keep"}
	}
	if !b.secret { // whose diff has no content anyway
		defer func() { markPrivate(c.Steps, was, b.mode) }()
	}
	switch was.kind {
	case "absent", "link":
		first := write.step(tasks.Create, was.String(), b.show())
		if write.link {
			first.Op, first.Summary = tasks.Update, tasks.Summary{Planned: "would replace " + first.Was, Done: "replaced " + first.Was}
			c.Warning = cmp.Or(c.Warning, b.opensLink(was))
		}
		if !write.link {
			first.Summary = b.created(first.Want)
		}
		c.Steps = []tasks.Step{first}
		if b.unusual() {
			c.Add(tasks.Step{Op: first.Op, Field: "mode", Was: "none", Want: withOwner(octal(b.mode), b.owner), Do: ":"}) // the first step sets both
		}
		if !write.link {
			c.Write = write.describe(probe(), c, tasks.OldFile{})
		}
		return c, nil
	case "file":
	default:
		return c, &KindError{Path: b.path, Is: was.article() + ", not a regular file"}
	}
	old, err := parseOld(b.path, was.rest)
	if err != nil {
		return c, err
	}
	if old.digest != b.source.digest() {
		c.Steps = append(c.Steps, b.differ(old, write))
	}
	if b.owner != "" && !was.owned(b.owner) {
		c.Differ("owner", was.owner, b.owner, giveAway(b.path, b.owner, was.mode, octal(b.mode)))
	}
	c.Warning = cmp.Or(c.Warning, b.opens(was))
	c.Differ("mode", was.mode, octal(b.mode), inPlace(b.path, sh.Cmd("chmod", octal(b.mode), opened)))
	if old.digest != b.source.digest() {
		c.Write = write.describe(probe(), c, tasks.OldFile{SHA256: old.digest, Mode: was.mode, IDs: was.ids, Owner: was.owner})
	}
	return c, nil
}

// unusual reports whether a new file's mode and owner are worth showing.
func (b body) unusual() bool {
	usual := fs.FileMode(0o644)
	if b.secret {
		usual = 0o600
	}
	return b.mode != usual || withOwner("", b.owner) != ""
}

// markPrivate marks the steps if only the owner may read the file, as it was or with its new mode.
func markPrivate(steps []tasks.Step, was state, want fs.FileMode) {
	old, err := strconv.ParseUint(was.mode, 8, 32)
	private := newfile.Private(uint32(want.Perm())) || err == nil && was.kind == "file" && newfile.Private(uint32(old))
	for i := range steps {
		steps[i].Private = private
	}
}

// withOwner adds the owner to a mode for display, unless it is the usual one.
func withOwner(mode, owner string) string {
	if owner == "" || owner == "root:root" {
		return mode
	}
	return mode + ", owner " + owner
}

// sample includes the text if it may be shown, as the probe would for a task
// that wants different content.
func (b body) sample() (before, after string) {
	after = present("file", b.under(usualUmask, 0o666).mode, b.owner)
	if b.ifAbsent {
		return "absent\n", after
	}
	after += b.source.digest()
	if text, ok := b.source.text(); ok && !b.secret && printable(text) {
		return "absent\n", fmt.Sprintf("%s %d\n%s", after, len(text), text)
	}
	return "absent\n", after + "\n"
}

// differ returns the step that replaces the body. It shows both texts if
// possible, and their digests otherwise.
func (b body) differ(old oldBody, write replacement) tasks.Step {
	text, ok := b.source.text()
	switch {
	case b.secret:
		return write.step(tasks.Update, "(another secret)", sh.Masked)
	case old.whole() && printable(old.text) && ok && printable(text):
		return write.step(tasks.Update, old.text, text)
	}
	return write.step(tasks.Update, sum(old.size, old.digest), b.source.sum())
}

// show returns the new body as a plan shows it.
func (b body) show() string {
	text, ok := b.source.text()
	switch {
	case b.secret:
		return sh.Masked
	case ok && printable(text):
		return text
	}
	return b.source.sum()
}

func printable(s string) bool {
	return len(s) <= shown && utf8.ValidString(s) && !strings.Contains(s, "\x00")
}

func sum(size int64, digest string) string { return fmt.Sprintf("%d bytes, sha256 %s", size, digest) }

// oldBody describes the current body, as reported by the probe.
type oldBody struct {
	digest string
	size   int64  // 0 unless the body differs
	text   string // empty unless it differs and may be shown
}

// whole reports whether the probe printed all of the text.
func (o oldBody) whole() bool { return int64(len(o.text)) == o.size }

func parseOld(path, printed string) (o oldBody, err error) {
	head, text, _ := strings.Cut(printed, "\n")
	sum, size, sized := strings.Cut(head, " ")
	o = oldBody{digest: sum, text: text}
	if sized {
		o.size, err = strconv.ParseInt(size, 10, 64)
	}
	if err != nil || len(sum) != 64 {
		return o, fmt.Errorf("probe of %s printed %q, want a digest and a size", path, head)
	}
	return o, nil
}
