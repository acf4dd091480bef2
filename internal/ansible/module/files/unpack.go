package files

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// unpack is the task that extracts an archive into a directory that may hold other files,
// which the archive.Extracted of Go recipes does not allow. It compares the type, mode and
// content of each member.
type unpack struct {
	Dest       hostfile.Path
	Archive    body
	Selection  selection
	Manifest   manifest
	Attributes fileattr.Attributes
	KeepNewer  bool
}

func (u unpack) String() string { return "archive in " + u.Dest.String() }

// members adds the top directories that the archive only implies, since they get the
// attributes too.
func (u unpack) members() []member {
	all, seen := slices.Clone(u.Manifest.Members), map[string]bool{}
	for _, m := range all {
		seen[m.Name] = true
	}
	for _, m := range u.Manifest.Members {
		if top, _, _ := strings.Cut(m.Name, "/"); !seen[top] {
			all, seen[top] = append(all, member{Name: top, Kind: hostfile.Directory, Mode: 0o755}), true
		}
	}
	return all
}

// presetOptions is what the probe prints if the environment has options for tar or unzip. The listing
// was made without them, since they may write.
const presetOptions = "preset"

// unprivileged is a line before the digest if the probe does not run as root.
const unprivileged = "unprivileged"

func (u unpack) Probe() sh.Script {
	var names []string
	contents := []string{"--"}
	zip := u.Manifest.Format == "zip"
	for _, m := range u.members() {
		names = append(names, m.Name)
		if m.Kind == hostfile.Regular && !m.Hard || zip && m.Kind == hostfile.Link {
			contents = append(contents, "./"+m.Name)
		}
	}
	// A zip file stores the target of a link as its content. The unzip of busybox prints none.
	return `[ -z "` + cmp.Or(module.If(zip, "$UNZIP$UNZIPOPT"), "$TAR_OPTIONS") + `" ] || { printf ` + presetOptions + `; exit; }
` + listNames(owners(u.Attributes).Look(u.Dest), names, false) + sh.Cmd("set", contents...) + `
[ "$(id -u)" = 0 ] || echo ` + unprivileged + `
links=
` + module.If(zip, `for n; do [ ! -L "$n" ] || links=1; done`) + `
if [ -n "$links" ]; then
	for n; do if [ -L "$n" ]; then ` + cmp.Or(module.If(u.Manifest.Plain, ":"), `printf %s "$(readlink "$n")"`) + `; elif [ -f "$n" ]; then cat "$n"; fi; done
else
	for n; do [ ! -f "$n" ] || printf '%s\0' "$n"; done | xargs -0 -r cat
fi | sha256sum`
}

// Effects names the top of each tree in the archive, since other files may share the directory.
func (u unpack) Effects(got string) effect.Effects {
	dest := hostfile.Look{Path: u.Dest}.Resources(effect.Path, got)
	if len(dest) == 0 {
		return effect.Effects{}
	}
	var tops, members []string
	for _, m := range u.members() {
		name := hostfile.Join(dest[0].Name, m.Name)
		members = append(members, name)
		if !strings.Contains(m.Name, "/") {
			tops = append(tops, name)
		}
	}
	return effect.WithMembers(effect.Manages(effect.Tree.Of(tops...)), members)
}

