package controlnode

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// The limits for following the scripts that a command runs.
const (
	maxNesting    = 3
	maxScriptSize = 1 << 20
)

// Script adds what a shell script names, and what the project's shell scripts name that it runs.
// It returns all that the work has so far.
func (w *Work) Script(text string) planinput.LocalWork {
	shell{Work: w, variables: map[string]string{}}.run(text)
	return w.found
}

// shell goes through a script in the order of its text.
type shell struct {
	*Work
	variables map[string]string
	depth     int

	passesOutput bool     // see [shell.takesOutput]
	globs        []string // the words of the present command that the shell may expand
}

func (s shell) run(text string) {
	s.depth++
	s.dotglob = s.dotglob || strings.Contains(text, "dotglob") || strings.Contains(text, "GLOBIGNORE")
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil || s.depth > maxNesting {
		s.Builds()
		s.Runs(aCommand)
		s.Mentions(strings.Fields(text)...)
		return
	}
	s.walk(file)
}

func (s shell) walk(root syntax.Node) {
	defer func(dir string) { s.dir = dir }(s.dir) // a cd ends with its shell
	inherited := s.passesOutput
	var takenUntil uint // an offset in the script
	syntax.Walk(root, func(n syntax.Node) bool {
		if n == nil {
			return true
		}
		if s.takesOutput(n) {
			takenUntil = max(takenUntil, n.End().Offset())
		}
		s.passesOutput = inherited || n.Pos().Offset() < takenUntil
		switch n := n.(type) {
		case *syntax.Subshell, *syntax.CmdSubst:
			if n != root {
				s.walk(n)
				return false
			}
		case *syntax.CallExpr:
			s.globs = s.words(slices.DeleteFunc(slices.Clone(n.Args), isQuoted))
			s.call(s.words(n.Args))
		case *syntax.Assign:
			if n.Name != nil && n.Value != nil {
				s.variables[n.Name.Value] = s.text(n.Value.Parts)
			}
		case *syntax.WordIter:
			s.Mentions(s.words(n.Items)...)
		case *syntax.Redirect:
			s.redirect(n.Op, s.text(n.Word.Parts))
		}
		return true
	})
}

func (s shell) redirect(op syntax.RedirOperator, name string) {
	switch op {
	case syntax.RdrIn:
		s.Reads(name)
	case syntax.AppOut, syntax.AppAll:
		s.Edits(name)
	case syntax.RdrOut, syntax.RdrClob, syntax.RdrAll:
		s.Writes(name)
	}
}

func (s shell) call(argv []string) {
	if len(argv) == 0 {
		return
	}
	args := argv[1:]
	operands := withoutOptions(args)
	program := filepath.Base(argv[0])
	if s.isInProject(argv[0]) {
		s.follow(argv[0])
		s.Builds()
		s.arguments(args)
		return
	}
	if s.ignoresContent(program, args) {
		return
	}
	switch program {
	case "cd":
		s.Chdir(strings.Join(operands, effect.Wildcard))
	case "tee":
		if len(operands) < len(args) { // it appends
			s.Edits(operands...)
		} else {
			s.Writes(operands...)
		}
	case "rm", "rmdir":
		s.Writes(operands...)
	case "touch":
		s.Edits(operands...)
	case "base64", "bzip2", "cat", "envsubst", "gzip", "head", "md5sum", "sha1sum", "sha256sum", "sha512sum", "sort", "tail", "wc", "xz":
		s.Reads(operands...)
	case "awk", "cut", "grep", "jq", "sed", "yq":
		if len(operands) > 0 && operands[0] == "." { // a filter, a pattern or a delimiter
			operands = operands[1:]
		}
		if len(operands) > 0 && strings.HasPrefix(operands[0], effect.Wildcard) { // likewise
			operands = operands[1:]
		}
		s.readsExcept(exclusion{hasOtherRules: hasOption(args, "--exclude", "--include")}, operands...)
	case "cp", "install", "mv", "scp":
		s.copy(exclusion{}, args)
	case "rsync":
		s.copy(s.rsyncExclusion(args))
	case "zip":
		s.zip(args)
	case "tar":
		s.tar(args)
	case "curl", "wget":
		s.arguments(args)
	case ".", "bash", "dash", "python", "python3", "sh", "source":
		s.interpret(program, args)
	case "find", "ln", "service", "systemctl", "tree": // they read no more of the project than they name
		s.Builds()
		s.arguments(args)
	case "env", "exec", "nice", "nohup", "sudo":
		s.wrapped(program, args)
	default:
		s.unknown(program, args)
	}
}

