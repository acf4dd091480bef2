package haproxy

import (
	"regexp"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes/internal/mask"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const configPath = "/etc/haproxy/haproxy.cfg"

var credential = regexp.MustCompile(`(?m)(stats[ \t]+auth[ \t]+['"]?[^:\n]*:)[^'"\n]*`)

// configuration returns the task that writes the file.
func (p Proxy) configuration(body string) mask.File {
	f := mask.File{
		Path: configPath, Owner: "root:root", Mode: 0o644, Verify: verify.HAProxy(), Backup: p.Backup,
		Body: sh.NewSecret(body), Credential: credential,
	}
	if !p.Stats.WellKnown() && !p.NoStats {
		f.Password, f.Mode = p.Stats.Password, 0o600 // the master process reads it as root
	}
	return f
}

// values is what the template asks for.
type values struct {
	Proxy
	ClientTimeout, ServerTimeout, ConnectTimeout, SocketTimeout string
	CheckTimeout                                                string // empty for haproxy's own
	Retry, HoldValid, HoldFailed                                string
	ErrorCodes                                                  []int
	Stats                                                       *statsValues // nil without statistics
}

type statsValues struct {
	Stats
	Credential string
}

func (p Proxy) render() (string, error) {
	v := values{
		Proxy:          p,
		ClientTimeout:  duration(p.ClientTimeout),
		ServerTimeout:  duration(p.ServerTimeout),
		ConnectTimeout: duration(p.ConnectTimeout),
		SocketTimeout:  duration(p.SocketTimeout),
		Retry:          duration(p.Resolver.Retry),
		HoldValid:      duration(p.Resolver.HoldValid),
		HoldFailed:     duration(p.Resolver.HoldFailed),
		ErrorCodes:     []int{400, 403, 408, 500, 502, 503, 504},
	}
	if p.CheckTimeout > 0 {
		v.CheckTimeout = duration(p.CheckTimeout)
	}
	if !p.NoStats {
		v.Stats = &statsValues{Stats: p.Stats, Credential: quote(p.Stats.User + ":" + p.Stats.Password.Reveal())}
	}
	return files.Render("haproxy.cfg", v)
}

// quote returns one argument in haproxy's notation.
func quote(s string) string {
	if argument.MatchString(s) {
		return s
	}
	return "'" + s + "'"
}

// duration returns d in haproxy's notation, in seconds or milliseconds.
func duration(d time.Duration) string {
	if d%time.Second == 0 {
		return strconv.FormatInt(int64(d/time.Second), 10) + "s"
	}
	return strconv.FormatInt(int64(d/time.Millisecond), 10) + "ms"
}
