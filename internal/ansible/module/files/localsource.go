package files

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

// localSource is the source of synchronize on the control node. A program reads it, so a saved plan
// is told about the items that the program lists.
type localSource struct {
	c     *module.Call
	tree  string // that has all items
	base  string // what their names are relative to
	modes bool   // the copies get the modes of their sources
}

// localSource returns nil if the source is on another machine.
func (s *synchronization) localSource() *localSource {
	if s.pull || s.delegated || strings.Contains(s.atOrigin, ":") {
		return nil
	}
	l := &localSource{c: s.c, tree: s.atOrigin, base: path.Dir(s.atOrigin)} // which a final slash keeps
	if at := strings.IndexAny(l.tree, "*?["); at >= 0 {
		l.tree = path.Dir(l.tree[:at])
	}
	l.modes = s.c.Bool("perms", s.c.Bool("archive", true))
	s.c.ControlNode.Expect(l.tree)
	return l
}

// admit is [localSource.admit] for the changes of a mirror.
func (m mirror) admit(src string, changes []string) error {
	l := localSource{c: m.c, tree: src, base: path.Dir(src), modes: m.c.Bool("perms", m.c.Bool("archive", true))}
	if m.top == "." {
		l.base = src
	}
	m.c.ControlNode.Expect(src)
	if len(changes) == 0 {
		return nil
	}
	return l.admit(changes)
}

// deleting precedes the name of an item that only the destination has.
const deleting = "*deleting "

// itemNames returns the names in items of rsync's output, each after [deleting] if that applies.
func itemNames(items []string) (names []string) {
	for _, item := range items {
		if strings.HasPrefix(item, deleting) {
			names = append(names, deleting+itemName(item))
		} else {
			names = append(names, itemName(item))
		}
	}
	return names
}

// admit must precede a transfer. If it does not know the names, or cannot find one, as with --relative,
// it admits the whole tree.
func (l localSource) admit(names []string) error {
	from := l.c.ControlNode
	if !from.IsGuarded() {
		return nil
	}
	aspects := []planinput.Aspect{planinput.Content, planinput.Target}
	if l.modes {
		aspects = append(aspects, planinput.Mode)
	}
	allFound := len(names) > 0
	for _, name := range names {
		name, deleted := strings.CutPrefix(name, deleting)
		name = path.Join(l.base, name)
		for _, what := range aspects {
			if err := from.Admit(name, what); err != nil {
				return err
			}
		}
		_, err := from.Stat(name)
		allFound = allFound && (deleted || err == nil)
	}
	if allFound {
		return nil
	}
	return from.AdmitTree(l.tree, aspects...)
}

// digest identifies some items of rsync's output by the content and the modes of their files. If it cannot
// read one, it returns the fallback.
func (l localSource) digest(items []string, fallback string) (string, error) {
	sum := sha256.New()
	for _, item := range items {
		_, _ = fmt.Fprintln(sum, stable.Quote(item)) // a hash takes everything
		if len(item) < 2 || item[1] != 'f' {
			continue
		}
		name := path.Join(l.base, itemName(item))
		b, err := localBody(l.c, name, false)
		var info fs.FileInfo
		if err == nil {
			info, err = l.c.ControlNode.Stat(name)
		}
		switch {
		case controlnode.IsRefusal(err):
			return "", err
		case err != nil:
			return fallback, nil
		case l.modes:
			_, _ = fmt.Fprintln(sum, b.SHA256, info.Mode())
		default:
			_, _ = fmt.Fprintln(sum, b.SHA256)
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

var (
	timeOption = lazyregexp.New(`^(-[a-dg-zA-Z]*[uI]|--(update|size-only|ignore-times|append|modify-window))`)
	timeFlag   = lazyregexp.New(`(` + changeMark + `[<>ch.][fdLDS]..)[tT]`)
	unchanged  = lazyregexp.New(`(?m)^.*` + changeMark + `\.[fdLDS]\.+ .*\n`)
)

// goesByTimes reports whether rsync_opts say how to tell that a file has changed.
func (r rsyncCommand) goesByTimes() bool {
	return slices.ContainsFunc(r.extra, timeOption().MatchString)
}

// withoutTimes returns rsync's output as if the times of all files were the same at both ends.
func withoutTimes(output string) string {
	return unchanged().ReplaceAllString(timeFlag().ReplaceAllString(output, "$1."), "")
}
