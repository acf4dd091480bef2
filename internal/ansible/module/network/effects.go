package network

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module/hostfile"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
)

// Effects takes the file from the probe, which knows its name in a directory.
func (d download) Effects(got string) effect.Effects {
	_, look, _ := strings.Cut(got, "\n")
	files := d.Into.files(d.Request)
	if f, _, err := hostfile.Parse(look); err == nil && f.Exists() {
		files = effect.Path.Of(f.Path)
	} else if err == nil {
		files = destination{Path: f.Path}.files(d.Request)
	}
	e := effect.Manages(files)
	e.Reads = slices.Concat(e.Reads, d.Into.accounts(), login.Resources(effect.Path, d.Temporary),
		onHost(effect.Path, d.Request.URL), onHost(effect.Path, d.List.URL))
	return e
}

// Effects are complete only for a GET that is yet to be sent. Another request may change anything
// that the server controls, and a response may depend on any host.
func (e exchange) Effects(string) effect.Effects {
	all := effect.Manages(e.Into.files(e.Request))
	safe := e.Request.Method == "GET" || e.Request.Method == "HEAD"
	if e.ReadOnly || !safe {
		all = effect.Manages(all.Alters, effect.Undeclared.Of(e.String()))
	}
	if safe {
		all = effect.With(all, effect.Confined)
	}
	all.Reads = slices.Concat(all.Reads, login.Resources(effect.Path, e.Creates), login.Resources(effect.Path, e.Removes))
	all.Alters = slices.Concat(all.Alters, login.Resources(effect.Path, e.Creates), login.Resources(effect.Path, e.Removes))
	return all
}

func (g checkout) Effects(got string) effect.Effects {
	e := effect.Manages(
		login.Resources(effect.Tree, cmp.Or(parseRepository(got).dest, g.Dest)),
		login.Resources(effect.Tree, g.GitDir), login.Resources(effect.Path, g.Archive))
	e.Reads = slices.Concat(e.Reads, onHost(effect.Tree, g.Repo))
	return e
}

// files returns where a response may be saved, if it is not known whether the path will be a
// directory by then.
func (d destination) files(r web.Request) []effect.Resource {
	if d.Path == "" {
		return nil
	}
	within := login.Resources(effect.Path, hostfile.Join(d.Path, r.FileName()))
	if strings.HasSuffix(d.Path, "/") {
		return within
	}
	return slices.Concat(login.Resources(effect.Path, d.Path), within)
}

func (d destination) accounts() []effect.Resource {
	return slices.Concat(effect.User.Of(d.Owner), effect.Group.Of(d.Group))
}

// onHost returns what a file:// URL names.
func onHost(kind effect.Kind, address string) []effect.Resource {
	if u, err := url.Parse(address); err == nil && u.Scheme == "file" {
		return kind.Of(u.Path)
	}
	return nil
}
