package interp_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/hrun-dev/hrun/internal/text/shellwords"
)

// disk is the files of the fake hosts: those of the lab's directory, and no others.
type disk struct{ root string }

func (d disk) has(path string) bool { return strings.HasPrefix(filepath.Clean(path)+"/", d.root+"/") }

func (d disk) state(path string) string {
	if !d.has(path) {
		return isAbsent
	}
	content, err := os.ReadFile(path)
	switch {
	case errors.Is(err, syscall.EISDIR):
		return isDirectory
	case err != nil:
		return isAbsent
	}
	return isFile + string(content)
}

func (d disk) content(path string) string {
	_, content, _ := strings.Cut(d.state(path), isFile)
	return content
}

func (d disk) set(path, state string) error {
	switch {
	case !d.has(path):
		return errors.New(path + " is outside the lab")
	case state == isAbsent:
		return os.RemoveAll(path)
	case state == isDirectory:
		return os.MkdirAll(path, 0o755)
	}
	return os.WriteFile(path, []byte(strings.TrimPrefix(state, isFile)), 0o644)
}

// process is how a command line has ended.
type process struct {
	status         int
	stdout, stderr string
	took           time.Duration
}

// run imitates a shell for simple commands, which may be joined by ";", "&&" and "||", and may end in
// ">FILE", ">>FILE" or ">&2".
func (d disk) run(line string) (all process) {
	if words, _ := shellwords.Split(line, false); len(words) == 3 && words[0] == "sh" {
		line = words[2]
	}
	for command := range strings.SplitSeq(strings.NewReplacer(" && ", ";&", " || ", ";|").Replace(line), ";") {
		if strings.HasPrefix(command, "&") && all.status != 0 || strings.HasPrefix(command, "|") && all.status == 0 {
			continue
		}
		command, target, _ := strings.Cut(strings.TrimLeft(command, "&|"), " >")
		words, _ := shellwords.Split(command, false)
		if len(words) == 0 {
			return process{status: 2}
		}
		p := d.program(words[0], words[1:])
		all.status = p.status
		all.took += p.took
		path, appends := strings.CutPrefix(strings.TrimSpace(target), ">")
		if appends {
			p.stdout = d.content(path) + p.stdout
		}
		switch path {
		case "":
			all.stdout += p.stdout
		case "&2":
			all.stderr += p.stdout
		default:
			all.status = statusOf(d.set(path, isFile+p.stdout) == nil)
		}
		if words[0] == "exit" {
			break
		}
	}
	return all
}

func (d disk) program(name string, args []string) (p process) {
	switch name {
	case "true", ":":
	case "false":
		p.status = 1
	case "exit":
		p.status, _ = strconv.Atoi(args[0])
	case "echo":
		p.stdout = strings.Join(args, " ") + "\n"
	case "printf":
		p.stdout = strings.Join(args, "")
	case "cat":
		p.stdout = d.content(args[0])
	case "touch":
		p.status = statusOf(d.set(args[0], isFile+d.content(args[0])) == nil)
	case "test":
		p.status = statusOf(d.test(args))
	case "sleep":
		p.took, _ = time.ParseDuration(args[0] + "s")
	default:
		p.status = 127
	}
	return p
}

// test knows "-e PATH", "A = B", "!" and "-o".
func (d disk) test(args []string) bool {
	switch or := slices.Index(args, "-o"); {
	case or > 0:
		return d.test(args[:or]) || d.test(args[or+1:])
	case args[0] == "!":
		return !d.test(args[1:])
	case args[0] == "-e":
		return d.state(args[1]) != isAbsent
	}
	return len(args) == 3 && args[0] == args[2]
}

func statusOf(succeeded bool) int {
	if succeeded {
		return 0
	}
	return 1
}
