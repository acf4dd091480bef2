package explain

import (
	"os"
	"strings"

	"github.com/hrun-dev/hrun/internal/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// subject is what a question is about. Only one of the fields after the text is set.
type subject struct {
	text string

	variable   *reference
	expression *code
	file       string
}

func parseSubject(text string) (subject, error) {
	s, c := subject{text: text}, code{Node: value.Node{Kind: value.Text, Text: text}, bare: !strings.Contains(text, "{{") && !strings.Contains(text, "{%")}
	tree, err := c.parse()
	if c.bare && (strings.HasSuffix(text, ".j2") && !strings.ContainsAny(text, " '\"") || strings.ContainsAny(text, "./") && isFile(text)) {
		s.file = text
		return s, nil
	}
	if err != nil {
		return s, questionErrorf("expected a variable, an expression or a file: %v", err)
	}
	if r, ok := onlyReference(tree); ok && !r.isOpaque() {
		s.variable = &r
	} else {
		s.expression = &c
	}
	return s, nil
}

// isFile reports whether the subject names a file, given its absolute path. It may be only the end of that.
func (s subject) isFile(path string) bool {
	if isFile(s.file) {
		return paths.Real(paths.Abs(s.file)) == paths.Real(path)
	}
	return strings.HasSuffix(path, "/"+s.file)
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
