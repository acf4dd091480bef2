package bridge

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/controlnode"
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// relayed is the task that runs one script for a plugin. Whatever the script's status, the
// task succeeds, since the plugin decides what that means.
type relayed struct {
	Script sh.Script
	Upload *tasks.Upload

	// Nonce, if not empty, makes the script a probe that no earlier one can stand for. That is
	// how it runs in check mode, on the plugin's word that it changes nothing.
	Nonce string

	claims []effect.Claim `definition:"-"` // see [relay.claims]
}

// Overlaps implements [module.Overlapping].
func (r relayed) Overlaps() ([]effect.Claim, bool) { return r.claims, len(r.claims) == 0 }

func (relayed) String() string { return "bridged module" }

// framed prints the script's output, a NUL byte, its errors, and a line with its status.
func (r relayed) framed() sh.Script {
	return `{ hrun_errors=$( ` + sh.Subshell(r.Script) + ` 2>&1 >&6 6>&-; printf '\n%s' $?); } 6>&1
printf '\0%s' "$hrun_errors"`
}

func (r relayed) Probe() sh.Script {
	if r.Nonce == "" {
		return ""
	}
	return ": " + sh.Word(r.Nonce) + "\n" + r.framed()
}

func (r relayed) Plan(got string) (tasks.Change, error) {
	if r.Nonce != "" {
		return tasks.Change{Output: got}, nil
	}
	return tasks.Change{Always: true, Steps: []tasks.Step{{Op: tasks.Run, Field: "module", Was: "due", Want: "done", Do: r.framed(), Upload: r.Upload}}}, nil
}

func (r relayed) Sample() (before, after string) {
	if r.Nonce != "" {
		return "\x00\n0", "\x00\n0"
	}
	return "", ""
}

// relay does a plugin's work on the host of a call.
type relay struct {
	host      module.Host
	probes    bool       // nothing may be changed
	residents *residents // may be nil

	claims    []effect.Claim // the files that the task may edit
	delegated bool

	controlNode controlnode.Reader
}

// output is what a script has printed, and its exit status.
type output struct {
	status         int
	stdout, stderr string
}

func (o output) fields() fields {
	return fields{"status": o.status, "data": []byte(o.stdout), "stderr": []byte(o.stderr)}
}

func (r relay) run(task relayed) (output, error) {
	if strings.ContainsRune(string(task.Script), 0) {
		return output{}, refusal{errors.New("the command contains a NUL byte")}
	}
	if r.probes {
		task.Nonce = rand.Text()
	}
	task.claims = r.claims
	o, err := r.host.Do(task)
	if err != nil {
		return output{}, err
	}
	got, complete := unframe(o.Stdout)
	if !complete {
		return output{}, errors.New("the output of the module is incomplete")
	}
	return got, nil
}

// unframe reads what [relayed.framed] prints.
func unframe(text string) (o output, complete bool) {
	nul, last := strings.LastIndexByte(text, 0), strings.LastIndexByte(text, '\n')
	status, err := strconv.Atoi(text[last+1:])
	if err != nil || nul < 0 || last < nul {
		return output{}, false
	}
	return output{status, text[:nul], text[nul+1 : last]}, true
}

// command returns the script that runs a plugin's command. With eval and printf, which are
// builtins, no process list shows the command or its input.
func command(text string, input []byte) sh.Script {
	script := login.Directory + login.Environment + "eval " + sh.Word(text)
	if len(input) > 0 {
		script = sh.Feed(input, sh.Subshell(script))
	}
	return script
}

// must is like run for a script of our own, whose failure is the plugin's to handle.
func (r relay) must(task relayed) (string, error) {
	e, err := r.run(task)
	if err == nil && e.status != 0 {
		err = refusal{fmt.Errorf("cannot transfer a file: %s", strings.TrimSpace(e.stderr))}
	}
	return e.stdout, err
}

var tempLabel = lazyregexp.New(`ansible-tmp-[\d.-]+=`)

// answer answers a worker's question about the host.
func (r relay) answer(m message) (fields, error) {
	switch m.Op {
	case "put":
		return fields{}, r.put(m.Local, m.Remote)
	case "fetch":
		return fields{}, r.fetch(m.Remote, m.Local)
	case "module":
		o, err := r.module(payload{command: m.Text, before: m.Data, library: m.Library, after: m.Rest})
		return o.fields(), err
	}
	e, err := r.run(relayed{Script: command(m.Text, m.Data)})
	// Ansible finds its temporary directory by a random label. A worker that takes over a run gets
	// the output of an earlier process, and has to go on in that one's directory.
	if label := tempLabel().FindString(m.Text); label != "" {
		e.stdout = tempLabel().ReplaceAllLiteralString(e.stdout, label)
	}
	return e.fields(), err
}

// chunk is how many bytes of a file one script carries.
const chunk = 4 << 20

// put copies a file to the host, where only its owner can read it at first.
func (r relay) put(local, remote string) error {
	f, err := r.controlNode.Open(local)
	if err != nil {
		return refusal{err}
	}
	defer f.Close()
	write := login.Directory + "umask 077; cat >"
	if info, err := f.Stat(); err == nil && info.Size() > chunk/16 && !r.probes {
		sum := sha256.New()
		size, err := io.Copy(sum, f)
		if err != nil {
			return refusal{err}
		}
		local, _ = filepath.Abs(local)
		upload := &tasks.Upload{Path: local, Size: size, SHA256: fmt.Sprintf("%x", sum.Sum(nil))}
		_, err = r.must(relayed{Script: write + sh.Word(remote) + ` <"$hrun_upload"`, Upload: upload})
		return err
	}
	for target := write + sh.Word(remote); ; target = write + ">" + sh.Word(remote) {
		data, err := io.ReadAll(io.LimitReader(f, chunk))
		if err != nil {
			return refusal{err}
		}
		if _, err := r.must(relayed{Script: sh.Feed(data, target)}); err != nil || len(data) < chunk {
			return err
		}
	}
}

// fetch copies a file from the host.
func (r relay) fetch(remote, local string) error {
	var f *os.File
	for i := 0; ; i++ {
		data, err := r.must(relayed{Script: login.Directory + sh.Cmd("dd", "if="+remote, "bs=65536", "count="+strconv.Itoa(chunk>>16), "skip="+strconv.Itoa(i*chunk>>16))})
		if err != nil {
			return err
		}
		if f == nil {
			if f, err = os.Create(local); err != nil {
				return refusal{err}
			}
			defer f.Close()
		}
		if _, err := f.WriteString(data); err != nil {
			return refusal{err}
		}
		if len(data) < chunk {
			return f.Close()
		}
	}
}
