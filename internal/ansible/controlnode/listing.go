package controlnode

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// ignoresContent reports whether a command does not depend on what is in the files that it names.
func (s shell) ignoresContent(program string, args []string) bool {
	switch program {
	case ":", "[", "basename", "chgrp", "chmod", "chown", "date", "df", "dirname", "du", "echo", "exit", "false", "findmnt", "getfacl",
		"hostname", "id", "logger", "ls", "lsattr", "mkdir", "mktemp", "mountpoint", "namei", "ping", "printf", "pwd", "read", "readlink",
		"realpath", "seq", "set", "setfacl", "sleep", "ssh", "ssh-keygen", "ssh-keyscan", "stat", "sync", "test", "tr", "true", "uname",
		"which", "whoami":
		return true
	case "break", "continue", "dig", "getent", "host", "journalctl", "kill", "nc", "nslookup", "pgrep", "ps", "return", "shift", "ss",
		"type", "umask", "unset", "uptime", "wait":
		return true
	case "command":
		return len(args) > 0 && args[0] == "-v"
	case "find", "tree":
		return !s.passesOutput && s.actsOnNamesOnly(args)
	case "git":
		if len(args) > 2 && args[0] == "-C" {
			args = args[2:]
		}
		return len(args) > 0 && slices.Contains([]string{"branch", "describe", "rev-list", "rev-parse"}, args[0])
	}
	return false
}

// actsOnNamesOnly takes the arguments of find.
func (s shell) actsOnNamesOnly(args []string) bool {
	for i := 1; i < len(args); i++ {
		action, program := args[i-1], filepath.Base(args[i])
		runs := slices.Contains([]string{"-exec", "-execdir", "-ok", "-okdir"}, action)
		isHarmless := !s.isInProject(args[i]) && (program == "rm" || program == "rmdir" || s.ignoresContent(program, nil))
		if runs && !isHarmless || strings.HasPrefix(action, "-fprint") {
			return false
		}
	}
	return true
}

// takesOutput reports whether what the commands in a node print may become the names of files to read.
func (s shell) takesOutput(n syntax.Node) bool {
	switch n := n.(type) {
	case *syntax.CmdSubst, *syntax.ProcSubst, *syntax.FuncDecl:
		return true
	case *syntax.Stmt:
		return slices.ContainsFunc(n.Redirs, func(r *syntax.Redirect) bool {
			return r.Op != syntax.DplOut && s.text(r.Word.Parts) != os.DevNull
		})
	case *syntax.BinaryCmd:
		next, isCall := n.Y.Cmd.(*syntax.CallExpr)
		filters := isCall && len(next.Args) > 0 &&
			slices.Contains([]string{"cut", "grep", "head", "sed", "sort", "tail", "tr", "uniq", "wc"}, next.Args[0].Lit())
		return (n.Op == syntax.Pipe || n.Op == syntax.PipeAll) && (!filters || s.takesOutput(n.Y))
	}
	return false
}
