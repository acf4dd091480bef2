package pip

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/pycompat/pyreq"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// pip takes a package for installed as long as its metadata is there, and does not always undo a failure. Other
// installers leave packages that look just as incomplete, so they are only examined while a marker shows an interruption.

// markerName ends in the version of its format. The file says what was running: "pip" or "venv".
const markerName = "pip-unfinished-1"

// syncMarker lets the marker survive a power loss, as some of pip's files may.
const syncMarker = atomicwrite.Sync + ` "$marker" "${marker%/*}"`

func (p Packages) marker() sh.Script {
	if p.Virtualenv != "" {
		return sh.Word(path.Join(p.Virtualenv, ".hrun-"+markerName))
	}
	return `"${hrun_state:-/dev/null}"/` + sh.Word(strings.ReplaceAll(p.python(), "/", "_")+"-"+markerName)
}

// examine is a Python program that takes the marker and a command:
//
//	list          prints the packages of an [interruption]
//	tidy          also removes the stashed metadata of replaced packages, which pip may take for the real one
//	forget        removes the metadata of the partial ones
//	restore NAME  puts back the metadata of a stashed one
//
// It only looks where pip installs. pip writes INSTALLER last, and replaces the first letter of what it sets aside.
const examine = `import csv, os, re, shutil, site, sys, sysconfig
since, command = os.stat(sys.argv[1]).st_mtime, sys.argv[2:]
def read(at, name):
    try:
        with open(os.path.join(at, name), "rb") as f:
            return getattr(os, "fsdecode", str)(f.read())
    except EnvironmentError:
        return ""
def lacks_scripts(at):
    sections = re.findall(r"^\[(?:console|gui)_scripts\](.*?)(?=^\[|\Z)", read(at, "entry_points.txt"), re.M | re.S)
    scripts = re.findall(r"^\s*([^\s=#]+)\s*=", "".join(sections), re.M)
    places = sysconfig.get_path("scripts"), os.path.join(site.getuserbase(), "bin")
    return any(not any(os.path.lexists(os.path.join(place, s)) for place in places) for s in scripts)
def has_gone(path):
    if os.path.lexists(path):
        return False
    parent = os.path.dirname(path)
    return os.stat(parent).st_mtime >= since if os.path.exists(parent) else has_gone(parent)
def lacks_files(at):
    files = (row[0] for row in csv.reader(read(at, "RECORD").splitlines()) if row)
    return any(not f.endswith(".pyc") and has_gone(os.path.join(os.path.dirname(at), f)) for f in files)
def name_of(at):
    field = re.search(r"^Name: *(\S+)", read(at, "METADATA"), re.M)
    return re.sub(r"[-_.]+", "-", field.group(1) if field else os.path.basename(at).split("-")[0]).lower()
tops = [sysconfig.get_path("purelib"), sysconfig.get_path("platlib")] + [site.getusersitepackages()] * bool(site.ENABLE_USER_SITE)
tops = sorted(set(os.path.realpath(top) for top in tops if os.access(top, os.R_OK)))
found = [os.path.join(top, n) for top in tops for n in sorted(os.listdir(top)) if n.endswith(".dist-info")]
present = [at for at in found if not os.path.basename(at).startswith("~")]
names = set(map(name_of, present))
for at in found:
    name = name_of(at)
    if at not in present:
        kind = os.stat(at).st_ctime >= since and ("replaced" if name in names else read(at, "RECORD") and "stashed")
    elif not os.path.exists(at + "/INSTALLER"):
        kind = os.stat(at).st_mtime >= since and (not read(at, "RECORD") or lacks_files(at) or lacks_scripts(at)) and "partial"
    else:
        kind = read(at, "INSTALLER").strip() == "pip" and not read(at, "direct_url.json") and lacks_files(at) and "damaged"
    if (kind, command) in (("replaced", ["tidy"]), ("partial", ["forget"])):
        shutil.rmtree(at)
    elif kind and command in (["list"], ["tidy"]):
        print(kind + " " + name)
    elif kind == "stashed" and command == ["restore", name]:
        version = os.path.basename(at).rsplit("-", 2)[-2]
        os.rename(at, os.path.join(os.path.dirname(at), name.replace("-", "_") + "-" + version + "-info"))
        break
`

func (p Packages) examine(command ...string) sh.Script {
	return sh.Cmd(p.python(), "-B", "-c", examine) + " " + p.marker() + " " + sh.Cmd(command[0], command[1:]...)
}

func (p Packages) probeInterruption() sh.Script {
	return "if [ -e " + p.marker() + ` ]; then echo "interrupted $(cat ` + p.marker() + `)" && ` + p.examine("list") + "; fi"
}

