package recording

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
)

// What a change writes follows from the steps of its plan, and not from what differs afterwards, since other
// programs may write to the same paths.

var (
	attributeField   = lazyregexp.New(`(^| )(owner|group|mode|permissions|secontext|attributes|labels|mtime|atime)($| of )`)
	attributeCommand = lazyregexp.New(`^$|^\(?\s*:(\s|$)|\b(chmod|chown|chgrp|chcon|chattr|restorecon|touch)\b`)
)

func scopeOf(c tasks.Change) hostrecord.Scope {
	all := func(is func(tasks.Step) bool) bool {
		return !slices.ContainsFunc(c.Steps, func(s tasks.Step) bool { return !is(s) })
	}
	switch {
	case all(setsAttribute):
		return hostrecord.SetsAttributes
	case all(func(s tasks.Step) bool { return s.Operation() == tasks.Remove && s.Field == "path" }):
		return hostrecord.Removes
	}
	return hostrecord.Writes
}

// setsAttribute also looks at the script, since a setting in a file may be called "mode" too.
func setsAttribute(s tasks.Step) bool {
	isNamedSo := attributeField().MatchString(s.Field) && !strings.HasSuffix(s.Field, " content")
	return isNamedSo && attributeCommand().MatchString(string(s.Do))
}

// onlyWrites reports whether a change does nothing but write one file.
func onlyWrites(c tasks.Change) bool {
	return c.Write != nil && slices.EqualFunc(c.Steps, c.Write.Steps, func(a, b tasks.Step) bool { return a.Do == b.Do })
}

// planned returns [hostrecord.Intent.Planned] for the change of one path.
func planned(c tasks.Change) string {
	if onlyWrites(c) {
		return fmt.Sprintf("%x", sha256.Sum256([]byte(c.Write.Body)))
	}
	for _, s := range c.Steps {
		switch {
		case s.Field == "content" && s.Upload != nil:
			return s.Upload.SHA256
		case s.Field == "link" && strings.HasPrefix(s.Want, hostrecord.LinkTo):
			return s.Want
		case s.Field == "target", s.Field == "src":
			return hostrecord.LinkTo + s.Want
		}
	}
	return ""
}
