package atomicwrite

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Entries is the creation of several files, directories and links in one directory. It starts a few
// processes for all of them, where a [File] takes a dozen for each. Each entry of the directory
// appears whole, with all that is below it.
//
// The names must fit on one command line, and the shell holds all texts in memory.
type Entries struct {
	Dir   string  // absolute and clean; only trusted links may lead to it
	Owner string  // of the files and directories, as for chown(1); may be empty
	All   []Entry // with all their parents below Dir; none exists yet
}

// Entry is one of [Entries].
type Entry struct {
	Name string      // relative to the directory
	Type fs.FileMode // 0 for a file, fs.ModeDir or fs.ModeSymlink
	Mode string      // in octal; must let the owner read a file, and fully use a directory
	Text string      // the content of a file, or the target of a link
}

// Script stages the entries, verifies and syncs them, and renames them. A failure before that
// creates none of them.
//
// They are staged one level below the private directory, in one of the same name, by which
// [Recover] knows that they replace nothing.
func (e Entries) Script() sh.Script {
	top := slices.DeleteFunc(slices.Clone(e.All), func(entry Entry) bool { return strings.Contains(entry.Name, "/") })
	stage := sh.Lines(
		`cd "./$n"`, e.makeDirectories(), e.makeFiles(), e.makeLinks(),
		withNames(Sync, slices.Concat(e.ofType(0), e.ofType(fs.ModeDir))),
		withNames("mv -f", top)+" ../..",
	)
	return beside(Enter(e.Dir, "")+"n=${t#./}\n", "", `mkdir "./$n"`, sh.Subshell(stage), `rmdir "./$n"`, syncParent)
}

func (e Entries) ofType(t fs.FileMode) []Entry {
	return slices.DeleteFunc(slices.Clone(e.All), func(entry Entry) bool { return entry.Type != t })
}

// makeDirectories completes one level before it starts the next, since a directory's group, set-group-ID
// bit and label pass to what is created in it.
func (e Entries) makeDirectories() sh.Script {
	depth := func(entry Entry) int { return strings.Count(entry.Name, "/") }
	var steps []sh.Script
	for _, level := range groupBy(e.ofType(fs.ModeDir), depth) {
		steps = append(steps, withNames("mkdir -m 700", level), labelNew("dir", level), e.setAttributes(level))
	}
	return sh.Lines(steps...)
}

func (e Entries) makeFiles() sh.Script {
	files := e.ofType(0)
	if len(files) == 0 {
		return ""
	}
	var steps []sh.Script
	sum := sha256.New()
	for _, f := range files {
		steps = append(steps, "n="+sh.Word(f.Name), Text(f.Text))
		_, _ = io.WriteString(sum, f.Text) // a hash does not fail
	}
	complete := hasDigest(withNames("cat", files)+" | sha256sum", fmt.Sprintf("%x", sum.Sum(nil)))
	return sh.Lines(sh.Lines(steps...), complete, e.setAttributes(files), labelNew("file", files))
}

func (e Entries) makeLinks() sh.Script {
	links := e.ofType(fs.ModeSymlink)
	var steps []sh.Script
	for _, l := range links {
		steps = append(steps, sh.Cmd("ln", "-s", "--", l.Text, "./"+l.Name))
	}
	return sh.Lines(sh.Lines(steps...), labelNew("link", links))
}

// setAttributes sets the owner first, since chown(2) clears set-id bits. A mode has five digits, since
// chmod(1) otherwise leaves those bits of a directory.
func (e Entries) setAttributes(entries []Entry) sh.Script {
	var steps []sh.Script
	if e.Owner != "" {
		steps = append(steps, withNames(sh.Cmd("chown", e.Owner), entries))
	}
	for _, alike := range groupBy(entries, func(entry Entry) string { return entry.Mode }) {
		steps = append(steps, withNames(sh.Cmd("chmod", fmt.Sprintf("%05s", alike[0].Mode)), alike))
	}
	return sh.Lines(steps...)
}

// labelNew gives entries the SELinux labels that the policy has for their destinations.
func labelNew(kind sh.Script, entries []Entry) sh.Script {
	if len(entries) == 0 {
		return ""
	}
	return whenLabeling(withNames("for n in", entries) + `; do label_for ` + kind + ` "${d%/}/${n#./}" "$n" || exit; done`)
}

// withNames appends the entries to a command. Without any, it returns no command.
func withNames(command sh.Script, entries []Entry) sh.Script {
	if len(entries) == 0 {
		return ""
	}
	words := []string{string(command)}
	for _, e := range entries {
		words = append(words, sh.Quote("./"+e.Name))
	}
	return sh.Script(strings.Join(words, " "))
}

// groupBy returns the groups in the order of their keys.
func groupBy[K int | string](entries []Entry, key func(Entry) K) (groups [][]Entry) {
	byKey := map[K][]Entry{}
	for _, e := range entries {
		byKey[key(e)] = append(byKey[key(e)], e)
	}
	for _, k := range slices.Sorted(maps.Keys(byKey)) {
		groups = append(groups, byKey[k])
	}
	return groups
}
