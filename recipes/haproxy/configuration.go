package haproxy

import (
	"io/fs"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/proxyconf"
	"github.com/hrun-dev/hrun/recipes/internal/diffmask"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const configPath = "/etc/haproxy/haproxy.cfg"

// configuration wraps file.Content to keep passwords out of diffs, and to warn
// about files in conf.d.
type configuration struct {
	Path     string
	Owner    string
	Body     sh.Secret
	Password sh.Secret // zero if everyone knows it anyway
	Private  bool      // Body has free text, which may hold secrets
	Backup   bool
}

var (
	_ tasks.Task      = configuration{}
	_ tasks.Secretive = configuration{}
)

func (p Proxy) configuration(body string) configuration {
	c := configuration{Path: configPath, Owner: "root:root", Body: sh.NewSecret(body), Private: p.extended() || p.Config != "", Backup: p.Backup}
	if !p.Stats.WellKnown() && !p.NoStats {
		c.Password = p.Stats.Password
	}
	return c
}

func (c configuration) content() file.Content {
	mode := fs.FileMode(0o644)
	if c.Private || !c.Password.IsZero() {
		mode = 0o600 // the master process reads it as root
	}
	body := c.Body.Reveal()
	return file.Content{Path: c.Path, Body: body, Mode: mode, Owner: c.Owner, Verify: verifyConfiguration(listeners(proxyconf.Parse(body))), Backup: c.Backup}
}

func (c configuration) String() string { return c.content().String() }

// Validate delegates to the wrapped task.
func (c configuration) Validate() error { return c.content().Validate() }

// fragments is the directory that RHEL's unit reads in addition to the file.
func (c configuration) fragments() string { return path.Join(path.Dir(c.Path), "conf.d") }

func (c configuration) probeFragments() sh.Script {
	return `set +f; for fragment in ` + sh.Word(c.fragments()) + `/*.cfg; do [ ! -s "$fragment" ] || { echo fragments; break; }; done` + "\n"
}

// Probe prints "fragments" if there are any, and then the state of the file.
func (c configuration) Probe() sh.Script { return c.probeFragments() + c.content().Probe() }

// Question implements [tasks.Questioner].
func (c configuration) Question() tasks.Question {
	q := c.content().Question()
	q.Probe, q.Answer = c.Probe(), c.probeFragments()+"set -f\n"+q.Answer
	return q
}

// Effects implements [tasks.Declarer].
func (c configuration) Effects(got string) tasks.Effects {
	rest := strings.TrimPrefix(got, "fragments\n")
	return effect.Section(strings.TrimSuffix(got, rest), c.content().Effects(rest))
}

// Secrets returns the stats page password.
func (c configuration) Secrets() []sh.Secret {
	if c.Password.IsZero() {
		return nil
	}
	return []sh.Secret{c.Password}
}

// Sample delegates to the wrapped task.
func (c configuration) Sample() (before, after string) { return c.content().Sample() }

// credential takes a double quote within a word as part of the password.
var credential = lazyregexp.New(`(?m)(stats[ \t]+auth[ \t]+['"]?[^:\n]*:|^[ \t]*user[ \t].*?[ \t-]password[ \t]+['"]?)(?:[^'"\n]|"+[^'"\s])*`)

// Plan masks all passwords in the diff, because the old one may still be in use
// elsewhere.
func (c configuration) Plan(got string) (tasks.Change, error) {
	got, found := strings.CutPrefix(got, "fragments\n")
	change, err := c.content().Plan(got)
	if found {
		change.Warning = warning.HAProxyFragments.Label("hrun does not manage or check the files in " + c.fragments() + ", and haproxy ignores them unless a systemd unit like RHEL's starts it; move their content to proxy.extra.sections")
	}
	return diffmask.Content(change, credential()), err
}
