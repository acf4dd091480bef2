package session

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/procgroup"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// fakeShell answers the programs of package wire, whose own tests run them in real shells. It acts on the
// few lines that lead to an answer, and ignores the others. Every guard of a chain holds.
// Shell N has the process group 100+N, and the process ID 200+N.
type fakeShell struct {
	host     *fakeHost
	number   int
	ctx      context.Context // ends when the shell does
	exit     context.CancelCauseFunc
	in       *bufio.Reader
	out, err io.Writer
	program  strings.Builder // all that it has read

	nonce    string
	probes   map[string]string
	login    int  // see [fakeHost.logins]; when it began to watch
	stale    int  // where its chain ends
	skipping bool // the rest of the chain
}

// command returns a script for a [fakeShell]. The text is a list of these, with "; " between them:
//
//	echo TEXT, warn TEXT  print a line on standard output, or on standard error
//	sleep DURATION
//	exit STATUS
//	usermod               change what a login gets
//	crash, garble         end the shell, or print a mark that is not due
//
// Any other word does nothing.
func command(text string) sh.Script { return sh.Script("@[" + text + "]") }

func startShell(c *fakeConn) *transport.Shell {
	in, stdin := io.Pipe()
	stdout, out := io.Pipe()
	stderr, errs := io.Pipe()
	h := c.host
	s := &fakeShell{host: h, out: out, err: errs, probes: map[string]string{}}
	s.in = bufio.NewReaderSize(io.TeeReader(in, &s.program), 64<<10)
	s.ctx, s.exit = context.WithCancelCause(c.ctx)
	h.update(func() {
		h.shells = append(h.shells, s)
		h.open++
		s.number = len(h.shells)
	})
	context.AfterFunc(s.ctx, func() { _ = errors.Join(in.Close(), out.Close(), errs.Close()) })
	go s.serve()
	return &transport.Shell{Stdin: stdin, Stdout: stdout, Stderr: stderr, Wait: s.wait, Close: sync.OnceValue(s.close)}
}

func (s *fakeShell) wait() error {
	<-s.ctx.Done()
	if err := context.Cause(s.ctx); err != context.Canceled {
		return err
	}
	return nil
}

// close logs it if the shell had not exited by itself.
func (s *fakeShell) close() error {
	if s.ctx.Err() == nil {
		s.host.note(s.number, "closed")
	}
	s.host.update(func() { s.host.open-- })
	s.exit(nil)
	return nil
}

func (s *fakeShell) serve() {
	defer s.exit(nil)
	for s.ctx.Err() == nil {
		line, err := s.in.ReadString('\n')
		switch h := s.host; {
		case err != nil:
			return
		case h.hangsAt != "" && strings.Contains(line, h.hangsAt):
			<-s.ctx.Done()
		case h.exitsAt != "" && strings.Contains(line, h.exitsAt):
			_, _ = fmt.Fprintln(s.err, "out of memory")
			return
		case s.skipping:
			s.skipping = line != "break; done\n"
		default:
			s.interpret(line)
		}
	}
}

func (s *fakeShell) interpret(line string) {
	h := s.host
	starts := func(prefix string) bool { return strings.HasPrefix(line, prefix) }
	switch {
	case starts("_N="):
		s.nonce = between(line, "=", "\n")
	case starts(`_self; _m "hello`):
		s.mark(fmt.Sprintf("hello %d/%d %s", 100+s.number, 200+s.number, h.boot))
	case starts(`_m "start lock"`):
		s.takeLock()
	case starts("_P"):
		s.probes[between(line, "_P", "=")] = s.complete(line)
	case starts("_r '"), starts("{ _r '"):
		s.runLine(s.complete(line))
	case strings.Contains(line, " -lt $_st ] || _r '"):
		if words := strings.Fields(between(line, "", " -lt $_st ]")); number(words[len(words)-1]) >= s.stale {
			s.runLine(line)
		}
	case starts("_st="):
		s.stale = number(between(line, "=", " "))
	case starts(`_m "stale`):
		s.mark(fmt.Sprint("stale ", s.stale))
	case starts("_m "):
		s.mark(strings.Trim(line[len("_m "):], "'\n"))
	case starts("_watched="):
		h.note(s.number, "watch")
		h.update(func() { s.login = h.logins })
	case starts("_fresh || "):
		s.testLogin(starts("_fresh || {"))
	case starts("echo; stop_script "):
		s.stopScript(strings.Fields(line)[2:])
	case starts("trap 'stop_script "):
		h.note(s.number, "on exit", between(line, "'", "'"))
	case line == "trap - 0; exit\n":
		h.note(s.number, "dismissed")
		s.exit(nil)
	case starts("hrun_upload=$hrun_state/"):
		s.receive("/state/" + between(line, "/", "\n"))
	case strings.Contains(line, " -c 'echo; echo "):
		s.serveRemote(line)
	}
}

// complete reads further lines until all quotes are closed.
func (s *fakeShell) complete(text string) string {
	for strings.Count(strings.ReplaceAll(text, `'\''`, ""), "'")%2 == 1 {
		more, err := s.in.ReadString('\n')
		if err != nil {
			break
		}
		text += more
	}
	return text
}