func (u unpack) Plan(got string) (c tasks.Change, err error) {
	if got == presetOptions {
		return c, nil
	}
	dest, items, err := parseTree(got)
	if err != nil {
		return c, err
	}
	if dest.Final.Kind != hostfile.Directory {
		return c, failf("dest %s is not an existing directory; create it first", dest.Path)
	}
	root := !strings.Contains(got[strings.LastIndex(got, recordEnd):], unprivileged)
	there, masked := byName(items), u.masked(root)
	var umask uint32
	if masked {
		umask = dest.Umask
	}
	differing := u.differing(there, umask)
	if len(differing) == 0 && !u.KeepNewer && !strings.HasSuffix(got, u.Manifest.Digest+"\n") {
		differing = []string{"the content of files"}
	}
	in := func(s sh.Script) sh.Script { return sh.Lines(sh.Cmd("cd", dest.Final.At), s) }
	if len(differing) > 0 {
		step := tasks.Step{Op: tasks.Update, Field: "content", Was: "missing or different: " + some(differing), Want: "as in the archive", Do: in(u.extract())}
		if links := linksOf(items); u.Manifest.Format == "zip" && !u.KeepNewer && len(links) > 0 { // the unzip of busybox does not replace them
			step.Do = sh.Lines(in(forNames(links, "xargs -0 sh -c "+sh.Word(`for n; do [ -d "$n" ] || rm -f "$n"; done`)+" sh")), step.Do)
		}
		step.Upload = u.Archive.upload()
		c.Steps = append(c.Steps, step)
	}
	steps, settles := u.attributes(u.Attributes.Resolved(dest), there, len(differing) > 0)
	for _, step := range steps {
		step.Do = in(step.Do)
		c.Add(step)
	}
	// Under a default ACL, tar's modes do not follow the umask, so they cannot be predicted.
	settles = settles && u.predictable() && (!masked || len(differing) == 0 || u.Manifest.Format == "zip")
	return conclude(u, c, settles), u.Attributes.Unknown(dest)
}

// attributes returns the steps that give the members their owner and mode. What an extraction leaves
// depends on the user and the umask, so the steps start from what they find.
func (u unpack) attributes(a fileattr.Attributes, there map[string]item, extracted bool) (steps []tasks.Step, settles bool) {
	var strangers, unlike []string
	settles = true
	for _, m := range u.members() {
		it, directory := there[m.Name], m.Kind == hostfile.Directory
		user, group := a.Owns(it.Owner)
		given := extracted && a.Owners() != "" || !user || !group
		if given {
			strangers = append(strangers, "./"+m.Name)
		}
		mode := it.Mode
		if extracted {
			mode = m.Mode
		}
		want := a.Mode.Apply(mode, directory)
		loses := given && want&0o6000 != 0 // chown(2) clears the set-ID bits
		if a.Mode != "" && m.Kind != hostfile.Link && it.Kind != hostfile.Link && (extracted || loses || want != mode) {
			unlike, settles = append(unlike, "./"+m.Name), settles && a.Mode.Settles(mode, directory)
		}
	}
	if len(strangers) > 0 {
		// chown(2) clears set-ID bits, so files that already have the owner are skipped.
		owned := module.If(a.Owner != "", sh.Cmd("-user", a.Owner)+" ") + module.If(a.Group != "", sh.Cmd("-group", a.Group)+" ")
		find := `find "$@" -prune ! \( ` + owned + `\) -exec ` + sh.Cmd("chown", "-h", "--", a.Owners()) + " {} +"
		steps = append(steps, tasks.Step{
			Op: tasks.Update, Field: "owner of " + some(strangers), Was: "other", Want: u.Attributes.Owners(),
			Do: forNames(strangers, "xargs -0 "+sh.Cmd("sh", "-c", string(find), "sh")),
		})
	}
	if len(unlike) > 0 && a.Mode.ForChmod() != "" {
		slices.Sort(unlike)
		unlike = slices.Compact(unlike)
		slices.Reverse(unlike) // a directory may lose the right to search it
		steps = append(steps, tasks.Step{
			Op: tasks.Update, Field: "mode of " + some(unlike), Was: "other", Want: u.Attributes.Mode.Text(),
			Do: forNames(unlike, "xargs -0 "+sh.Cmd("chmod", "--", a.Mode.ForChmod())),
		})
	}
	return steps, settles
}

// masked reports whether the umask may limit the modes of the members.
func (u unpack) masked(root bool) bool {
	masked := !root || u.Manifest.Format == "zip"
	for _, option := range u.Selection.Options {
		switch option {
		case "--no-same-permissions":
			masked = true
		case "-p", "--same-permissions", "--preserve-permissions":
			masked = false
		}
	}
	return masked
}

func linksOf(items []item) (names []string) {
	for _, it := range items {
		if it.Kind == hostfile.Link {
			names = append(names, "./"+it.Name)
		}
	}
	return names
}

