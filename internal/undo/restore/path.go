// Package restore takes runs back, from the host record.
//
// One shell script decides what is restored, since a host that has locked everyone out must decide alone. [OnHost]
// acts on that decision at once. "hrun undo" asks for it with [Decide], and turns it into tasks such as [Path]. Both
// change paths with the same scripts, which follow no link.
package restore

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/newfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Path is a task that takes a path from one state to another. It fails if it finds a third content there,
// and never removes a directory that has entries.
type Path struct {
	Path     string // absolute, without a link on the way
	From, To hostrecord.State
	Copy     string // absolute; has the content of To, if that is a file
	Copied   string // MODE:UID:GID of that file when it was copied

	// KeepsContent means that only the owner and the mode are set, whatever another program writes meanwhile.
	KeepsContent bool

	Time, ParentTime string // see [setTimes]

	// Detach replaces the file even if it has the right content, since it is a hard link to another one.
	Detach bool

	// Show puts both contents of a replaced file into the diff, unless it is large or binary.
	Show bool

	// ResultUsed is as in the undone run, since an undo of the undo needs the same marker.
	ResultUsed bool
}

var (
	_ tasks.Declarer       = Path{}
	_ hostrecord.Describer = Path{}
)

// shown is the size of the largest file that a diff shows.
const shown = 64 << 10

// String names the path by what it is to be, or else by what it is.
func (p Path) String() string {
	kind := p.To.Type
	if kind == hostrecord.Absent {
		kind = p.From.Type
	}
	return string(kind) + " " + p.Path
}

// Effects implements [tasks.Declarer]. The task reads nothing that an earlier one alters: no link leads to
// its path, and a path that its directory has yet to make room for is absent before and after that.
func (p Path) Effects(string) tasks.Effects { return tasks.Effects{Alters: tasks.Path.Of(p.Path)} }

// Intent implements [hostrecord.Describer].
func (p Path) Intent(string) hostrecord.Intent {
	in := hostrecord.Intent{Paths: []string{p.Path}, Planned: p.To.Digest, NoFollow: true, ResultUsed: p.ResultUsed}
	in.Keep = p.From.Exists() && !p.KeepsContent
	switch {
	case p.KeepsContent:
		in.Scope = hostrecord.SetsAttributes
	case p.To.Type == hostrecord.Absent:
		in.Scope = hostrecord.Removes
	case p.To.Type == hostrecord.Link:
		in.Planned = hostrecord.LinkTo + p.To.Target
	}
	return in
}

// Probe prints the state, the present content and the copy's, each ended by a NUL. It leaves out the size
// and the links of a directory, which change with its entries.
func (p Path) Probe() sh.Script {
	script := defineLook + p.variables()
	if p.ignoresContent() {
		script += "shallow=yes\n"
	}
	script += `look || exit
[ $kind = file ] && [ -z "${shallow-}" ] || now_size=0 now_modified=0 now_links=0
printf '%s\0' "$kind $now_mode $now_uid $now_gid $now_size $now_modified $now_links" "$value"
`
	if !p.Show {
		return script
	}
	return script + `[ $kind != file ] || [ "$value" != "$sum" ] || exit 0
[ $kind != file ] || [ -z "$value" ] || [ "$now_size" -gt ` + sh.Script(strconv.Itoa(shown)) + ` ] || cat "./$n" || exit
printf '\0'
[ -z "$copy" ] || [ ` + sh.Script(strconv.FormatInt(p.To.Size, 10)) + ` -gt ` + sh.Script(strconv.Itoa(shown)) + ` ] || cat "$copy"`
}

// ignoresContent reports whether the path may have any content. A set-ID file must have the one that was judged.
func (p Path) ignoresContent() bool {
	return p.KeepsContent && p.To.Type == hostrecord.File && (p.To.Mode&0o6000 == 0 || p.To.Digest == "")
}

func (p Path) variables() sh.Script {
	return "path=" + sh.Word(p.Path) + " mode=" + sh.Word(octal(p.To.Mode)) + " owner=" + sh.Word(owner(p.To)) +
		" copy=" + sh.Word(p.Copy) + " sum=" + sh.Word(p.To.Digest) + " target=" + sh.Word(p.To.Target) +
		" copied=" + sh.Word(p.Copied) + " time=" + sh.Word(p.Time) + " parent_time=" + sh.Word(p.ParentTime) + "\n"
}

// Sample implements [tasks.Sampler].
func (p Path) Sample() (before, after string) {
	printed := func(s hostrecord.State) string {
		return fmt.Sprintf("%s %o %d %d %d %d 1\x00%s\x00", s.Type, s.Mode, s.UID, s.GID, s.Size, s.Modified, s.Digest+s.Target)
	}
	return printed(p.From), printed(p.To)
}