// interruption is what a killed command has left, with normalized names. The zero value is nothing.
type interruption struct {
	command string   // "pip" or "venv"
	partial []string // their installation has begun
	damaged []string // their removal has begun
	stashed []string // their removal has reached the metadata
}

func readInterruption(got string) (left interruption) {
	for line := range strings.Lines(got) {
		switch kind, rest, _ := strings.Cut(strings.TrimSpace(line), " "); kind {
		case "interrupted":
			left.command = rest
		case "partial":
			left.partial = append(left.partial, rest)
		case "damaged":
			left.damaged = append(left.damaged, rest)
		case "stashed":
			left.stashed = append(left.stashed, rest)
		}
	}
	return left
}

func (left interruption) isPipBroken() bool {
	return left.command == "venv" || slices.Contains(left.partial, "pip")
}

// marked runs pip, and leaves the marker if that is killed. One from before stays while anything is left to repair. So does
// a new one after a failure, but not for missing files: pip has put back those that it had removed.
func (p Packages) marked(pip sh.Script) sh.Script {
	return sh.Subshell(`marker=` + p.marker() + ` earlier= left= status=0
tidy() { cd / && ` + p.examine("tidy") + `; }
if [ -e "$marker" ]; then
	earlier=1
	tidy >/dev/null || exit
else
	{ mkdir -p "${marker%/*}" && echo pip >"$marker" && ` + syncMarker + `; } 2>/dev/null || :
fi
` + pip + ` || status=$?
[ $status -le 128 ] || exit $status
if [ -n "$earlier" ]; then
	left=$(tidy)
elif [ $status != 0 ] && [ -e "$marker" ]; then
	left=$(tidy | sed '/^damaged /d')
fi
[ -n "$left" ] || rm -f "$marker"
exit $status`)
}

// create also completes an environment whose creation was interrupted.
func (p Packages) create(left interruption) sh.Script {
	var forget sh.Script
	if left.isPipBroken() {
		forget = "cd / && " + p.examine("forget")
	}
	return sh.Lines(forget, sh.Subshell(`marker=`+p.marker()+` status=0
mkdir -p "${marker%/*}" && echo venv >"$marker" || exit
`+syncMarker+` 2>/dev/null || :
`+sh.Cmd(cmp.Or(p.Python, "python3"), "-m", "venv", p.Virtualenv)+` >&2 || status=$?
[ $status -gt 128 ] || rm -f "$marker"
exit $status`))
}

// planRepair deals with what an interruption has left, and takes the partial packages out of those that are installed.
// It returns the requirements that need one of those. Nothing is fetched that the task does not need.
func (p Packages) planRepair(c *tasks.Change, installed pyreq.Installed, left interruption) (needsInstall []string) {
	for _, text := range p.Names {
		if slices.ContainsFunc(left.partial, func(name string) bool { return installed.Needs(requirement(text), name) }) {
			needsInstall = append(needsInstall, text)
		}
	}
	for _, name := range left.stashed {
		if mentions(p.Absent, name) {
			c.Differ(name, "partly removed", "absent", "cd / && "+p.examine("restore", name)+" && "+p.marked(p.uninstall(name)))
		}
	}
	for _, name := range left.damaged {
		if slices.ContainsFunc(p.Names, func(text string) bool { return installed.Needs(requirement(text), name) }) {
			version := installed[name].Version
			c.Differ(name, "partly removed", version, p.marked(p.install("--ignore-installed", "--no-deps", name+"=="+version)))
		}
	}
	if !left.isPipBroken() { // otherwise see [Packages.create]
		c.Differ("partly installed", strings.Join(left.partial, " "), "", p.discard(left.partial, installed))
	}
	for _, name := range left.partial {
		delete(installed, name)
	}
	return needsInstall
}

// discard lets pip see that partial packages are missing. It only removes the files of unwanted ones, since a
// service may be using the others.
func (p Packages) discard(partial []string, installed pyreq.Installed) sh.Script {
	var steps []sh.Script
	for _, name := range partial {
		isOtherVersion := func(text string) bool { return requirement(text).Name == name && !installed.Has(requirement(text)) }
		if mentions(p.Absent, name) || slices.ContainsFunc(p.Names, isOtherVersion) {
			steps = append(steps, sh.Group(p.uninstall(name)+" || :")) // it fails if the list of files is still missing
		}
	}
	return p.marked(sh.Lines(append(steps, "cd /", p.examine("forget"))...))
}

func requirement(text string) pyreq.Requirement {
	r, _ := pyreq.Parse(text) // see [Packages.Validate]
	return r
}

func mentions(texts []string, name string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return requirement(text).Name == name })
}
