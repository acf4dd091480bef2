package cachedfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unique"
)

const (
	maxScript  = 64 << 10 // bytes
	maxCommand = 4 << 10  // likewise
	maxDirs    = 8
)

// Named returns the regular files that the words of some commands name, or those of their script files. A name may
// start from dir or from a directory among the words. It errs toward more files, since only their changes count.
func Named(dir string, commands ...string) []string {
	n := naming{dirs: []string{dir}}
	n.addWhole(commands)
	n.add(strings.Join(commands, " "))
	for _, path := range slices.Clone(n.files) {
		if script := scriptIn(path); script != "" {
			n.addDir(filepath.Dir(path))
			n.add(script)
		}
	}
	return n.files
}

// NamedDirs returns the directories that the words of some commands name, and those of the files. It reads no file.
func NamedDirs(dir string, commands ...string) []string {
	n := naming{dirs: []string{dir}}
	n.addWhole(commands)
	command := strings.Join(commands, " ")
	n.add(command[:min(len(command), maxCommand)])
	for _, path := range n.files {
		n.addDir(filepath.Dir(path))
	}
	return n.dirs[1:]
}

type naming struct{ dirs, files []string }

func endsPath(r rune) bool { return separates(r) && !strings.ContainsRune("/_-+", r) }

// addWhole tries each text of several words as one path, since a task's directory may have a space in its name.
func (n *naming) addWhole(texts []string) {
	for _, text := range texts {
		switch {
		case len(text) > maxCommand || !strings.ContainsFunc(text, endsPath):
		case filepath.IsAbs(text):
			n.addPath(filepath.Clean(text))
		default:
			n.addPath(filepath.Join(n.dirs[0], text))
		}
	}
}

func (n *naming) add(text string) {
	words := strings.FieldsFunc(text[:min(len(text), maxScript)], endsPath)
	if slices.Contains(words, "make") {
		words = append(words, "Makefile")
	}
	words = slices.Compact(slices.Sorted(slices.Values(words)))
	for i := 0; i < len(n.dirs); i++ { // the list grows
		for _, word := range words {
			if i == 0 && filepath.IsAbs(word) {
				n.addPath(filepath.Clean(word))
			}
			n.addPath(filepath.Join(n.dirs[i], word))
			if _, rest, found := strings.Cut(word, "/"); found && strings.Contains(text, "$"+word) { // as in $DIR/name
				n.addPath(filepath.Join(n.dirs[i], rest))
			}
		}
	}
}

func (n *naming) addPath(path string) {
	top, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	if top == "proc" || top == "sys" || filepath.Dir(path) == "/dev" || slices.Contains(n.files, path) {
		return
	}
	info, err := os.Stat(path)
	switch {
	case err != nil:
	case info.Mode().Type() == fs.ModeDir:
		n.addDir(path)
	case info.Mode().IsRegular():
		n.files = append(n.files, path)
	}
}

func (n *naming) addDir(path string) {
	if len(n.dirs) < maxDirs && !slices.Contains(n.dirs, path) {
		n.dirs = append(n.dirs, path)
	}
}

// scriptIn returns "" unless a file is a script.
func scriptIn(path string) string {
	if !fits(path, maxScript) {
		return ""
	}
	text := read(path).text
	byName := filepath.Base(path) == "Makefile" || slices.Contains([]string{".bash", ".js", ".pl", ".py", ".rb", ".sh"}, filepath.Ext(path))
	if byName || strings.HasPrefix(text, "#!") {
		return text
	}
	return ""
}

func fits(path string, size int64) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() <= size
}

// Content is what a file has held, perhaps a secret. Equal ones share their memory, since each host may keep one.
type Content struct{ of unique.Handle[version] }

// ContentOf reads a file, unless it is large or not regular.
func ContentOf(path string) Content {
	var v version
	if fits(path, maxText) {
		v = read(path)
	}
	return Content{unique.Make(version{sum: v.sum, text: v.text})}
}

// Known reports whether the file has been read.
func (c Content) Known() bool { return c != Content{} && c.of.Value().sum != "" }

// Text returns a known content without the white space around it.
func (c Content) Text() string { return c.of.Value().text }

// Quotes reports whether one of some texts has another, other than within a longer word or number.
func Quotes(texts []string, other string) bool {
	v := version{text: strings.TrimSpace(other)}
	return v.isAmong(texts) || len(v.text) >= minQuote && containsAny(texts, []string{v.text})
}

// Shows reports whether some texts have one of the first lines of a file.
func Shows(texts []string, path string) bool {
	quoted := func(line string) bool { return Quotes(texts, line) }
	return fits(path, maxText) && slices.ContainsFunc(strings.SplitN(read(path).text, "\n", maxMarks), quoted)
}
