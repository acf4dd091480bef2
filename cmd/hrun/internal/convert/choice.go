package convert

import (
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

// choice is the files of the role that an include can name.
type choice struct {
	names    []value.Node // without their directory; the first that exists counts
	options  []option
	optional bool // it is not an error if none exists
	looped   bool // the task's loop gives the names
}

type option struct{ name, file string }

var errNoChoice = errors.New("its file is not known to be one of the role's")

// choice finds the files that include_tasks can come to.
func (u *unit) choice(c context, t *project.Task, target value.Node) (ch choice, err error) {
	terms, dirs, searches, err := u.search(c, t, target, &ch)
	if err != nil {
		return ch, err
	}
	if slices.ContainsFunc(dirs, isOutside) {
		return ch, errNoChoice
	}
	bases := []string{"tasks", ".", path.Dir(u.relative(t.Place.File))}
	if searches {
		bases[0] = "files"
	}
	settled := false // an earlier name always exists
	for _, term := range terms {
		found, written := false, strings.TrimSpace(term.Text)
		for _, dir := range dirs {
			name, options, ok := u.matches(path.Join(dir, written), bases)
			if !ok || term.Kind != value.Text {
				return ch, errNoChoice
			}
			for _, o := range u.meant(c, t, name, options) {
				if len(ch.options) > 0 && path.Dir(o.file) != path.Dir(ch.options[0].file) {
					return ch, errNoChoice // the order of the directories would matter
				}
				if !settled && !slices.Contains(ch.options, o) {
					ch.options = append(ch.options, o)
				}
			}
			if !found && !settled && slices.ContainsFunc(options, func(o option) bool { return slices.Contains(ch.options, o) }) {
				found, term.Text = true, name
				ch.names = append(ch.names, term)
			}
		}
		settled = settled || found && !term.IsTemplate()
	}
	if len(ch.options) == 0 {
		return ch, errNoChoice
	}
	return ch, nil
}

// matches returns the files that a name with templates can stand for, and the name without its
// directory. It reports false if the name may lead out of the role.
func (u *unit) matches(name string, bases []string) (short string, all []option, ok bool) {
	hole := templateHole()
	if first := hole.FindString(name); strings.HasPrefix(name, first+"/") && strings.Trim(first, "{} ") == "role_path" {
		name, bases = name[len(first)+1:], []string{"."}
	}
	literal, _, _ := strings.Cut(name, "{")
	dir := literal[:strings.LastIndex(literal, "/")+1]
	short = name[len(dir):]
	parts := hole.Split(short, -1)
	if path.IsAbs(name) || strings.Contains(name, "{%") || len(parts) > 1 && (dir == "" && path.Ext(parts[len(parts)-1]) == "" || strings.Contains(strings.Join(parts, ""), "/")) {
		return "", nil, false
	}
	for i, p := range parts {
		parts[i] = regexp.QuoteMeta(p)
	}
	pattern := regexp.MustCompile("^" + strings.Join(parts, "[^/]*") + "$")
	for _, base := range bases {
		for _, file := range u.files(".") {
			isNew := !slices.ContainsFunc(all, func(o option) bool { return o.name == path.Base(file) })
			if path.Dir(file) == path.Join(base, dir) && pattern.MatchString(path.Base(file)) && isNew && (len(parts) == 1 || !isMain(file) && file[0] != '.') {
				all = append(all, option{path.Base(file), file})
			}
		}
		if len(all) > 0 && len(parts) > 1 { // other directories hold other things
			break
		}
	}
	return short, all, true
}

// meant returns the files that a name can stand for, of those that it matches. One that starts with a
// fact, such as "{{ ansible_os_family }}.yml", also matches files that the role includes in other ways.
func (u *unit) meant(c context, t *project.Task, name string, matched []option) []option {
	hole := u.leadingFact(c, name)
	matched = slices.DeleteFunc(slices.Clone(matched), func(o option) bool {
		return isMain(o.file) || hole != "" && (o.file == u.relative(t.Place.File) || !u.mayStartWith(hole, o.name))
	})
	if hole == "" {
		return matched
	}
	named := func(o option) bool {
		return slices.Contains(u.inTasks(includedByName()), o.name) && (!systemFact().MatchString(hole) || !isSystem(o.name))
	}
	meant := slices.DeleteFunc(slices.Clone(matched), named)
	for i := 0; i < len(meant); i++ { // dnf.yml may include yum.yml, which some hosts get directly
		for _, m := range includedByName().FindAllStringSubmatch(u.text(meant[i].file), -1) {
			if at := slices.IndexFunc(matched, func(o option) bool { return o.name == m[1] }); at >= 0 && !slices.Contains(meant, matched[at]) {
				meant = append(meant, matched[at])
			}
		}
	}
	return slices.DeleteFunc(matched, func(o option) bool { return !slices.Contains(meant, o) })
}

// leadingFact returns the template that a name starts with if that reads only facts, or else "".
func (u *unit) leadingFact(c context, name string) string {
	m := firstExpression().FindStringSubmatch(name)
	if m == nil || m[1] != "" {
		return ""
	}
	hole := "{{ " + m[2] + " }}"
	if l, ok := c.local(m[2]); ok && l.node != nil {
		hole = l.node.Text
	}
	if read := u.usesIn(hole).names; len(read) == 0 || slices.ContainsFunc(read, func(name string) bool { return !strings.HasPrefix(name, "ansible_") }) {
		return ""
	}
	return hole
}

// mayStartWith reports whether the name of a file can start with the value of a template of facts.
func (u *unit) mayStartWith(hole, file string) bool {
	if slices.ContainsFunc(u.inTasks(includedByPrefix()), func(prefix string) bool {
		return strings.HasPrefix(file, prefix) && prefix == strings.ToLower(prefix) && !isSystem(prefix)
	}) {
		return false
	}
	fact := plainFact().FindStringSubmatch(hole)
	switch {
	case fact == nil:
		return true
	case fact[1] == "os_family" || fact[1] == "distribution":
		return file != strings.ToLower(file)
	}
	return fact[1] != "distribution_release" || !isSystem(file)
}

var (
	templateHole     = lazyregexp.New(`(?s)\{\{.*?\}\}`)
	includedByName   = lazyregexp.New(`(?m)(?:include|include_tasks|import_tasks|file):\s*["']?(?:[\w./-]+/)?([\w.-]+)["']?\s*$`)
	includedByPrefix = lazyregexp.New(`(?m)["' /](\w+[_-])\{\{[^}]*\}\}\.ya?ml["']?\s*$`)
	systemFact       = lazyregexp.New(`(?:os_family|distribution)\b`)
	plainFact        = lazyregexp.New(`^\{\{\s*ansible_(?:facts(?:\.get\(|\.|\[))?["']?(\w+)["']?(?:\]|, *''\))?\s*\}\}$`)
)

// isSystem reports whether a name starts with that of a common distribution.
func isSystem(name string) bool {
	const systems = "alpine amazon archlinux centos debian fedora freebsd redhat rocky suse ubuntu"
	return slices.ContainsFunc(strings.Fields(systems), func(system string) bool { return strings.HasPrefix(strings.ToLower(name), system) })
}

// inTasks returns what the group of a pattern matches in the role's files of tasks.
func (p *pkg) inTasks(pattern *regexp.Regexp) []string {
	return cached(p.matched, pattern, func() (all []string) {
		for _, file := range p.files("tasks") {
			for _, m := range pattern.FindAllStringSubmatch(p.text(file), -1) {
				all = append(all, m[1])
			}
		}
		return all
	})
}