// observed is the output of the probe.
type observed struct {
	hostrecord.State
	links          int
	content, older string // as far as they were printed
}

func observe(got string) (o observed, err error) {
	fields := append(strings.SplitN(got, "\x00", 3), "", "")
	_, err = fmt.Sscanf(fields[0], "%s %o %d %d %d %d %d", &o.Type, &o.Mode, &o.UID, &o.GID, &o.Size, &o.Modified, &o.links)
	if err != nil {
		return o, fmt.Errorf("the probe printed %q", fields[0])
	}
	o.State = withValue(o.State, fields[1])
	texts := fields[2]
	if o.Size <= shown && int64(len(texts)) > o.Size && o.Digest != "" {
		o.content = texts[:o.Size]
	}
	o.older = strings.TrimPrefix(texts[len(o.content):], "\x00")
	return o, nil
}

// Plan implements [tasks.Task].
func (p Path) Plan(got string) (c tasks.Change, err error) {
	now, err := observe(got)
	if err != nil {
		return c, err
	}
	hasContent := sameContent(now.State, p.To) || p.ignoresContent() && now.Type == hostrecord.File
	switch {
	case hasContent && p.Detach && now.links > 1:
		c.Add(tasks.Step{Field: "links", Was: strconv.Itoa(now.links), Want: "1", Do: p.variables() + writeFile(), Private: !p.Show})
		p.addAttributes(&c, now.State, ":")
	case now.Same(p.To), p.KeepsContent && now.Type != p.To.Type:
	case hasContent && now.Type == hostrecord.Link:
		p.addAttributes(&c, now.State, p.variables()+writeLink())
	case hasContent:
		p.addAttributes(&c, now.State, p.variables()+setAttributes)
	case now.Exists() && !sameContent(now.State, p.From):
		return c, &tasks.FinalError{Err: fmt.Errorf("%s has changed while the undo was underway, and is left as it is", p.Path)}
	default:
		c.Steps = []tasks.Step{p.replacement(now)}
		if now.Type == p.To.Type {
			p.addAttributes(&c, now.State, ":") // the first step sets them
		}
	}
	return c, nil
}

// addAttributes adds the differences in owner and mode, all of which one script removes.
func (p Path) addAttributes(c *tasks.Change, now hostrecord.State, do sh.Script) {
	c.Differ("owner", owner(now), owner(p.To), do)
	if !c.Empty() {
		do = ":"
	}
	if now.Type != hostrecord.Link {
		c.Differ("mode", octal(now.Mode), octal(p.To.Mode), do)
	}
}

// replacement returns the step that gives the path another type, content or target.
func (p Path) replacement(now observed) tasks.Step {
	s := tasks.Step{Field: "path", Was: describe(now.State), Want: describe(p.To), Do: p.variables() + p.script() + " && " + setTimes}
	withFile := now.Type == hostrecord.File || p.To.Type == hostrecord.File
	s.Private = withFile && !p.Show
	switch {
	case p.To.Type == hostrecord.File && now.Type == hostrecord.File:
		s.Field = "content"
		s.Was, s.Want = p.texts(now)
	case p.To.Type != hostrecord.Link && now.Type == hostrecord.Absent:
		s.Summary.Planned, s.Summary.Done = newfile.Summary("", "mode "+octal(p.To.Mode)+", owner "+owner(p.To))
	case p.To.Type == hostrecord.Link && now.Type == hostrecord.Link:
		s.Field = "target"
		s.Was, s.Want = now.Target, p.To.Target
	}
	if now.Exists() && p.To.Exists() { // a content or a target may be the word "absent"
		s.Op = tasks.Update
	}
	s.Op = s.Operation()
	return s
}

func (p Path) script() sh.Script {
	switch p.To.Type {
	case hostrecord.File:
		return writeFile()
	case hostrecord.Link:
		return writeLink()
	case hostrecord.Directory:
		return makeDirectory()
	}
	return remove
}

// texts returns the present content and the earlier one, as a diff shows them. Even a digest could give a short secret away.
func (p Path) texts(now observed) (was, want string) {
	isText := func(text string, size int64) bool {
		return int64(len(text)) == size && utf8.ValidString(text) && !strings.Contains(text, "\x00")
	}
	switch {
	case !p.Show:
		return "(not shown)", "(as before, not shown)"
	case isText(now.content, now.Size) && isText(now.older, p.To.Size):
		return now.content, now.older
	}
	sum := func(s hostrecord.State) string { return fmt.Sprintf("%d bytes, sha256 %s", s.Size, s.Digest) }
	return sum(now.State), sum(p.To)
}

// describe returns the type of a state in a few words.
func describe(s hostrecord.State) string {
	switch s.Type {
	case hostrecord.Link:
		return "link to " + s.Target
	case hostrecord.Special:
		return "special file"
	}
	return string(s.Type)
}
