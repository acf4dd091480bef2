package file

import (
	"cmp"
	"errors"
	"io/fs"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask/ported"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// FromURL has the host download a file, like Ansible's get_url. Without a Checksum, the host asks the server on
// every run whether its file is current. Prefer [Download] if the digest is known.
type FromURL struct {
	// Path may start with ~. If it is a directory, the file gets the name that the server or the URL suggests.
	Path string
	URL  string // http, https, ftp or file

	Checksum string // ALGORITHM:DIGEST, or ALGORITHM:URL for a list as sha256sum(1) prints it
	Force    bool   // compare the content, even if the server would say that the file is not modified

	Mode    fs.FileMode   // 0 keeps that of an existing file; a new one gets what the login's umask allows
	Owner   string        // as in [Content]
	Timeout time.Duration // without progress, in whole seconds; 0 means ten
}

func (f FromURL) task() ported.Task {
	attributes, invalid := attributesOf(f.Mode, f.Owner)
	if f.Path == "" {
		invalid = errors.New("the download has no Path")
	}
	request := web.Request{
		Method: "GET", Redirects: "safe", Netrc: true, Agent: web.DefaultAgent, Proxy: true, Verify: true, Decompress: true,
		Timeout: max(int(cmp.Or(f.Timeout, 10*time.Second)/time.Second), 1),
	}
	if f.Force {
		request.Suggest("Cache-Control", "no-cache")
	}
	request, badURL := request.To(f.URL)
	d := transfer.Download{Request: request, Force: f.Force, Into: transfer.Destination{Path: f.Path, Attributes: attributes}}
	list, badSum := d.Expect(f.Checksum)
	if list != "" {
		d.List, badSum = request.To(list)
	}
	return ported.Task{Inner: d.Whole(), Path: f.Path, Invalid: cmp.Or(invalid, badURL, badSum)}
}

var (
	_ tasks.Task      = FromURL{}
	_ tasks.Sampler   = FromURL{}
	_ tasks.Declarer  = FromURL{}
	_ tasks.Secretive = FromURL{}
)

// Validate checks the URL, the checksum, the mode and the owner.
func (f FromURL) Validate() error { return f.task().Invalid }

// String returns "download URL to PATH", without credentials.
func (f FromURL) String() string { return f.task().String() }

// Probe prints whether the file is current, and its status. It reads at most 1 MiB from the server.
func (f FromURL) Probe() sh.Script { return f.task().Probe() }

// Plan returns the download, which counts as a change only if the content was new, or else the attributes that differ.
func (f FromURL) Plan(got string) (tasks.Change, error) { return f.task().Plan(got) }

// Effects implements [tasks.Declarer].
func (f FromURL) Effects(got string) tasks.Effects { return f.task().Effects(got) }

// Sample simulates a host without the file.
func (f FromURL) Sample() (before, after string) { return f.task().Sample() }

// Secrets returns the credentials in the URLs.
func (f FromURL) Secrets() []sh.Secret {
	_, list, _ := strings.Cut(f.Checksum, ":")
	return ported.Credentials(f.URL, list)
}
