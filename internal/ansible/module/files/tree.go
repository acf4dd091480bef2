package files

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/program/planinput"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// item is a part of a tree that is to be copied.
type item struct {
	Name     string // relative to the tree, which is "."
	Kind     hostfile.Kind
	Mode     uint32
	Modified time.Time // only on a host
	Target   string
	Owner    hostfile.Status // only the owner and group, and only on a host
	Body     body
}

// localTree is a directory of the control node.
type localTree struct {
	Root    string
	Follow  bool // take what links lead to, unless they dangle or form a loop
	Decrypt bool
}

// items returns the tree, with directories before their contents.
func (t localTree) items(c *module.Call) ([]item, error) {
	var all []item
	var visit func(name string, info fs.FileInfo, above []fs.FileInfo) error
	visit = func(name string, info fs.FileInfo, above []fs.FileInfo) (err error) {
		local := filepath.Join(t.Root, filepath.FromSlash(name))
		if err := c.ControlNode.Admit(local, planinput.Existence); err != nil {
			return err
		}
		if info.Mode().Type() == fs.ModeSymlink && t.Follow {
			if target, err := c.ControlNode.Stat(local); err == nil && !slices.ContainsFunc(above, func(dir fs.FileInfo) bool { return os.SameFile(dir, target) }) {
				info = target
			}
		}
		it := item{Name: name, Kind: hostfile.Directory, Mode: permissions(info.Mode())}
		var children []fs.DirEntry
		switch info.Mode().Type() {
		case fs.ModeDir:
			children, err = c.ControlNode.ReadDir(local)
		case fs.ModeSymlink:
			it.Kind = hostfile.Link
			it.Target, err = c.ControlNode.Readlink(local)
		default:
			it.Kind = hostfile.Regular
			it.Body, err = localBody(c, local, t.Decrypt)
		}
		if err := cmp.Or(err, it.check()); err != nil {
			return err
		}
		all = append(all, it)
		for _, child := range children {
			of, err := child.Info()
			if err != nil {
				return err
			}
			if err := visit(path.Join(name, child.Name()), of, append(above, info)); err != nil {
				return err
			}
		}
		return nil
	}
	info, err := c.ControlNode.Stat(t.Root)
	if err != nil {
		return nil, err
	}
	err = visit(".", info, nil)
	return all, err
}

func (it item) check() error {
	if strings.Contains(it.Name+it.Target+it.Owner.User+it.Owner.Group, "\n") {
		return fmt.Errorf("cannot copy %q: its name, owner or target contains a newline", it.Name)
	}
	return nil
}

// checkTree refuses a sorted listing that could make a copy write outside its destination:
// each name must occur once, and in a directory of the listing.
func checkTree(all []item) error {
	kinds := map[string]hostfile.Kind{}
	for _, it := range all {
		parent := kinds[path.Dir(it.Name)]
		if it.Name == "." {
			parent = it.Kind
		}
		if !filepath.IsLocal(it.Name) || kinds[it.Name] != "" || parent != hostfile.Directory {
			return fmt.Errorf("cannot copy %q: it is listed twice, or is not inside the source directory", it.Name)
		}
		kinds[it.Name] = it.Kind
	}
	return nil
}

// listTree returns the script that prints a directory for [parseTree]. digests adds those of
// its files.
func listTree(root hostfile.Path, follow, digests bool) sh.Script {
	find, stat := "find "+module.If(follow, "-L ")+".", "stat "+module.If(follow, "-L ")
	return hostfile.Look{Path: root, Follow: true}.Probe() + `case $s in 'is 4'*) ;; *) exit 0 ;; esac
` + module.If(follow, hostfile.VetBelow) + `cd "$p" && echo || exit
` + sh.Lines(
		find+" ! -type l -exec "+stat+"-c "+sh.Word(steadyFormat)+" {} +",
		find+" -type l -exec stat -c "+sh.Word(steadyFormat)+" {} +",
		find+` -type l -exec sh -c 'for l; do t=$(readlink "$l") && printf "link %s//\n%s//\n" "$l" "$t" || exit; done' sh {} +`,
		"echo sums//",
		module.If(digests, find+" -type f -exec sha256sum {} +"),
	)
}

