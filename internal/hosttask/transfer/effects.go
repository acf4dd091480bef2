package transfer

import (
	"net/url"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
)

// Effects takes the file from the probe, which knows its name in a directory.
func (d download) Effects(got string) effect.Effects {
	_, look, _ := strings.Cut(got, "\n")
	files := d.Into.Files(d.Request)
	if f, _, err := hostfile.Parse(look); err == nil && f.Exists() {
		files = effect.Path.Of(f.Path)
	} else if err == nil {
		files = Destination{Path: f.Path}.Files(d.Request)
	}
	e := effect.Manages(files)
	e.Reads = slices.Concat(e.Reads, d.Into.accounts(), login.Resources(effect.Path, d.Temporary),
		OnHost(effect.Path, d.Request.URL), OnHost(effect.Path, d.List.URL))
	return e
}

// Files returns where a response may be saved, if it is not known whether the path will be a
// directory by then.
func (d Destination) Files(r web.Request) []effect.Resource {
	if d.Path == "" {
		return nil
	}
	within := login.Resources(effect.Path, hostfile.Join(d.Path, r.FileName()))
	if strings.HasSuffix(d.Path, "/") {
		return within
	}
	return slices.Concat(login.Resources(effect.Path, d.Path), within)
}

func (d Destination) accounts() []effect.Resource {
	return slices.Concat(effect.User.Of(d.Owner), effect.Group.Of(d.Group))
}

// OnHost returns what a file:// URL names.
func OnHost(kind effect.Kind, address string) []effect.Resource {
	if u, err := url.Parse(address); err == nil && u.Scheme == "file" {
		return kind.Of(u.Path)
	}
	return nil
}