// wrapped takes the arguments of a program that starts another.
func (s shell) wrapped(program string, args []string) {
	i := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "-") || !strings.Contains(arg, "=") })
	switch {
	case i < 0:
	case strings.HasPrefix(args[i], "-"):
		s.unknown(program, args)
	default:
		s.Builds()
		s.arguments(args[:i])
		s.call(args[i:])
	}
}

// unknown takes a program that may read any file.
func (s shell) unknown(program string, args []string) {
	s.Builds()
	s.arguments(args)
	defer func(dir string) { s.dir = dir }(s.dir)
	if i := slices.Index(args, "-C"); i >= 0 && i+1 < len(args) && (program == "make" || program == "git") {
		s.Chdir(args[i+1])
	}
	s.Runs(program)
}

func withoutOptions(args []string) []string {
	return slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "-") })
}

// copy takes the arguments of a program such as cp.
func (s shell) copy(excluded exclusion, args []string) {
	operands := withoutOptions(args)
	dest := operands[max(len(operands)-1, 0):]
	var sources []string
	for i, arg := range args {
		switch option := args[max(i-1, 0)]; {
		case strings.HasPrefix(arg, "-"), option == "-i" && !excluded.isRsync:
		case !slices.Contains(dest, arg):
			sources = append(sources, arg)
		}
	}
	s.readsExcept(excluded, sources...)
	if slices.Contains(args, "-t") { // to cp, the last operand is then a source
		s.Mentions(dest...)
	}
	s.Writes(dest...)
}

func (s shell) zip(args []string) {
	excluded, operands := zipExclusion(args)
	excluded.patterns = s.expanded(excluded.patterns)
	first := min(1, len(operands))
	s.Writes(operands[:first]...)
	s.readsExcept(excluded, operands[first:]...)
	if slices.Contains(args, "-@") {
		s.Runs("zip")
	}
}

func (s shell) tar(args []string) {
	defer func(dir string) { s.dir = dir }(s.dir)
	start := s.dir
	creates := false
	var excluded exclusion // a pattern holds for the operands after it
	matchesAsUsual := !slices.Contains(args, "--anchored") && !slices.Contains(args, "--no-wildcards")
	excluded.hasOtherRules = !matchesAsUsual && hasOption(args, "--exclude", "-X") ||
		hasOption(args, "--exclude-vcs-ignores", "--exclude-ignore", "--exclude-tag", "--exclude-caches")
	pending := "" // the option whose value comes next
	for i, arg := range args {
		option := pending
		pending = ""
		if strings.HasPrefix(arg, "--") {
			option, arg, _ = strings.Cut(arg, "=")
		}
		switch {
		case option == "--create":
			creates = true
		case arg == "" && slices.Contains([]string{"--file", "--directory", "--exclude", "--exclude-from", "--files-from"}, option):
			pending = option
		case option == "--exclude" && matchesAsUsual:
			excluded.patterns = append(excluded.patterns, arg)
		case option == "--exclude-from" && matchesAsUsual:
			dir := s.dir
			s.dir = start
			excluded.patterns = append(excluded.patterns, s.patternsIn(arg)...)
			s.dir = dir
		case option == "--files-from":
			s.Reads(arg)
			s.Runs("tar")
		case option == "--directory":
			s.Chdir(arg)
		case option == "--file":
			dir := s.dir
			s.dir = start
			if creates {
				s.Writes(arg)
			} else {
				s.Reads(arg)
			}
			s.dir = dir
		case option != "":
		case arg == "-X":
			pending = "--exclude-from"
		case arg == "-T":
			pending = "--files-from"
		case i == 0 || strings.HasPrefix(arg, "-"):
			creates = creates || strings.ContainsAny(arg, "cru")
			if strings.Contains(arg, "f") {
				pending = "--file"
			} else if strings.Contains(arg, "C") {
				pending = "--directory"
			}
		case creates:
			s.readsExcept(excluded, arg)
		}
	}
}

