// Package footprint finds the paths that a shell script names. Nothing can tell all that a script
// does, but check mode should at least not trust a file that a planned command spells out.
package footprint

import (
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/subpath"
)

// In returns the effects of a script that starts in dir, which is empty if it is not known.
//
// It always alters [effect.Anything]. It also alters the files that it redirects output to or passes
// to a program such as rm, and as [effect.Mentioned] those that it passes to unknown programs.
// It reads all that it names, and [effect.Anything] unless it runs only well-known tools.
func In(dir, script string) effect.Effects {
	f := finder{dir: dir}
	f.script(script, maxNesting)
	e := effect.With(effect.Effects{Reads: f.reads, Alters: append(f.alters, effect.Anything.All()...)}, effect.Value)
	if f.opaque {
		e.Reads = append(e.Reads, effect.Anything.All()...)
	}
	if f.lists {
		e = effect.With(e, effect.Preempted)
	}
	return e
}

// MayWrite reports false if a script only reads, prints, removes files and makes directories.
func MayWrite(script string) bool {
	f := finder{onlyContent: true}
	f.script(script, maxNesting)
	return f.opaque || slices.ContainsFunc(f.alters, func(r effect.Resource) bool { return r.Kind != effect.Mentioned })
}

// maxNesting is how deep the scripts of sh -c are followed.
const maxNesting = 3

type finder struct {
	dir           string
	reads, alters []effect.Resource
	added         []string // the files that it creates or appends to
	claiming      bool     // see [finder.claim]
	onlyContent   bool     // see [MayWrite]
	overwriting   bool     // see [Overwrites]
	opaque        bool
	lists         bool // it looks at things that a new package adds to, such as a directory or the accounts
}

func (f *finder) script(text string, depth int) {
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil || depth == 0 {
		f.unknown(strings.Fields(text))
		return
	}
	f.walk(file, depth)
}

func (f *finder) walk(root syntax.Node, depth int) {
	defer func(dir string) { f.dir = dir }(f.dir) // a cd ends with its shell
	syntax.Walk(root, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.Subshell, *syntax.CmdSubst:
			if n != root {
				f.walk(n, depth)
				return false
			}
		case *syntax.CallExpr:
			f.call(words(n.Args), depth)
		case *syntax.Assign:
			f.unknownIfPaths(words([]*syntax.Word{n.Value}))
		case *syntax.WordIter:
			f.unknownIfPaths(words(n.Items))
			f.globs(words(n.Items))
		case *syntax.TestClause:
			f.opaque = true
		case *syntax.Redirect:
			f.redirect(n)
		}
		return true
	})
}

func (f *finder) redirect(r *syntax.Redirect) {
	switch r.Op {
	case syntax.AppOut, syntax.AppAll:
		f.add(words([]*syntax.Word{r.Word}))
	case syntax.RdrOut, syntax.RdrClob, syntax.RdrAll, syntax.RdrInOut:
		f.write(effect.Path, words([]*syntax.Word{r.Word}))
	case syntax.RdrIn:
		f.read(words([]*syntax.Word{r.Word}))
	}
}

