// Package openssl creates private keys and TLS certificates on the host, with OpenSSL 1.1.1 or
// later. A key never leaves the host: probes print only public keys.
//
// Services read these files when they start, so let the tasks notify a handler.
package openssl

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/internal/ask"
	"github.com/hrun-dev/hrun/tasks/internal/mode"
	"github.com/hrun-dev/hrun/tasks/internal/owner"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// output is the file that a task writes.
type output struct {
	attributes  file.Attributes
	defaultMode bool // the task has no Mode
}

func newOutput(path string, m, fallback fs.FileMode, who string) output {
	return output{file.Attributes{Path: path, Mode: cmp.Or(m, fallback), Owner: who}, m == 0}
}

// check refuses what [output.write] cannot do: it makes a new file, and knows nothing of the old one.
func (o output) check() error {
	if a := o.attributes; a.Mode == file.KeepMode || slices.Contains(strings.Split(a.Owner, ":"), "-") {
		return errors.New("a key or a certificate cannot keep its mode, or a part of its owner")
	}
	return o.attributes.Validate()
}

// probe prints the file's attributes, followed by sections.
func (o output) probe(sections ...sh.Script) sh.Script {
	return "command -v openssl >/dev/null || { " + ask.Missing + "; }\n" + sh.Lines(append([]sh.Script{sh.Subshell(o.attributes.Probe())}, sections...)...)
}

// The sections of a file that is missing or empty, and of one that may be anything.
const (
	absent     = "absent\n"
	unreadable = "unreadable\n"
)

// section prints a heading, and what a command makes of a file that is not empty. Only the
// error of stat(1) tells a missing file from one that is out of sight.
func section(name, path string, command sh.Script) sh.Script {
	p := sh.Word(path)
	return sh.Cmd("echo", "== "+name) + " && if [ -s " + p + " ]; then " + sh.Group(command) + " 2>/dev/null || if cat " + p + ` >/dev/null 2>&1; then echo invalid; else echo unreadable; fi
else case $(LC_ALL=C stat -L -c '' ` + p + ` 2>&1) in ''|*': No such file or directory'*|*': Not a directory'*) echo absent ;; *) echo unreadable ;; esac; fi`
}

// checkReadable returns an error if the section of a file says that it could not be read.
func checkReadable(path, section string) error {
	if section == unreadable {
		return fmt.Errorf("cannot read %s; check its permissions and those of its directories, or run as root", path)
	}
	return nil
}

// publicKey passes an empty passphrase, so that openssl does not ask for one.
func publicKey(path string) sh.Script {
	return sh.Cmd("openssl", "pkey", "-passin", "pass:", "-pubout", "-in", path)
}

// read returns the sections of a probe, and the change to the attributes of an existing file.
func (o output) read(got string) (sections map[string]string, c tasks.Change, err error) {
	parts := strings.Split(got, "\n== ")
	if len(parts) == 1 {
		_, err = ask.Answer(got, "openssl")
		return nil, c, cmp.Or(err, errors.New("openssl gave no answer"))
	}
	sections = map[string]string{}
	for _, part := range parts[1:] {
		name, text, _ := strings.Cut(part, "\n")
		sections[name] = strings.TrimSpace(text) + "\n"
	}
	c, err = o.attributes.Plan(parts[0] + "\n")
	if kind, ok := errors.AsType[*file.KindError](err); ok && strings.HasPrefix(kind.Is, "absent") {
		err = nil
		_, rest, _ := strings.Cut(parts[0]+"\n", absent)
		if user, group, _ := owner.Unknown(rest); user+group != "" {
			err = &file.UnknownOwnerError{Path: o.attributes.Path, User: user, Group: group}
		}
	}
	for _, s := range c.Steps {
		if s.Field == "mode" && o.defaultMode {
			c.Warning = mode.Opens(o.attributes.Path, s.Was, s.Want)
		}
	}
	return sections, c, err
}

// write returns the script that replaces the file atomically. The steps create "./$n".
func (o output) write(steps ...sh.Script) sh.Script {
	a := o.attributes
	return atomicwrite.File{Path: a.Path, Fill: sh.Lines(steps...), Mode: mode.Octal(a.Mode), Owner: a.Owner}.Script()
}

// sample returns the attributes of the file, before and after it is written.
func (o output) sample() (before, after string) {
	_, after = o.attributes.Sample()
	return absent, after
}