// interpret takes the arguments of a shell or of Python.
func (s shell) interpret(program string, args []string) {
	isShell := !strings.HasPrefix(program, "python")
	i := slices.IndexFunc(args, func(arg string) bool { return !strings.HasPrefix(arg, "-") })
	if isShell && i > 0 && strings.HasSuffix(args[i-1], "c") {
		s.run(args[i])
		s.Mentions(args[i+1:]...)
		return
	}
	s.Builds()
	isFile := i == 0 || i > 0 && args[i-1] != "-c" && args[i-1] != "-m"
	if isFile && s.isInProject(s.join(args[i])) {
		s.follow(args[i])
	} else {
		s.Runs(program)
	}
	s.arguments(args)
}

// arguments takes those of a program that may read any file among them.
func (s shell) arguments(args []string) {
	previous := ""
	for _, arg := range args {
		for word := range strings.FieldsFuncSeq(arg, func(r rune) bool { return strings.ContainsRune("=@,:'\"", r) }) {
			if previous == "-o" || strings.HasPrefix(previous, "--out") || previous == "-out" {
				s.Writes(word)
			} else if !strings.HasPrefix(word, "-") {
				s.Mentions(word)
			}
			previous = word
		}
	}
}

func (s shell) isInProject(program string) bool {
	return strings.Contains(program, "/") && strings.HasPrefix(s.join(program), s.home+"/")
}

// follow takes a program of the project. If that is not a shell script, its strings may name files.
func (s shell) follow(program string) {
	s.Reads(program)
	unread := planinput.Program{Name: strings.ReplaceAll(filepath.Base(program), effect.Wildcard, "*"), Dir: s.home} // it can find the project from anywhere
	runs := func() { s.found.Programs = append(s.found.Programs, unread) }
	info, err := os.Stat(s.join(program))
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxScriptSize {
		runs()
		return
	}
	content, _ := os.ReadFile(s.join(program)) // the command reports that
	text := string(content)
	heading, _, _ := strings.Cut(text, "\n")
	switch {
	case strings.Contains(text, "\x00"):
		runs()
	case filepath.Ext(program) != ".py" && (!strings.HasPrefix(heading, "#!") || strings.Contains(heading, "sh")):
		s.run(text)
	default:
		runs()
		for _, quoted := range fileName().FindAllStringSubmatch(text, -1) {
			s.Mentions(quoted[1])
		}
	}
}

var fileName = lazyregexp.New(`['"]([./]*\w[\w./*-]*)['"]`)

func (s shell) words(all []*syntax.Word) (texts []string) {
	for _, w := range all {
		texts = append(texts, s.text(w.Parts))
	}
	return texts
}

// text returns a word with a wildcard for each part that is not known.
func (s shell) text(parts []syntax.WordPart) string {
	var b strings.Builder
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.Lit:
			b.WriteString(strings.ReplaceAll(part.Value, `\`, ""))
		case *syntax.SglQuoted:
			b.WriteString(part.Value)
		case *syntax.DblQuoted:
			b.WriteString(s.text(part.Parts))
		case *syntax.ParamExp:
			b.WriteString(s.variable(part))
		default:
			b.WriteString(effect.Wildcard)
		}
	}
	return b.String()
}

func (s shell) variable(p *syntax.ParamExp) string {
	switch {
	case p.Param == nil:
		return effect.Wildcard
	case p.Param.Value == "PWD":
		return s.dir
	}
	return cmp.Or(s.variables[p.Param.Value], os.Getenv(p.Param.Value), effect.Wildcard)
}

func isQuoted(w *syntax.Word) bool { return w.Lit() == "" || strings.Contains(w.Lit(), `\`) }

// expanded returns patterns as their program gets them.
func (s shell) expanded(patterns []string) (all []string) {
	for _, pattern := range patterns {
		names, _ := fs.Glob(os.DirFS(s.dir), filepath.Clean(pattern)) // a bad pattern stays as it is
		if names == nil || !slices.Contains(s.globs, pattern) {
			names = []string{pattern}
		}
		all = append(all, names...)
	}
	return all
}