func (f *finder) call(argv []string, depth int) {
	if len(argv) == 0 {
		return
	}
	program, args := path.Base(argv[0]), argv[1:]
	operands := slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "-") })
	if f.overwriting && f.overwrite(program, args, operands) {
		return
	}
	if f.claiming && f.claim(program, args, operands, depth) {
		return
	}
	if f.onlyContent && (program == "mkdir" || onlyRemoves(program, args)) {
		return
	}
	if f.onlyContent && slices.Contains([]string{"awk", "sed", "uniq"}, program) { // an argument may name their output
		f.opaque = true
	}
	has := func(prefixes ...string) bool {
		return slices.ContainsFunc(args, func(arg string) bool {
			return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(arg, prefix) })
		})
	}
	walks := program == "ls" || program == "find" || strings.HasSuffix(program, "grep") && (hasOption(args, "rR") || has("--recursive"))
	f.lists = f.lists || walks || slices.Contains([]string{"test", "[", "id", "groups"}, program)
	switch program {
	case "true", "false", ":", "exit", "sleep", "tr", "read", "break", "continue", "return", "shift", "expr", "seq":
	case "echo", "printf", "set", "basename", "dirname":
		f.globs(operands)
	case "date":
		f.read(filesOfDate(args))
	case "uname":
		f.opaque = f.opaque || hasOption(args, "an") || has("--all", "--nodename")
	case "cd":
		f.dir = strings.Join(f.resolve(operands), effect.Wildcard)
	case "getent":
		f.reads, f.lists = slices.Concat(f.reads, effect.User.All(), effect.Group.All()), true
		f.opaque = f.opaque || len(operands) == 0 || !slices.Contains([]string{"passwd", "group"}, operands[0])
	case "id", "groups":
		f.reads = slices.Concat(f.reads, effect.User.All(), effect.Group.All())
	case "cat", "grep", "egrep", "fgrep", "head", "tail", "wc", "cut", "uniq", "test", "[", "ls", "stat", "readlink", "cmp", "diff",
		"md5sum", "sha1sum", "sha256sum", "sha512sum", "awk":
		takesPattern := strings.HasSuffix(program, "grep") || program == "awk"
		if takesPattern && len(operands) > 0 && !hasOption(args, "ef") && !has("--regexp", "--file=") {
			operands = operands[1:]
		}
		if walks && len(operands) == 0 {
			operands = []string{"."}
		}
		f.read(operands)
		f.opaque = f.opaque || program == "awk" && slices.ContainsFunc(args, awkReadsMore().MatchString)
	case "sort":
		if hasOption(args, "o") {
			f.write(effect.Path, operands)
		}
		f.read(operands)
	case "find":
		if has("-exec", "-delete", "-ok", "-fprint") {
			f.unknown(args)
		}
		if len(args) == 0 || strings.HasPrefix(args[0], "-") {
			operands = append(operands, ".")
		}
		f.read(operands)
	case "sed":
		if hasOption(args, "i") || has("--in-place") {
			f.write(effect.Path, operands[min(1, len(operands)):])
		}
		f.read(operands)
	case "cp", "install", "ln":
		f.read(operands)
		if has("-t", "--target", "-d") || program == "ln" {
			f.write(effect.Tree, operands)
		} else {
			f.write(effect.Tree, operands[max(len(operands)-1, 0):])
		}
	case "chmod", "chown", "chgrp":
		kind := effect.Path
		if hasOption(args, "R") || has("--recursive") {
			kind = effect.Tree
		}
		if len(operands) > 1 && !strings.Contains(operands[0], "/") { // the mode or the owner
			operands = operands[1:]
		}
		f.write(kind, operands)
	case "mkdir", "touch":
		f.add(operands)
	case "tee", "truncate", "shred":
		if program == "tee" && (hasOption(args, "a") || has("--append")) {
			f.add(operands)
		} else {
			f.write(effect.Path, operands)
		}
	case "rm", "rmdir", "mv", "unlink":
		f.write(effect.Tree, operands)
	case "sh", "bash", "dash":
		if i := slices.Index(args, "-c"); i >= 0 && i+1 < len(args) {
			f.script(args[i+1], depth-1)
			f.unknownIfPaths(args[i+2:])
			return
		}
		fallthrough
	default:
		if asksVersion(program, args) {
			f.version(argv[0])
			return
		}
		f.read(argv[:1])
		f.unknown(args)
		if path.IsAbs(f.dir) { // as make and tar do
			f.alters = append(f.alters, effect.Mentioned.Of(f.dir)...)
		}
	}
}

var (
	findActs     = lazyregexp.New(`^-(exec|ok|fprint|fls)`)
	awkReadsMore = lazyregexp.New(`\b(getline|system)\b`)
	variable     = lazyregexp.New(`\$([A-Z_][A-Z0-9_]*|\{\w+\})`)
)

func onlyRemoves(program string, args []string) bool {
	switch program {
	case "shred":
		return hasOption(args, "u")
	case "find":
		return !slices.ContainsFunc(args, findActs().MatchString)
	}
	return program == "rm" || program == "rmdir" || program == "unlink"
}

// asksVersion reports whether a program is only asked for its version. To most, -v means verbose.
func asksVersion(program string, args []string) bool {
	return len(args) == 1 && (slices.Contains([]string{"--version", "-version", "-V"}, args[0]) ||
		args[0] == "-v" && slices.Contains([]string{"apache2", "haproxy", "httpd", "nginx", "node", "php", "ruby"}, program))
}

// version takes a program that prints its version, which only a new file or package changes.
func (f *finder) version(program string) {
	f.read([]string{program})
	if !strings.Contains(program, "/") {
		for _, dir := range []string{"/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", effect.Wildcard} {
			f.reads = append(f.reads, effect.Path.Of(dir+"/"+program)...)
		}
	}
	f.reads, f.lists = append(f.reads, effect.Package.All()...), true
}

var dateReads = lazyregexp.New(`^(-[uR]*[rf]|--(re|f)\w*=?)`)

