package file

import (
	"io/fs"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Download ensures that a regular file has the content at a URL, identified by
// its digest. The host fetches it with curl(1), or else GNU or busybox wget(1).
// Otherwise it behaves like [Content].
//
// Nothing is fetched if the file already has the digest, and a download is
// installed only if it matches. The digest is required and cannot be the URL of
// a checksum file: an attacker who can replace the download could replace that
// too, and every run would have to contact the server.
//
// Up to 10 redirects are followed, but never from https to http. busybox wget
// is the exception: it follows those too, and does not check certificates. The
// digest is verified either way.
type Download struct {
	Path   string      // absolute, on the host
	URL    string      // http:// or https://; shown in output, so no credentials
	SHA256 string      // digest of the content: 64 hexadecimal digits
	Mode   fs.FileMode // 0 means 0644
	Owner  string      // user:group, by name or ID; empty keeps the current owner

	// User and Password are for basic authentication, and Token is for
	// "Authorization: Bearer". Both require curl, which reads them from
	// standard input and does not forward them on a redirect to another host.
	User     string
	Password sh.Secret
	Token    sh.Secret

	// Proxy is the URL of a proxy for this download, such as
	// http://proxy.example.org:3128. Empty means http_proxy, https_proxy and
	// no_proxy from the environment, which sudo(8) usually clears. curlrc and
	// wgetrc files are never read.
	Proxy string

	Within time.Duration // total timeout, in whole seconds; 0 means 10 minutes; at most 24 hours

	// Verify works as in [Content], but does not run in check mode, which
	// downloads nothing.
	Verify sh.Script

	Backup bool // keep the old file; see the package documentation
}

var (
	_ tasks.Task      = Download{}
	_ tasks.Sampler   = Download{}
	_ tasks.Secretive = Download{}
)

func (d Download) body() body {
	source := remote{
		url: d.URL, sha256: strings.ToLower(d.SHA256),
		user: d.User, pass: d.Password, token: d.Token, proxy: d.Proxy, within: d.Within,
	}
	return body{path: d.Path, source: source, mode: d.Mode, owner: d.Owner, verify: d.Verify, backup: d.Backup}.orMode(0o644)
}

// Secrets returns the password and the token.
func (d Download) Secrets() []sh.Secret { return []sh.Secret{d.Password, d.Token} }

// Validate checks the path, mode, owner, URL, digest, credentials and timeout.
func (d Download) Validate() error { return d.body().check() }

func (d Download) String() string { return "file " + d.Path }

// Probe prints the same as [Content.Probe]. It does not contact the server.
func (d Download) Probe() sh.Script { return d.body().probe() }

// Question implements [tasks.Questioner].
func (d Download) Question() tasks.Question { return d.body().question() }

// Plan compares the digest, owner and mode.
func (d Download) Plan(got string) (tasks.Change, error) { return d.body().plan(got) }

// Sample simulates a file that does not exist yet.
func (d Download) Sample() (before, after string) { return d.body().sample() }
