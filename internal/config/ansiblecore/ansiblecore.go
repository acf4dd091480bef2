// Package ansiblecore finds the ansible-core that is installed on the control node.
package ansiblecore

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// ErrMissing says that there is no ansible-core, and how to get it. It completes a sentence
// whose subject needs one.
var ErrMissing = unmet.Errorf(`needs ansible-core 2.14 or later on the control node; install it, for example with "pipx install ansible-core", and put its programs on PATH`)

// Installation is an installed ansible-core.
type Installation struct {
	Bin     string   // the directory of its programs, as PATH has it
	Python  []string // its interpreter, with options
	Package string   // the directory of the Python package ansible; empty if only Python knows it
}

// Find returns the first installation in a search path such as $PATH, or [ErrMissing]. It
// starts no Python, unless the programs are wrappers, as those of pyenv and Nix are.
func Find(ctx context.Context, path string) (*Installation, error) {
	for _, dir := range filepath.SplitList(path) {
		if !filepath.IsAbs(dir) {
			continue
		}
		for _, name := range []string{"ansible-playbook", "ansible"} {
			program := filepath.Join(dir, name)
			switch words := interpreter(program); {
			case len(words) == 0: // such as a link to hrun
			case isPython(words) && importsAnsible(program):
				return &Installation{Bin: dir, Python: words, Package: packageOf(program)}, nil
			case name == "ansible": // a wrapper of the other name may run hrun
				if found := ask(ctx, program); found != nil {
					return found, nil
				}
			}
		}
	}
	return nil, ErrMissing
}

// interpreter returns the words after #! in an executable script, or nil.
func interpreter(program string) []string {
	if info, err := os.Stat(program); err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 {
		return nil
	}
	f, err := os.Open(program)
	if err != nil {
		return nil
	}
	defer f.Close()
	line, _, _ := bufio.NewReader(f).ReadLine()
	if rest, ok := strings.CutPrefix(string(line), "#!"); ok {
		return strings.Fields(rest)
	}
	return nil
}

func isPython(words []string) bool {
	if filepath.Base(words[0]) == "env" && len(words) > 1 {
		words = words[1:]
	}
	return strings.Contains(filepath.Base(words[0]), "python")
}

var ansibleImport = lazyregexp.New(`(?m)^\s*(from|import) ansible\b|entry_point\(.ansible`)

// importsAnsible tells Ansible's own programs from wrappers that are written in Python.
func importsAnsible(program string) bool {
	text, _ := os.ReadFile(program)
	return ansibleImport().Match(text)
}

// packageOf looks for the package where installers put it, relative to its program.
func packageOf(program string) string {
	program, _ = filepath.EvalSymlinks(program)
	found, _ := filepath.Glob(filepath.Join(filepath.Dir(filepath.Dir(program)), "lib", "python3*", "*-packages", "ansible", "release.py"))
	if len(found) == 0 {
		return ""
	}
	for _, other := range found[1:] { // a link such as python3.1 is not a second installation
		a, _ := filepath.EvalSymlinks(found[0])
		if b, _ := filepath.EvalSymlinks(other); a != b {
			return ""
		}
	}
	return filepath.Dir(found[0])
}

var (
	pythonLine  = lazyregexp.New(`(?m)^\s*python version = .*\((/[^()]+)\)\s*$`)
	packageLine = lazyregexp.New(`(?m)^\s*ansible python module location = (.+)$`)
)

// ask returns the installation that a wrapper runs, or nil.
func ask(ctx context.Context, program string) *Installation {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, program, "--version").Output()
	python, pkg := pythonLine().FindSubmatch(out), packageLine().FindSubmatch(out)
	if err != nil || python == nil || pkg == nil {
		return nil
	}
	return &Installation{Bin: filepath.Dir(program), Python: []string{string(python[1])}, Package: string(pkg[1])}
}
