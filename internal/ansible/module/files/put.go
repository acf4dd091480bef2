package files

import (
	"cmp"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/fileattr"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// put is the task that gives a file its whole content.
type put struct {
	Dest   hostfile.Path
	Into   string // the name of the file if Dest is a directory; if empty, that is an error
	Body   body
	Writer writer
	Follow bool // write to what a link at Dest leads to, in place of replacing the link
	Keep   bool // leave an existing file alone
	Blind  bool `definition:"-"` // replace a file that cannot be read

	From     hostfile.Path // a file on the host, in place of Body
	Preserve bool          // take the mode of From
	Checksum string        // the SHA-1 digest that the content must have

	NewMode    fileattr.Mode // for a new file, unless the attributes have a mode
	Remode     bool          `definition:"-"` // NewMode is also for a file whose content is replaced
	Modified   string        // the time to set on writing, for touch -d
	SourceTime string        `definition:"-"` // the same, if it differs between checkouts
}

func (p put) String() string { return "file " + p.Dest.String() }

// Secrets implements [tasks.Secretive].
func (p put) Secrets() []sh.Secret {
	if !p.Body.Secret || p.Body.Text == "" {
		return nil
	}
	return []sh.Secret{sh.NewSecret(p.Body.Text)}
}

func (p put) remote() bool { return p.From != hostfile.Path{} }

func (p put) look() hostfile.Look {
	l := p.Writer.look(p.Dest)
	l.Into, l.Follow = p.Into, p.Follow
	if !p.Keep {
		l.Sums, l.Unless, l.Preview = []string{"sha256"}, p.Body.SHA256, p.remote() || p.Body.printable() && !p.Body.Secret
		l.Size, l.Blind = p.Body.Size, p.Blind
		l.Caller = p.Blind && p.Writer.Attributes.Mode.OfNew(hostfile.UsualUmask, false)&0o400 == 0
	}
	return l
}

func (p put) Probe() sh.Script {
	if !p.remote() {
		return p.look().Probe()
	}
	return sh.Lines(sh.Subshell(p.look().Probe()), sh.Subshell(p.source().Probe()))
}

func (p put) source() hostfile.Look {
	return hostfile.Look{Path: p.From, Follow: true, Sums: []string{"md5", "sha1", "sha256"}, Preview: true}
}

// Similar implements [module.Similar]: without a preview, the probe is the same for any content.
func (p put) Similar() tasks.Task {
	p.Body = bodyOf("")
	p.Body.Secret = true
	return p
}

func (p put) Question() tasks.Question {
	if p.remote() {
		return tasks.Question{}
	}
	return p.look().Question(p.Probe(), "")
}

// parse returns the destination, and the task with the body and mode of a remote source.
func (p put) parse(got string) (hostfile.File, put, error) {
	f, rest, err := hostfile.Parse(got)
	if err != nil || !p.remote() {
		return f, p, err
	}
	source, _, err := hostfile.Parse(rest)
	switch {
	case err != nil:
		return f, p, err
	case !source.Final.Exists():
		return f, p, failf("src %s not found", source.Path)
	case source.Final.Kind == hostfile.Regular && strings.HasSuffix(source.Path, "/"):
		return f, p, failf("src %s not found: it is not a directory", source.Path)
	case source.Final.Kind == hostfile.Special:
		return f, p, failf("src %s is not a regular file, so it cannot be copied", source.Path)
	}
	p.Body, p.Writer.Clone, p.Writer.SourceMode = remoteBody(source), true, p.cloneMode(source.Final)
	if p.Preserve {
		p.Writer.Attributes.Mode = fileattr.Exactly(source.Final.Mode)
	}
	return f, p, nil
}

// cloneMode returns the permissions that a copy takes from a file on the host. The copy starts as
// root's, so a set-ID bit of another account would grant root's rights.
func (p put) cloneMode(source hostfile.Status) uint32 {
	mode := source.Mode
	if source.UID != 0 && !p.Preserve {
		mode &^= 0o4000
	}
	if source.GID != 0 && !p.Preserve {
		mode &^= 0o2000
	}
	return p.Writer.Attributes.OnceOwned(hostfile.Status{Mode: mode, User: "root", Group: "root"})
}

// writer returns the writer for a change of the content.
func (p put) writer(f hostfile.File) writer {
	if f.Final.Kind != hostfile.Regular || p.Remode {
		p.Writer.Attributes.Mode = cmp.Or(p.Writer.Attributes.Mode, p.NewMode)
	}
	return p.Writer
}

// tree reports whether the remote source has turned out to be a directory, for which there
// are other tasks.
func (p put) tree() bool { return p.Body.SHA256 == "" }

func (p put) Plan(got string) (c tasks.Change, err error) {
	probe := p.Probe
	f, p, err := p.parse(got)
	if err != nil || p.tree() {
		return c, err
	}
	if f.Dangling {
		f.Final = f.Status
	}
	var settles bool
	switch old := f.Final; {
	case old.Kind == hostfile.Directory && p.Into == "":
		return c, failf("dest is a directory; with content, it must name a file")
	case p.Keep && old.Exists():
		return c, nil
	case p.Checksum != "" && p.Checksum != p.Body.SHA1:
		return c, failf("the content's SHA-1 differs from checksum, so nothing was copied").with("checksum", p.Body.SHA1).with("expected_checksum", p.Checksum)
	case old.Kind == hostfile.Directory, old.Kind == hostfile.Special:
		return c, failf("dest %s is not a regular file", f.Path)
	case old.Kind == hostfile.Regular && f.Sums["sha256"] == p.Body.SHA256:
		c, settles = p.Writer.Attributes.Plan(f)
		p.Writer.markPrivate(c.Steps, f, p.Body)
	default:
		c, settles = p.writer(f).plan(probe, f, p.Body)
		unread := old.Kind == hostfile.Regular && f.Sums["sha256"] == ""
		if (unread || len(f.Account) > 0) && p.writer(f).mode(f)&0o400 == 0 { // only root could read the new file
			settles = false
		}
		if unread || !settles {
			c.Write = nil
		}
		modified := cmp.Or(p.Modified, p.SourceTime)
		c.Steps[0].Do = sh.Lines(c.Steps[0].Do, module.If(modified != "", "TZ=UTC0 "+sh.Cmd("touch", "-d", modified, old.At)))
	}
	if !settles {
		c = hostfile.Unverified(c, probe())
	}
	if f.Final.Orphan {
		return orphaned(c, got, failf("directory %s does not exist; create it first", path.Dir(f.Path)))
	}
	return c, p.Writer.Attributes.Unknown(f)
}

func (p put) Sample() (before, after string) {
	before, after = hostfile.Sample(p.Dest, 0, "", ""), p.Writer.Attributes.Sample(p.Dest, hostfile.Regular)
	if !p.remote() {
		return before, after + "sum sha256 " + p.Body.SHA256 + "\n"
	}
	sum := "sum sha256 " + bodyOf("").SHA256 + "\n"
	source := hostfile.Sample(p.From, 0o100644, "", "") + sum
	return before + source, after + sum + source
}