// runLine runs a script, and the probe after it if it is a change.
func (s *fakeShell) runLine(line string) {
	name := between(line, "_r '", "'")
	kind, id, _ := strings.Cut(name, " ")
	if kind == "probe" {
		line = s.probes[id]
	}
	status := s.run(name, line)
	switch {
	case kind != "apply":
	case status != 0:
		s.stale, s.skipping = number(between(line, "{ _st=", ";")), true
	case strings.Contains(line, "'probe "+id+"'"):
		s.run("probe "+id, s.probes[id])
	}
}

func (s *fakeShell) run(name, script string) (status int) {
	h := s.host
	s.mark("start " + name)
	if strings.Contains(script, program.Unrecorded) {
		h.note(s.number, "notify")
		if h.diskFull > 0 {
			h.diskFull--
			s.end(name, reply{status: 1, stderr: program.Unrecorded + "\n"})
			return 1
		}
	}
	if files := between(script, "'run 0' 'rm -f ", "'"); files != "" {
		h.note(s.number, "rm", strings.Split(files, "-")[0]) // without the random part
	}
	status = s.execute(between(script, "@[", "]"))
	s.end(name, reply{status: status})
	return status
}

// execute runs the text of a [command].
func (s *fakeShell) execute(text string) (status int) {
	if text == "" || s.ctx.Err() != nil {
		return 0
	}
	s.host.note(s.number, text)
	for step := range strings.SplitSeq(text, "; ") {
		switch verb, argument, _ := strings.Cut(step, " "); verb {
		case "echo":
			s.print(s.out, argument+"\n")
		case "warn":
			s.print(s.err, argument+"\n")
		case "sleep":
			d, _ := time.ParseDuration(argument)
			_ = Timing{}.Sleep(s.ctx, d)
		case "exit":
			return number(argument)
		case "usermod":
			s.host.update(func() { s.host.logins++ })
		case "crash":
			s.exit(nil)
		case "garble":
			s.mark("nonsense")
		}
	}
	return 0
}

// takeLock ignores all further input if it fails.
func (s *fakeShell) takeLock() {
	s.host.note(s.number, "lock")
	r := cmp.Or(next(s.host, &s.host.locks), reply{stdout: "8:1\n/state"})
	s.mark("start lock")
	s.end("lock", r)
	if r.status != 0 && r.status < lockSpare {
		_, _ = io.Copy(io.Discard, s.in)
	}
}

// The exit statuses of the lock.
const (
	lockHeld    = 1
	lockMissing = 2
	lockNoRoom  = 4
	lockSpare   = 5
	lockNowhere = 6
)

func (s *fakeShell) testLogin(stops bool) {
	var outdated bool
	s.host.update(func() { outdated = s.login != s.host.logins })
	if !outdated {
		s.host.note(s.number, "fresh")
		return
	}
	s.host.note(s.number, "outdated")
	s.mark("outdated")
	if stops {
		_, _ = io.Copy(io.Discard, s.in)
	}
}

// stopScript gets a process, its group, and perhaps the word "patiently".
func (s *fakeShell) stopScript(args []string) {
	h := s.host
	h.note(s.number, "stop", strings.Join(args, " "))
	var victim *fakeShell
	h.update(func() { victim = h.shells[number(args[1])-101] })
	if len(args) > 2 && h.installing > 0 {
		s.print(s.out, procgroup.Installing+"\n")
		_ = Timing{}.Sleep(victim.ctx, h.installing)
		s.print(s.out, procgroup.Installed+"\n")
	}
	if !h.unkillable && s.ctx.Err() == nil {
		victim.exit(nil)
	}
}

// receive acts as the rest of [receiver].
func (s *fakeShell) receive(path string) {
	rest, _ := s.in.ReadString('}')
	_, _ = s.in.ReadString('\n')
	if s.host.misnames {
		path = "/etc/passwd"
	}
	s.print(s.out, "message of the day\n"+between(rest, `\n' '`, "'")+path+"\n")
	content, _ := io.ReadAll(s.in)
	s.host.note(s.number, "receive")
	s.host.files = append(s.host.files, string(content))
	if s.host.diskFull > 0 {
		s.print(s.err, "No space left on device\n")
		s.exit(&transport.ExitError{Status: 1})
	}
}

// serveRemote prints the input of a [remoteShell], and then runs its command.
func (s *fakeShell) serveRemote(line string) {
	_, _ = s.in.ReadString('\n')
	s.print(s.out, between(line, "'echo; echo ", ";")+"\n")
	input, _ := io.ReadAll(s.in)
	s.print(s.out, string(input))
	status := s.execute(between(line, "@[", "]"))
	if status != 0 {
		s.exit(&transport.ExitError{Status: status})
	}
}

func (s *fakeShell) end(name string, r reply) {
	s.print(s.out, r.stdout)
	s.print(s.err, r.stderr)
	s.mark(fmt.Sprint("end ", name, " ", r.status))
}

func (s *fakeShell) mark(text string) {
	s.print(s.out, "\n"+s.nonce+" "+text+"\n")
	s.print(s.err, "\n"+s.nonce+" "+text+"\n")
}

func (s *fakeShell) print(to io.Writer, text string) {
	if text != "" && s.ctx.Err() == nil {
		_, _ = io.WriteString(to, text)
	}
}

// between returns the text after the first from, up to the next to.
func between(text, from, to string) string {
	_, text, _ = strings.Cut(text, from)
	text, _, _ = strings.Cut(text, to)
	return text
}

func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}
