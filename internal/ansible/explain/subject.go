package explain

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/value"
)

// subject is what a question is about. Only one of the fields after the text is set.
type subject struct {
	text string

	variable   *reference
	expression *code
	file       string // a template, or a path on the host

	line int // of the file on the host; 0 for all of it
}

func parseSubject(text string) (subject, error) {
	s, c := subject{text: text}, code{Node: value.Node{Kind: value.Text, Text: text}, bare: !strings.Contains(text, "{{") && !strings.Contains(text, "{%")}
	tree, err := c.parse()
	if file, line := splitLine(text); c.bare && isPath(file) {
		s.file = file
		s.line = line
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

// splitLine splits PATH:LINE. The line is 0 for any other text.
func splitLine(text string) (path string, line int) {
	name, number, _ := strings.CutLast(text, ":")
	line, err := strconv.Atoi(number)
	if err != nil || line < 1 {
		return text, 0
	}
	return name, line
}

func isPath(text string) bool {
	isRooted := strings.HasPrefix(text, "/") || strings.HasPrefix(text, "./") || strings.HasPrefix(text, "~/")
	isTemplate := strings.HasSuffix(text, ".j2") && !strings.ContainsAny(text, " '\"")
	return isRooted || isTemplate || strings.ContainsAny(text, "./") && isFile(text)
}

// mayBeTemplate reports whether the subject may be a template that no task renders itself. The control node
// has its own /etc/hosts, which says nothing about that of a host.
func (s subject) mayBeTemplate(playbook string) bool {
	inProject := strings.HasPrefix(paths.Abs(s.file), paths.Abs(filepath.Dir(playbook))+"/")
	return s.file != "" && (strings.HasSuffix(s.file, ".j2") || isFile(s.file) && (inProject || !filepath.IsAbs(s.file)))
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
