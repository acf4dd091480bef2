package typed

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// samplePath returns a path with a harmless name in place of each part that is not a literal.
func samplePath(p gocode.Expr) string {
	var sample strings.Builder
	for i, part := range p.Parts() {
		text, constant := part.Text()
		switch {
		case constant || part.IsZero():
			sample.WriteString(text)
		case i == 0:
			sample.WriteString("/x")
		default:
			sample.WriteString("x")
		}
	}
	return sample.String()
}

var hostExpansion = lazyregexp.New(`^~|\$[A-Za-z_{]`)

// expandsOnHost reports whether Ansible would put a home directory or an environment variable in a path.
func expandsOnHost(p string) bool { return hostExpansion().MatchString(p) }

// hostPath returns the path that an argument has, or refuses one that the tasks take differently.
func hostPath(c *Call, name string, p gocode.Expr) gocode.Expr {
	parts := slices.Clone(p.Parts())
	for i, part := range parts {
		if text, constant := part.Text(); constant {
			parts[i] = gocode.String(strings.ReplaceAll(text, "//", "/"))
		}
	}
	p = gocode.Concat(parts...)
	if sample := samplePath(p); expandsOnHost(sample) {
		c.Refuse("the host expands %s", name)
	} else if file.CheckPath(sample) != nil {
		c.Refuse("%s is not a clean, absolute path", name)
	}
	return p
}

// anyExample reports whether the role's own values give an argument a text with a property.
func anyExample(c *Call, name string, has func(string) bool) bool {
	return slices.ContainsFunc(c.Examples(name), has)
}

// elsewhere reports whether only the host knows where a path leads.
func elsewhere(p string) bool { return !path.IsAbs(p) || expandsOnHost(p) }

// pathArgument is [hostPath] for an argument whose variables may have slashes to spare. A slash
// at its end means nothing for a directory.
func pathArgument(c *Call, name string, directory bool) gocode.Expr {
	p, slash := c.Get(name, Text, gocode.Expr{}), false
	if directory {
		p, slash = cutSlash(p)
	}
	p = hostPath(c, name, p)
	if p.Const != nil {
		return p
	}
	for _, example := range c.Examples(name) {
		if slash {
			example = strings.TrimSuffix(example, "/")
		}
		if elsewhere(example) || strings.Contains(example+"/", "/../") || !directory && strings.HasSuffix(example, "/") {
			c.Refuse("%s can be %s", name, example)
		}
	}
	c.Declare("tidy", `// tidy drops the slashes and dots of a path that mean nothing. Unlike path.Clean, it follows no "..".
func tidy(name string) string { return regexp.MustCompile("/([.]?/)+").ReplaceAllString(name, "/") }`)
	if !directory || p.Parts()[len(p.Parts())-1].Const != nil {
		return gocode.Call("tidy", p)
	}
	c.Declare("tidyDir", `// tidyDir is like tidy for a directory, which may be written with a slash at its end.
func tidyDir(name string) string { return strings.TrimSuffix(tidy(name+"/"), "/") }`)
	return gocode.Call("tidyDir", p)
}

// cutSlash removes the slash at the end of a path, if it is written with one.
func cutSlash(p gocode.Expr) (_ gocode.Expr, found bool) {
	parts := slices.Clone(p.Parts())
	last, _ := parts[len(parts)-1].Text()
	if !strings.HasSuffix(last, "/") {
		return p, false
	}
	parts[len(parts)-1] = gocode.String(strings.TrimRight(last, "/"))
	return gocode.Concat(parts...), true
}

func keepMode() gocode.Expr { return gocode.Code("file.KeepMode") }

// fileMode returns the argument mode, or the fallback if it is not given.
func fileMode(c *Call, fallback gocode.Expr, directory bool) gocode.Expr {
	if !c.Has("mode") {
		return fallback
	}
	c.Honor("mode")
	if symbolic, ok := symbolicMode(c); ok {
		return absoluteMode(c, symbolic, directory)
	}
	mode := c.Get("mode", Mode, keepMode())
	bits, constant := mode.Const.(fs.FileMode)
	if !constant { // the tasks would take 0 for their default
		return gocode.Call("cmp.Or", mode, gocode.Code("file.NoAccess"))
	}
	if (file.Content{Path: "/x", Mode: bits}).Validate() != nil {
		c.Refuse("mode %#o looks like a mistake", uint32(bits))
	}
	return mode
}

