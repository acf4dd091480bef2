package files

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// rsyncOptions are the arguments of synchronize, with the meaning that rsync(1) gives them.
type rsyncOptions struct {
	recursive, dirs, links, copyLinks, perms, times, owner, group bool
	delete, deleteFirst, existing, ignoreExisting                 bool
	filtered                                                      bool // rsync would obey the files named [filterFile]

	rules             []rsyncRule
	chown             fileattr.Attributes
	fileMode, dirMode fileattr.Mode
}

const needsRsync = "needs rsync on both the host and the control node; install it"

type rsyncRule struct {
	include, directories bool
	pattern              *regexp.Regexp
}

func rsyncOptionsOf(c *module.Call) rsyncOptions {
	all := c.Bool("archive", true)
	o := rsyncOptions{
		recursive: c.Bool("recursive", all), links: c.Bool("links", all), perms: c.Bool("perms", all), times: c.Bool("times", all),
		owner: c.Bool("owner", all), group: c.Bool("group", all), dirs: c.Bool("dirs", false), copyLinks: c.Bool("copy_links", false),
		delete: c.Bool("delete", false), existing: c.Bool("existing_only", false), filtered: c.Bool("delay_updates", true),
	}
	for words := rsyncWords(c); len(words) > 0; words = words[1:] {
		name, value, joined := strings.Cut(words[0], "=")
		if !joined && len(words) > 1 && slices.Contains([]string{"--exclude", "--include", "--chown", "--chmod"}, name) {
			words, value = words[1:], words[1]
		}
		switch name {
		case "--exclude", "--include":
			o.rules = append(o.rules, ruleOf(c, name == "--include", value))
		case "--chown":
			o.chown.Owner, o.chown.Group, _ = strings.Cut(value, ":")
		case "--chmod":
			o.chmod(c, value)
		case "--delete-after":
			o.delete = true
		case "--delete", "--delete-before", "--delete-during":
			o.delete, o.deleteFirst = true, true
		case "--ignore-existing":
			o.ignoreExisting = true
		case "--no-motd", "--checksum", "-c", "--omit-dir-times", "-O", "--verbose", "-v",
			"--quiet", "-q", "--progress", "--stats", "--compress", "-z":
		default:
			c.Invalid("rsync_opts: %s %s", name, needsRsync)
		}
	}
	if c.Has("link_dest") {
		c.Invalid("link_dest %s", needsRsync)
	}
	return o
}

var octalClause = lazyregexp.New(`^[0-7]+$`)

func (o *rsyncOptions) chmod(c *module.Call, clauses string) {
	for clause := range strings.SplitSeq(clauses, ",") {
		text := strings.TrimLeft(clause, "DF")
		for skip, mode := range map[string]*fileattr.Mode{"D": &o.fileMode, "F": &o.dirMode} {
			if strings.HasPrefix(clause, skip) {
				continue
			}
			joined := strings.TrimPrefix(string(*mode)+","+text, ",")
			if octalClause().MatchString(text) {
				joined = text
			}
			var err error
			*mode, err = fileattr.ParseMode(joined, false)
			if err != nil {
				c.Invalid("rsync_opts: --chmod: %w", err)
			}
		}
	}
}

func ruleOf(c *module.Call, include bool, glob string) rsyncRule {
	if glob == "!" || strings.HasPrefix(glob, "+ ") || strings.HasPrefix(glob, "- ") {
		c.Invalid("rsync_opts: the rule %q %s", glob, needsRsync)
	}
	r := rsyncRule{include: include}
	glob, all := strings.CutSuffix(glob, "/***")
	glob, r.directories = strings.CutSuffix(glob, "/")
	glob, anchored := strings.CutPrefix(glob, "/")
	pattern := "(^|/)" + globPattern(glob, "[^/]")
	if anchored {
		pattern = "^" + globPattern(glob, "[^/]")
	}
	if all {
		pattern += "(/.*)?"
	}
	var err error
	r.pattern, err = regexp.Compile(pattern + "$")
	if err != nil {
		c.Invalid("rsync_opts: %w", err)
	}
	return r
}

// excluded reports whether the first rule that matches a name, or a directory above it,
// excludes it.
func (o rsyncOptions) excluded(name string, directory bool) bool {
	for ; name != "."; name, directory = path.Dir(name), true {
		i := slices.IndexFunc(o.rules, func(r rsyncRule) bool { return (directory || !r.directories) && r.pattern.MatchString(name) })
		if i >= 0 && !o.rules[i].include {
			return true
		}
	}
	return false
}

// attributes returns those that an item gets, and the mode for a new one. ids has the
// receiver's numbers for "user NAME" and "group NAME", and is nil unless the receiver is root.
func (o rsyncOptions) attributes(it item, umask uint32, ids map[string]string) (a fileattr.Attributes, fresh fileattr.Mode) {
	mode := o.fileMode.Apply(it.Mode, false)
	if it.Kind == hostfile.Directory {
		mode = o.dirMode.Apply(it.Mode, true)
	}
	if o.perms {
		a.Mode = fileattr.Exactly(mode)
	}
	if o.owner && ids != nil {
		a.Owner = cmp.Or(o.chown.Owner, ids["user "+it.Owner.User], strconv.Itoa(it.Owner.UID))
	}
	if o.group && ids != nil {
		a.Group = cmp.Or(o.chown.Group, ids["group "+it.Owner.Group], strconv.Itoa(it.Owner.GID))
	}
	return a, fileattr.Exactly(mode & 0o777 &^ umask)
}