// differing returns the names of the members that do not match. Options can give several directories one
// name, and it depends on the program which of their modes remains.
func (u unpack) differing(there map[string]item, umask uint32) (names []string) {
	directories := map[string]bool{}
	for _, m := range u.members() {
		if !u.matches(m, there[m.Name], umask) {
			names = append(names, m.Name)
		} else if m.Kind == hostfile.Directory {
			directories[m.Name] = true
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return directories[name] })
}

// matches compares everything but the content and the desired attributes.
func (u unpack) matches(m member, it item, umask uint32) bool {
	switch {
	case it.Kind == "":
		return false
	case u.KeepNewer:
		return m.Kind != hostfile.Regular || it.Modified.Unix() >= m.Modified
	case !m.HasMode || m.isStripped():
		return true
	case it.Kind != m.Kind:
		return it.Kind == hostfile.Link && m.Kind == hostfile.Directory && u.keepsLinks()
	case m.Kind == hostfile.Link:
		return m.Target == "" || m.Target == it.Target
	}
	mode, want := it.Mode&0o777, m.Mode&0o777
	return u.Attributes.Mode != "" || mode == want || mode == want&^umask || m.Kind == hostfile.Directory && u.Manifest.Format == "zip"
}

// keepsLinks reports whether a link stays where the archive has a directory. It then has to lead to
// one, or the members below it would be missing.
func (u unpack) keepsLinks() bool {
	return u.Manifest.Format == "zip" || slices.ContainsFunc(u.Selection.Options, func(option string) bool {
		return option == "--keep-directory-symlink" || option == "-h" || option == "--dereference"
	})
}

var understood = lazyregexp.New(`^(--(strip|transform|xform|exclude|wildcards|no-same-owner|show-)|[^-])`)

// predictable reports whether the directory is sure to match once the archive is extracted.
func (u unpack) predictable() bool {
	files := map[string]bool{}
	for _, m := range u.Manifest.Members {
		if files[m.Name] {
			return false
		}
		files[m.Name] = m.Kind != hostfile.Directory
	}
	return !slices.ContainsFunc(u.Selection.Options, func(option string) bool { return !understood().MatchString(option) })
}

func (u unpack) extract() sh.Script {
	archive := cmp.Or(module.If(u.Archive.Remote != "", sh.Word(u.Archive.Remote)), `$hrun_upload`)
	command := u.Selection.tar("-x" + module.If(u.KeepNewer, " --keep-newer-files"))
	if u.Manifest.Format == "zip" {
		command = u.Selection.unzip(sh.Cmd("-q", u.Selection.Options...) + cmp.Or(module.If(u.KeepNewer, " -n"), " -o"))
	}
	return "a=" + archive + " z=" + sh.Word(u.Manifest.Format) + " && " + command + " >&2"
}

func (u unpack) Sample() (before, after string) {
	before = hostfile.Sample(u.Dest, 0o40755, "", "") + "\n"
	after = before
	for _, m := range u.members() {
		raw := map[hostfile.Kind]uint32{hostfile.Regular: 0o100000, hostfile.Directory: 0o40000, hostfile.Link: 0o120000}[m.Kind]
		after += fmt.Sprintf("%x 0 0 0 0 0 0 0 0 0 0||||%s|%s|./%s//\nlink %[4]s//\n%s//\n",
			raw|u.Attributes.Mode.Apply(m.Mode, m.Kind == hostfile.Directory), u.Attributes.Owner, u.Attributes.Group, m.Name, m.Target)
	}
	return before + "41ed 0 0 0 0 0 0 0 0 0 0||||root|root|.//\nsums//\n", after + "sums//\n" + u.Manifest.Digest + "\n"
}

// some lists the first few names.
func some(names []string) string {
	const shown = 3
	text := strings.ReplaceAll(strings.Join(names[:min(len(names), shown)], ", "), "./", "")
	if len(names) > shown {
		text += fmt.Sprintf(" and %d more", len(names)-shown)
	}
	return text
}
