package system

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/textfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func mount(c *module.Call) (module.Result, error) {
	c.Require("path", "state")
	state := c.Choice("state", "", "mounted", "present", "ephemeral", "remounted", "unmounted", "absent", "absent_from_fstab")
	if state == "mounted" || state == "present" || state == "ephemeral" {
		c.Require("src", "fstype")
	}
	if c.Bool("opts_no_log", false) {
		c.Conceal(c.String("opts"))
	}
	e := fstabEntry{
		Source: c.String("src"), Point: c.String("path"), Type: c.String("fstype"), Options: cmp.Or(c.String("opts"), "defaults"),
		Dump: cmp.Or(c.String("dump"), "0"), Pass: cmp.Or(c.String("passno"), "0"), Absent: strings.HasPrefix(state, "absent"),
	}
	if e.Point == "" || strings.ContainsAny(e.Point[:1], "-~$") {
		c.Unsupported("hrun needs the absolute path of the mount point, not %q", e.Point)
	}
	binds := slices.ContainsFunc(strings.Split(e.Options, ","), func(o string) bool { return o == "bind" || o == "rbind" || o == "loop" })
	if !strings.HasSuffix(state, "_from_fstab") && state != "present" && e.Point != "none" && e.Point != "swap" &&
		(!path.IsAbs(e.Point) || binds && e.Source != "" && !path.IsAbs(e.Source)) {
		c.Unsupported("hrun mounts only with an absolute path, and an absolute src if that is a file or a directory")
	}
	boot := "yes"
	if !c.Bool("boot", true) && state != "ephemeral" && !slices.Contains(strings.Split(e.Options, ","), "noauto") {
		boot, e.Options = "no", e.Options+",noauto"
	}
	p := mountPoint{Entry: e, State: state, Table: c.String("fstab")}
	edit := textfile.Edit{Path: cmp.Or(p.Table, "/etc/fstab"), Editor: e, Parents: true, Backup: c.Bool("backup", false)}
	all := []tasks.Task{edit}
	switch state {
	case "mounted": // the entry goes last, so that the next run tries again
		edit.First, edit.Besides = p.rehearse(), rehearsals.Of(e.Point)
		all = []tasks.Task{edit, p}
	case "absent": // likewise
		edit.First = p.prelude() + `! mounted || umount "$point"`
		edit.Then = p.prelude() + `[ ! -d "$point" ] || rmdir "$point"`
		edit.Besides = p.covered()
		all = []tasks.Task{edit}
	case "ephemeral", "remounted", "unmounted":
		all = []tasks.Task{p}
	}
	backup := ""
	if edit.Backup && len(all) > 1 { // Do returns only the last outcome
		o, err := c.Do(edit)
		if err != nil {
			return nil, err
		}
		backup, all = filecall.Backup(o), all[1:]
	}
	o, err := c.Do(all...)
	result := module.Result{"name": e.Point, "opts": e.Options, "dump": e.Dump, "passno": e.Pass, "fstab": edit.Path, "boot": boot}
	if !edit.Backup || !o.Planned {
		result["backup_file"] = cmp.Or(backup, filecall.Backup(o))
	}
	for _, param := range []string{"src", "fstype"} {
		if c.Has(param) {
			result[param] = c.String(param)
		}
	}
	return result, err
}

// fstabEntry edits the lines of a mount point in fstab(5).
type fstabEntry struct {
	Source, Point, Type, Options, Dump, Pass string
	Absent                                   bool
}