// filesOfDate returns the values of its options --reference and --file.
func filesOfDate(args []string) (names []string) {
	for i, arg := range args {
		switch option := dateReads().FindString(arg); {
		case option == "":
		case option != arg:
			names = append(names, arg[len(option):])
		case i+1 < len(args):
			names = append(names, args[i+1])
		}
	}
	return names
}

// hasOption reports whether one of the letters is among the short options.
func hasOption(args []string, letters string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		return strings.HasPrefix(arg, "-") && !strings.HasPrefix(arg, "--") && strings.ContainsAny(arg, letters)
	})
}

// globs takes words that are only text, unless the shell expands them to the files of a directory.
func (f *finder) globs(args []string) {
	for _, arg := range args {
		if known, _, cut := strings.Cut(arg, effect.Wildcard); cut && strings.Contains(known, "/") && !strings.ContainsAny(known, " :=") {
			f.read([]string{arg})
		}
	}
}

// isLive reports whether a file shows the state of the running system, which tasks alter without naming it.
func isLive(name string) bool {
	return slices.ContainsFunc([]string{
		"/etc/mtab", "/proc/modules", "/proc/mounts", "/proc/net", "/proc/self", "/proc/swaps", "/proc/sys/kernel/hostname", "/sys/module",
	}, func(live string) bool { return subpath.Within(name, live) })
}

func (f *finder) read(names []string) {
	for _, name := range f.resolve(names) {
		f.opaque = f.opaque || isLive(name) || strings.HasPrefix(name, effect.Wildcard)
		if known, _, cut := strings.Cut(name, effect.Wildcard); cut && path.IsAbs(name) {
			name, f.lists = path.Dir(known), true
		}
		f.lists = f.lists || slices.Contains([]string{"/etc/passwd", "/etc/shadow", "/etc/group", "/etc/gshadow"}, name) ||
			strings.HasPrefix(name, "/var/lib/")
		f.reads = append(f.reads, effect.Resource{Kind: effect.Tree, Name: name})
	}
}

func (f *finder) write(kind effect.Kind, names []string) {
	f.read(names)
	f.alters = append(f.alters, kind.Of(f.resolve(names)...)...)
}

func (f *finder) add(names []string) {
	if f.overwriting {
		return
	}
	f.write(effect.Path, names)
	f.added = append(f.added, f.resolve(names)...)
}

// unknown takes the arguments of a program that may do anything with the paths among them.
func (f *finder) unknown(args []string) {
	f.unknownIfPaths(args)
	f.opaque = true
}

func (f *finder) unknownIfPaths(args []string) {
	for _, arg := range args {
		parts := strings.FieldsFunc(arg, func(r rune) bool { return strings.ContainsRune("=,;'\" \t\n", r) })
		if len(parts) > 1 && path.IsAbs(arg) && !strings.Contains(arg, "\n") { // a path may have those characters too
			parts = append(parts, arg)
		}
		for _, word := range parts {
			if path.IsAbs(word) && !strings.HasPrefix(word, "//") || strings.HasPrefix(word, "./") || strings.HasPrefix(word, "~/") {
				f.read([]string{word})
				f.alters = append(f.alters, effect.Mentioned.Of(f.resolve([]string{word})...)...)
			}
		}
	}
}

// resolve returns the names that lead to files. They are absolute if the directory is known.
func (f *finder) resolve(names []string) (paths []string) {
	for _, name := range names {
		name = variable().ReplaceAllLiteralString(name, effect.Wildcard) // the module command expands these even in quotes
		if name != "" && f.dir != "" && !path.IsAbs(name) && !strings.HasPrefix(name, effect.Wildcard) && name[0] != '~' {
			name = f.dir + "/" + name
		}
		if name != "" && !strings.HasPrefix(name, "/dev/") {
			paths = append(paths, name)
		}
	}
	return paths
}

// words returns the texts of words, with a wildcard for each part that the shell expands.
func words(all []*syntax.Word) (texts []string) {
	for _, w := range all {
		if w != nil {
			texts = append(texts, text(w.Parts, false))
		}
	}
	return texts
}

func text(parts []syntax.WordPart, quoted bool) string {
	var b strings.Builder
	for _, part := range parts {
		switch part := part.(type) {
		case *syntax.SglQuoted:
			b.WriteString(part.Value)
		case *syntax.DblQuoted:
			b.WriteString(text(part.Parts, true))
		case *syntax.Lit:
			if at := strings.IndexAny(part.Value, "*?[{"); at >= 0 && !quoted && part.Value != "[" {
				b.WriteString(part.Value[:at] + effect.Wildcard)
			} else {
				b.WriteString(strings.ReplaceAll(part.Value, `\`, ""))
			}
		default:
			b.WriteString(effect.Wildcard)
		}
	}
	return b.String()
}
