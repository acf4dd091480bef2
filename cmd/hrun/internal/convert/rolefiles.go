package convert

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/value"
)

var errNoFile = errors.New("its source is not a small, plain file of the role")

func (s *source) isSmallFile(file string) bool {
	info, err := os.Lstat(filepath.Join(s.dir, file))
	return err == nil && strings.HasPrefix(file, "files/") && s.isPlainFile(file) && info.Size() <= maxEmbedded &&
		!strings.HasPrefix(s.text(file), value.VaultHeader)
}

// listedFile returns the text of a file that the item of a loop names. The items must be written out,
// since a variable could name a file outside the role.
func (s *source) listedFile(name string, src gocode.Expr) (gocode.Expr, error) {
	n, _ := s.args.Get(name)
	loop, names := s.c.task.Loop, s.examples(name)
	if loop == nil || loop.Items.Kind != value.List || len(names) >= maxExamples ||
		slices.ContainsFunc(s.usesOf(n).names, func(read string) bool { return read != loopVariable(loop) }) {
		return src, errNoFile
	}
	for _, m := range anyExpression().FindAllStringSubmatch(n.Text, -1) {
		written := s.referents(m[1])
		if len(written) != len(loop.Items.Items) || slices.ContainsFunc(written, func(n value.Node) bool { return n.Kind != value.Text || n.IsTemplate() }) {
			return src, errNoFile
		}
	}
	var files []string
	for _, text := range names {
		if file := path.Join("files", text); path.IsAbs(text) || strings.HasPrefix(path.Clean(text), "files/") || !s.isSmallFile(file) {
			return src, errNoFile
		} else if !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	key := strings.Join(files, " ")
	code := s.nameOf(key, gocode.Unexported(path.Base(files[0])+" and others"), gocode.Unexported(path.Base(files[0])+" and other files"))
	s.helpers[code] = "//go:embed " + key + "\nvar " + code + " embed.FS"
	s.Declare("readFile", `// readFile returns an embedded file of the directory files.
func readFile(from embed.FS, name string) string {
	data, err := from.ReadFile(path.Join("files", name))
	if err != nil {
		panic(err) // the directive lacks a file that a loop names
	}
	return string(data)
}`)
	return gocode.Call("readFile", gocode.Code("%s", code), src), nil
}

var anyExpression = lazyregexp.New(`(?s)\{\{\s*(.*?)\s*\}\}`)