func (e fstabEntry) Edit(old string) (string, error) {
	escape := strings.NewReplacer(`\`, `\134`, " ", `\040`, "&", `\046`, "\t", `\011`, "\n", `\012`).Replace
	want := []string{escape(e.Source), escape(e.Point), escape(e.Type), escape(e.Options), escape(e.Dump), escape(e.Pass)}
	var lines []string
	found, changed := false, false
	for _, line := range textfile.Lines(old) {
		f := strings.Fields(line)
		if i := slices.IndexFunc(f, func(s string) bool { return s[0] == '#' }); i >= 0 {
			f = f[:i]
		}
		// Swap areas share the mount point "none", and differ in their source.
		if len(f) < 4 || len(f) > 6 || f[1] != want[1] || f[1] == "none" && f[2] == "swap" && e.Source != "" && f[0] != want[0] {
			lines = append(lines, line)
			continue
		}
		found = true
		if e.Absent || !slices.Equal(f, want) {
			changed, line = true, strings.Join(want, " ")
		}
		if !e.Absent {
			lines = append(lines, line)
		}
	}
	if !found && !e.Absent {
		changed, lines = true, append(lines, strings.Join(want, " "))
	}
	if !changed {
		return old, nil
	}
	return textfile.Join(lines), nil
}

// mountPoint is the task that mounts or unmounts a file system.
type mountPoint struct {
	Entry fstabEntry
	State string // of the module
	Table string // empty means /etc/fstab

	rehearsal bool // the table is $table
}

func (p mountPoint) String() string { return "mount " + p.Entry.Point }

// prelude sets $point, and defines "mounted". Comparing devices would miss bind mounts.
// The point of a dead file system cannot be resolved, but is still in the table.
func (p mountPoint) prelude() sh.Script {
	return "point=" + sh.Word(p.Entry.Point) + `
mounted() {
	mounts=$(cat /proc/self/mountinfo) || exit
	real=$(readlink -f "$point") || { ` + hostfile.Visible(`"$point"`) + ` || exit; real=${point%/}; }
	printf '%s\n' "$mounts" | real=$real awk '{ p = $5; gsub(/\\040/, " ", p); gsub(/\\011/, "\t", p); gsub(/\\134/, "\\", p) }
	p == ENVIRON["real"] { found = 1 } END { exit !found }'
	case $? in 0) ;; 1) return 1 ;; *) exit 1 ;; esac
}
`
}

// rehearse mounts or remounts the file system from a table that has only its new entry.
func (p mountPoint) rehearse() sh.Script {
	line, _ := p.Entry.Edit("")
	p.rehearsal = true
	return sh.Subshell(p.prelude() + `table=$(mktemp) || exit
trap 'rm -f "$table"' 0
` + sh.Cmd("printf", "%s", line) + ` >"$table" || exit
if mounted; then ` + p.remount() + "; else " + p.mount() + "; fi")
}

func (p mountPoint) command() sh.Script {
	if p.rehearsal {
		return `mount -T "$table"`
	}
	if p.Table == "" {
		return login.Start + "mount"
	}
	return login.Start + "mount -T " + hostfile.Path{Name: p.Table}.Word()
}

// mount removes the directories that it has made if it fails.
func (p mountPoint) mount() sh.Script {
	command := p.command()
	if e := p.Entry; p.State == "ephemeral" {
		command = login.Start + sh.Cmd("mount", "-t", e.Type, "-o", e.Options, "--", e.Source)
	}
	return `top=$point; until [ -e "$top" ]; do top=$(dirname "$top"); done
mkdir -p "$point" && ` + command + ` "$point" || {
	while [ "$point" != "$top" ] && rmdir "$point"; do point=$(dirname "$point"); done
	false
}`
}

func (p mountPoint) remount() sh.Script {
	if p.State != "mounted" && p.Entry.Options != "defaults" {
		return p.command() + " -o " + sh.Word("remount,"+p.Entry.Options) + ` "$point"`
	}
	return p.command() + ` -o remount "$point" || { ` + login.Start + `umount "$point" && ` + sh.Group(p.mount()) + "; }"
}

// Probe prints "mounted" or "unmounted", or "other" if an ephemeral mount has another source.
func (p mountPoint) Probe() sh.Script {
	s := p.prelude() + "mounted || { echo unmounted; exit; }\n"
	if source := sh.Word(p.Entry.Source); p.State == "ephemeral" {
		s += "[ " + source + ` -ef "$point" ] || findmnt -S ` + source + ` -M "$point" >/dev/null || { echo other; exit; }` + "\n"
	}
	return s + "echo mounted"
}

func (p mountPoint) Plan(got string) (c tasks.Change, err error) {
	switch now := strings.TrimSpace(got); {
	case now == "other":
		return c, fmt.Errorf("%s is already mounted from another source than %s", p.Entry.Point, p.Entry.Source)
	case p.State == "unmounted":
		c.Differ("state", now, "unmounted", login.Start+sh.Cmd("umount", p.Entry.Point))
	case p.State == "remounted" || p.State == "ephemeral" && now == "mounted":
		c.Always = true
		c.Add(tasks.Step{Op: tasks.Run, Field: "state", Was: now, Want: "remounted", Do: p.prelude() + p.remount()})
	default:
		c.Differ("state", now, "mounted", p.prelude()+p.mount())
		c.Always = p.State == "ephemeral" // the next run remounts it
	}
	return c, nil
}

func (p mountPoint) Sample() (before, after string) {
	if p.State == "unmounted" {
		return "unmounted\n", "unmounted\n"
	}
	return "unmounted\n", "mounted\n"
}
