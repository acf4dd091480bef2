package keepalived

import (
	"io/fs"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/recipes/internal/diffmask"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// configuration wraps file.Content to keep the password out of diffs.
type configuration struct {
	Path  string
	Owner string
	Body  sh.Secret
	Auth  sh.Secret
}

var (
	_ tasks.Task      = configuration{}
	_ tasks.Secretive = configuration{}
)

func (r Router) configuration(body string) configuration {
	return configuration{Path: configPath, Owner: "root:root", Body: sh.NewSecret(body), Auth: r.Auth}
}

// content is readable only by root, which keepalived runs as.
func (c configuration) content() file.Content {
	const mode fs.FileMode = 0o600
	return file.Content{Path: c.Path, Body: c.Body.Reveal(), Mode: mode, Owner: c.Owner, Verify: verify.Keepalived(), Backup: true}
}

func (c configuration) String() string { return c.content().String() }

// Validate delegates to the wrapped task.
func (c configuration) Validate() error { return c.content().Validate() }

// Probe delegates to the wrapped task.
func (c configuration) Probe() sh.Script { return c.content().Probe() }

// Question implements [tasks.Questioner].
func (c configuration) Question() tasks.Question { return c.content().Question() }

// Effects delegates to the wrapped task.
func (c configuration) Effects(got string) tasks.Effects { return c.content().Effects(got) }

// Secrets returns the password.
func (c configuration) Secrets() []sh.Secret {
	if c.Auth.IsZero() {
		return nil
	}
	return []sh.Secret{c.Auth}
}

// Sample delegates to the wrapped task.
func (c configuration) Sample() (before, after string) { return c.content().Sample() }

var credential = lazyregexp.New(`(?m)(\bauth_pass[ \t]+)[^\n]*`)

// Plan masks all passwords in the diff, because the old one may still be in use
// elsewhere.
func (c configuration) Plan(got string) (tasks.Change, error) {
	change, err := c.content().Plan(got)
	return diffmask.Content(change, credential()), err
}

// values is the template's data.
type values struct {
	Router
	Host           string
	AdvertInterval string
	Refresh        string
	Password       string
	Scripts        []scriptValues
	Weighted       map[string]bool // interfaces
}

type scriptValues struct {
	Script
	Interval, Timeout string
}

func (r Router) render(host string) (string, error) {
	v := values{Router: r, Host: host, AdvertInterval: seconds(r.AdvertInterval), Refresh: seconds(r.Refresh), Password: r.Auth.Reveal()}
	v.Weighted = map[string]bool{}
	for _, nic := range r.weighted() {
		v.Weighted[nic] = true
	}
	for _, s := range r.scripts() {
		v.Scripts = append(v.Scripts, scriptValues{s, seconds(s.Interval), seconds(s.Timeout)})
	}
	return files.Render("keepalived.conf", v)
}

// seconds returns d in keepalived's notation, such as "1" or "0.25".
func seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) }
