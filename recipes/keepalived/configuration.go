package keepalived

import (
	"regexp"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/files"
	"github.com/hrun-dev/hrun/recipes/internal/mask"
	"github.com/hrun-dev/hrun/tasks/file/verify"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var credential = regexp.MustCompile(`(?m)(\bauth_pass[ \t]+)[^\n]*`)

// configuration returns the task that writes the file.
func (r Router) configuration(body string) mask.File {
	return mask.File{
		Path: configPath, Owner: "root:root", Mode: 0o600, Verify: verify.Keepalived(), Backup: true,
		Body: sh.NewSecret(body), Password: r.Auth, Credential: credential,
	}
}

// values is what the template asks for.
type values struct {
	Router
	Host           string
	AdvertInterval string
	Refresh        string
	Password       string
	Scripts        []scriptValues
}

type scriptValues struct {
	Script
	Interval, Timeout string
}

func (r Router) render(host string) (string, error) {
	v := values{Router: r, Host: host, AdvertInterval: seconds(r.AdvertInterval), Refresh: seconds(r.Refresh), Password: r.Auth.Reveal()}
	for _, s := range r.Scripts {
		v.Scripts = append(v.Scripts, scriptValues{s, seconds(s.Interval), seconds(s.Timeout)})
	}
	return files.Render("keepalived.conf", v)
}

// seconds returns d in keepalived's notation, such as "1" or "0.25".
func seconds(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) }
