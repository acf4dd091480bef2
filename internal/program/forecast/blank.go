package forecast

import (
	"path"

	"github.com/hrun-dev/hrun/internal/effect"
)

// Blank returns the disk of a made-up machine, as root sees it. It has only the directories above the files among the
// resources, and the accounts among them. An account that is given by a number other than 0 is not known if
// another has a name, since they may be the same.
func Blank(resources []effect.Resource) *Disk {
	root := effect.File{Type: effect.Directory, Mode: 0o755, User: "root", Group: "root", Links: 2}
	d := &Disk{own: &root, Lstat: func(string) (effect.File, bool) { return effect.File{}, true }, onlyNumbers: true}
	for _, r := range append(effect.User.Of("root", "0"), effect.Group.Of("root", "0")...) {
		put(&d.accounts, r, account{0, "root", true})
	}
	put(&d.files, "/", status{File: root})
	for _, r := range resources {
		switch {
		case (r.Kind == effect.User || r.Kind == effect.Group) && !d.accounts[r].exists:
			put(&d.accounts, r, account{firstMadeUp - 1 - len(d.accounts), r.Name, true})
			d.onlyNumbers = false
		case isFile(r):
			d.addDirectory(path.Dir(path.Clean(r.Name)), root)
		}
	}
	return d
}

func (d *Disk) addDirectory(name string, f effect.File) {
	if _, known := d.files[name]; known {
		return
	}
	d.addDirectory(path.Dir(name), f)
	put(&d.files, name, status{File: f})
	for above := name; above != "/"; above = path.Dir(above) {
		put(&d.trees, above, append(d.trees[above], name))
	}
}