// symbolicMode returns a mode that is a literal with letters, or that grants nothing.
func symbolicMode(c *Call) (fileattr.Mode, bool) {
	if !c.Has("mode") || !anyExample(c, "mode", func(mode string) bool { return strings.ContainsAny(mode, "+-=") || strings.Trim(mode, "0") == "" }) {
		return "", false
	}
	e, err := c.Argument("mode", Text, gocode.Expr{})
	text, _ := e.Text()
	mode, invalid := fileattr.ParseMode(text, false)
	return mode, err == nil && invalid == nil && text != ""
}

// absoluteMode returns the permissions of a symbolic mode that does not depend on the old ones.
func absoluteMode(c *Call, mode fileattr.Mode, directory bool) gocode.Expr {
	bits := mode.Apply(0, directory)
	for _, umask := range []uint32{0, 0o777} {
		if under := mode.Under(umask); under.Apply(0, directory) != bits || under.Apply(0o7777, directory) != bits {
			c.Refuse("mode %s depends on the old mode", mode)
		}
	}
	if bits == 0 {
		return gocode.Code("file.NoAccess")
	}
	if (file.Content{Path: "/x", Mode: fs.FileMode(bits)}).Validate() != nil {
		c.Refuse("no task takes the mode %s", mode)
	}
	e := gocode.Code("0o%o", bits)
	e.Const = fs.FileMode(bits)
	return e
}

// relativeMode reports whether the mode gives a directory other permissions than a file.
func relativeMode(c *Call) bool {
	mode, symbolic := symbolicMode(c)
	return symbolic && mode.Apply(0, true) != mode.Apply(0, false)
}

// fileOwner returns the arguments owner and group as one, or zero.
func fileOwner(c *Call) gocode.Expr {
	part := func(name string) gocode.Expr {
		e := c.Get(name, Text, gocode.String("-"))
		if e.Const == "" {
			return gocode.String("-")
		}
		return e
	}
	owner := gocode.Concat(part("owner"), gocode.String(":"), part("group"))
	text, constant := owner.Text()
	if text == "-:-" {
		return gocode.Expr{}
	}
	if constant && (file.Content{Path: "/x", Owner: text}).Validate() != nil {
		c.Refuse("no task takes the owner %s", text)
	}
	return owner
}

// writeFields returns the fields for the arguments that all modules have that replace a file.
func writeFields(c *Call, mode gocode.Expr) []gocode.Field {
	if c.Flag("unsafe_writes", false) {
		c.Refuse("no task has unsafe_writes")
	}
	return []gocode.Field{
		gocode.F("Mode", fileMode(c, mode, false)), gocode.F("Owner", fileOwner(c)),
		gocode.F("Verify", validator(c)), gocode.F("DatedBackup", c.Bool("backup", false)),
	}
}

// validator returns the argument validate as a script to which a path is appended. Ansible splits it
// into words after templating, so a variable may only be part of the program's path.
func validator(c *Call) gocode.Expr {
	parts := c.Get("validate", Text, gocode.Expr{}).Parts()
	command, constant := parts[len(parts)-1].Text()
	if parts[0].IsZero() || len(parts) == 1 && constant && command == "" {
		return gocode.Expr{}
	}
	var program gocode.Expr
	if len(parts) > 1 {
		rest, args, _ := strings.Cut(command, " ")
		program, command = gocode.Concat(append(slices.Clone(parts[:len(parts)-1]), gocode.String(rest))...), args
	}
	words, err := shellwords.Split(command, false)
	if !constant || err != nil || strings.ContainsAny(samplePath(program), " \t\n'\"\\%$~") || strings.ContainsAny(command, "$~") ||
		strings.Count(command, "%") != 1 || !strings.Contains(command, "%s") {
		c.Refuse("validate is not a plain command")
		return gocode.Expr{}
	}
	appended := words[len(words)-1] == "%s"
	if appended {
		words = words[:len(words)-1]
	}
	for i, word := range words {
		words[i] = sh.Quote(word)
		if before, after, found := strings.Cut(word, "%s"); found {
			words[i] = strings.TrimPrefix(sh.Quote(before), "''") + `"$1"` + strings.TrimPrefix(sh.Quote(after), "''")
		}
	}
	if len(words) > 0 && !program.IsZero() {
		words[0] = " " + words[0]
	}
	if !program.IsZero() {
		program = gocode.Call("sh.Word", program)
	}
	line := gocode.Concat(program, gocode.String(strings.Join(words, " ")))
	if appended {
		return line
	}
	return gocode.Concat(gocode.String("verify() { "), line, gocode.String("; }; verify"))
}
