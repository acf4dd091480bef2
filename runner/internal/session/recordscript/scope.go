package recordscript

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
)

// What a change writes follows from the steps of its plan, and not from what differs afterwards, since other
// programs may write to the same paths.

var (
	attributeField   = lazyregexp.New(`(^| )(owner|group|mode|permissions|secontext|attributes|labels|mtime|atime)($| of )`)
	attributeCommand = lazyregexp.New(`\b(chmod|chown|chgrp|chcon|chattr|restorecon|touch)\b`)
)

func scopeOf(c tasks.Change) hostrecord.Scope {
	all := func(is func(tasks.Step) bool) bool {
		return !slices.ContainsFunc(c.Steps, func(s tasks.Step) bool { return !is(s) })
	}
	switch {
	case all(isAttribute) && attributeCommand().MatchString(string(c.Script())): // a setting in a file may be called "mode" too
		return hostrecord.SetsAttributes
	case all(func(s tasks.Step) bool { return s.Operation() == tasks.Remove && s.Field == "path" }):
		return hostrecord.Removes
	}
	return hostrecord.Writes
}

func isAttribute(s tasks.Step) bool {
	return attributeField().MatchString(s.Field) && !strings.HasSuffix(s.Field, " content")
}

// makesLink reports whether a change of a built-in task makes its first path a link, and writes no content.
func makesLink(p Plan) bool {
	model, rest := effect.ModelOf(p.Effects)
	others := slices.DeleteFunc(slices.Clone(p.Change.Steps), isAttribute)
	return model != nil && len(rest.Alters) == 0 && len(others) == 1 && slices.Contains([]string{"link", "src", "target"}, others[0].Field)
}

// onlyWrites reports whether a change does nothing but write one file.
func onlyWrites(c tasks.Change) bool {
	return c.Write != nil && slices.EqualFunc(c.Steps, c.Write.Steps, func(a, b tasks.Step) bool { return a.Do == b.Do })
}

// A writingModel is the [effect.Model] of a task that can tell the digest of the one file that it writes, and
// the file on the host that it copies, if any. The digest is empty if it writes none.
type writingModel interface {
	Written(got string) (digest, source string)
}

// maybe comes before a planned digest that the change need not write.
const maybe = "maybe "

func digestOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// planned returns [hostrecord.Intent.Planned] for the change of one path. With that, an undo knows what the
// task has written even if another program writes right after it, or the host cannot record the result.
func planned(p Plan) string {
	if onlyWrites(p.Change) {
		return digestOf(p.Change.Write.Body)
	}
	model, rest := effect.ModelOf(p.Effects)
	if m, is := model.(writingModel); is && len(rest.Alters) == 0 {
		digest, source := m.Written(p.Got)
		if source != "" {
			return maybe + digest + " from " + source
		}
		return digest
	}
	for _, s := range p.Change.Steps {
		switch {
		case s.Field == "content" && s.Upload != nil:
			return s.Upload.SHA256
		case s.Field == "content": // a diff need not show all of it
			return maybe + digestOf(s.Want)
		case s.Field == "link" && strings.HasPrefix(s.Want, hostrecord.LinkTo):
			return s.Want
		case s.Field == "target", s.Field == "src":
			return hostrecord.LinkTo + s.Want
		}
	}
	return ""
}