// listNames returns a script like [listTree] for those of the names that exist in the
// directory. It leaves the names in "$@".
func listNames(root hostfile.Look, names []string, digests bool) sh.Script {
	words := []string{"--"}
	for _, name := range names {
		if name != "." {
			words = append(words, "./"+name)
		}
	}
	root.Follow = true
	return root.Probe() + `case $s in 'is 4'*) ;; *) exit 0 ;; esac
cd "$p" && echo || exit
` + sh.Cmd("set", words...) + `
for n in . "$@"; do if [ -L "$n" ] || [ -e "$n" ]; then printf '%s\0' "$n"; fi; done | xargs -0 stat -c ` + sh.Word(steadyFormat) + ` || exit
for n; do if [ -L "$n" ]; then t=$(readlink "$n") && printf 'link %s//\n%s//\n' "$n" "$t" || exit; fi; done
echo sums//
` + module.If(digests, `for n; do if [ -f "$n" ] && [ ! -L "$n" ]; then printf '%s\0' "$n"; fi; done | xargs -0 -r sha256sum || exit`+"\n")
}

func byName(items []item) map[string]item {
	all := map[string]item{}
	for _, it := range items {
		all[it.Name] = it
	}
	return all
}

// parseTree returns the root and, if it is a directory, its items in the order of their names.
func parseTree(got string) (root hostfile.File, all []item, err error) {
	root, rest, err := hostfile.Parse(got)
	if err != nil || root.Final.Kind != hostfile.Directory {
		return root, nil, err
	}
	const separator = recordEnd + "sums" + recordEnd
	records, sums := strings.TrimPrefix(rest, "\n"), ""
	if before, after, found := strings.CutLast(records, separator); found { // a link's target may look the same
		records, sums = before, after
	}
	digests, targets := parseSums(sums), map[string]string{}
	for left := strings.Split(records, recordEnd); len(left) > 0; left = left[1:] {
		if name, ok := strings.CutPrefix(left[0], "link "); ok && len(left) > 1 {
			left = left[1:]
			targets[path.Clean(name)] = left[0]
			continue
		}
		e, err := parseEntry(left[0])
		if err != nil {
			return root, nil, err
		}
		all = append(all, item{
			Name: path.Clean(e.name), Kind: hostfile.KindOf(e.raw), Mode: e.raw & 0o7777, Modified: e.times["mtime"],
			Owner: hostfile.Status{UID: int(e.uid), GID: int(e.gid), User: e.user, Group: e.group},
			Body:  body{Remote: path.Join(root.Final.At, e.name), Size: e.size, SHA256: digests[e.name]},
		})
	}
	for i, it := range all {
		all[i].Target = targets[it.Name]
	}
	slices.SortFunc(all, func(a, b item) int { return cmp.Compare(sortKey(a.Name), sortKey(b.Name)) })
	return root, all, nil
}

// sortKey puts the root first, although names such as "-x" sort before ".".
func sortKey(name string) string { return path.Join("/", name) }

// parseSums reads the output of a program like sha256sum(1), by name.
func parseSums(out string) map[string]string {
	sums, unescape := map[string]string{}, strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\r`, "\r")
	for line := range strings.Lines(out) {
		line, escaped := strings.CutPrefix(strings.TrimSuffix(line, "\n"), `\`)
		sum, name, _ := strings.Cut(line, "  ")
		if escaped {
			name = unescape.Replace(name)
		}
		sums[name] = sum
	}
	return sums
}

// items returns a tree of a host that is to be copied.
func (do doer) items(root hostfile.Path, follow bool) ([]item, error) {
	o, err := do(listing("list "+root.String(), root, listTree(root, follow, true)))
	if err != nil {
		return nil, err
	}
	f, all, err := parseTree(o.After)
	switch {
	case err != nil:
		return nil, err
	case !f.Final.Exists():
		return nil, failf("src %s does not exist", f.Path)
	case f.Final.Kind != hostfile.Directory:
		return nil, failf("src %s is not a directory", f.Path)
	}
	for _, it := range all {
		if err := it.check(); err != nil {
			return nil, err
		}
	}
	return all, checkTree(all)
}
