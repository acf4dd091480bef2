package gocode

import (
	"fmt"
	"go/format"
	"go/scanner"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

const hrun = "github.com/hrun-dev/hrun/"

// importPath returns the package that generated code means by a name, or "".
func importPath(name string) string {
	for prefix, all := range map[string]string{
		"":   "cmp embed errors fmt io/fs maps path regexp slices strconv strings testing time",
		hrun: "files inventory recipes recipes/playbook recipes/recipestest recipes/vars tasks",
		hrun + "tasks/": `alternatives apt archive command condition cron debconf expect file firewalld git hostname hosts kernel locale
			mount mysql network openrc openssh packages pip postgresql repository selinux service sh sudo sysctl systemd timezone ufw user wait`,
	} {
		for p := range strings.FieldsSeq(all) {
			if path.Base(p) == name {
				return prefix + p
			}
		}
	}
	return ""
}

// Identifiers returns the names that code uses outside its strings and comments. One that follows a
// dot is there as ".Name" and, after another name, as "pkg.Name".
func Identifiers(code string) map[string]bool {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, 0)
	found := map[string]bool{}
	var name string // before the dot
	for previous := token.ILLEGAL; ; {
		_, t, text := s.Scan()
		switch {
		case t == token.EOF:
			return found
		case t == token.IDENT && previous == token.PERIOD:
			found["."+text], found[name+"."+text], name = true, true, ""
		case t == token.IDENT:
			found[text], name = true, text
		case t != token.PERIOD:
			name = ""
		}
		previous = t
	}
}

// File returns a formatted source file, with imports for the packages that its body names.
func File(comment, pkg, body string) ([]byte, error) {
	imports := map[string]bool{}
	for name := range Identifiers(body) {
		if before, _, selects := strings.Cut(name, "."); selects && importPath(before) != "" {
			imports[importPath(before)] = true
		}
	}
	var standard, own string
	if !imports["embed"] && strings.Contains("\n"+body, "\n//go:embed ") {
		standard, imports[""] = "_ \"embed\"\n", false
	}
	for _, p := range slices.Sorted(maps.Keys(imports)) {
		if strings.HasPrefix(p, hrun) {
			own += strconv.Quote(p) + "\n"
		} else if p != "" {
			standard += strconv.Quote(p) + "\n"
		}
	}
	head := Comment(comment) + "package " + pkg + "\n\n"
	if len(imports) == 1 {
		head += "import " + standard + own + "\n"
	} else if len(imports) > 1 {
		head += "import (\n" + standard + "\n" + own + ")\n\n"
	}
	source, err := format.Source([]byte(head + body))
	if err == nil {
		source, err = format.Source(indentRaw(source))
	}
	if err != nil {
		return nil, fmt.Errorf("the converter has written invalid Go, which is a bug: %w", err)
	}
	return source, nil
}

// indent starts a line that [File] indents. It cannot come from a role, since [String] and [Comment]
// let no control character through.
const indent = "\x01"

// Indented returns a raw string whose lines get one tab more than the line on which it starts. The
// text must be printable, and have no backquote.
func Indented(text string) Expr {
	if !strings.Contains(text, "\n") {
		return String(text)
	}
	return Expr{Code: "`\n" + indent + strings.ReplaceAll(text, "\n", "\n"+indent) + "`"}
}

func indentRaw(source []byte) []byte {
	var out, tabs string
	for line := range strings.Lines(string(source)) {
		if rest, ok := strings.CutPrefix(line, indent); ok {
			line = tabs + "\t" + rest
		} else {
			tabs = line[:len(line)-len(strings.TrimLeft(line, "\t"))]
		}
		out += line
	}
	return []byte(out)
}
