package recordscript_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/transport"
	"github.com/hrun-dev/hrun/runner/transport/faketransport"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// lab is one machine, whose tasks work below dir.
type lab struct {
	t          *testing.T
	root       string // where this machine sees the host's "/"; usually empty
	dir, state string // as the host sees them
	hosts      []string
	variables  string
	options    hostrecord.Options
	apart      string // a host with a state directory of its own, as if on another machine

	shell   []string // the command that starts a shell; nil for a local connection
	prelude string   // that the shell runs first

	mu   sync.Mutex
	sent strings.Builder
}

func newLab(t *testing.T) *lab {
	top, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	l := &lab{t: t, dir: top + "/work", state: top + "/state", hosts: []string{"a"}, variables: "hrun_record=true", shell: []string{"sh"}}
	must(t, os.Mkdir(l.dir, 0o755))
	return l
}

// onlyBusyBox gives the host a root directory with nothing but BusyBox.
func (l *lab) onlyBusyBox() {
	testenv.NeedPrograms(l.t, "busybox")
	testenv.NeedNamespaces(l.t)
	l.root = filepath.Dir(l.dir)
	l.dir = "/work"
	l.state = "/state"
	busybox, err := exec.LookPath("busybox")
	must(l.t, err)
	linked, _ := exec.Command("ldd", busybox).Output() // fails for a static binary
	for _, dir := range []string{"bin", "etc", "proc", "dev", "tmp"} {
		must(l.t, os.Mkdir(l.root+"/"+dir, 0o755))
	}
	for _, f := range append(regexp.MustCompile(`/\S+`).FindAllString(string(linked), -1), busybox) {
		body, err := os.ReadFile(f)
		must(l.t, err)
		must(l.t, os.MkdirAll(l.root+filepath.Dir(f), 0o755))
		must(l.t, os.WriteFile(l.root+f, body, 0o755))
	}
	applets, err := exec.Command(busybox, "--list").Output()
	must(l.t, err)
	for _, name := range strings.Fields(string(applets)) {
		if name != "busybox" {
			must(l.t, os.Symlink(busybox, l.root+"/bin/"+name))
		}
	}
	l.shell = []string{"unshare", "--mount", "--map-root-user", "sh", "-c",
		`mount --rbind /proc "$1/proc" && mount --rbind /dev "$1/dev" && exec chroot "$1" /bin/sh`, "sh", l.root}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (l *lab) path(name string) string { return l.dir + "/" + name }

// sh runs a script in the work directory, on this machine.
func (l *lab) sh(script string) {
	l.t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = l.root + l.dir
	cmd.Env = append(os.Environ(), "record="+l.root+l.state+"/"+hostrecord.Name)
	if out, err := cmd.CombinedOutput(); err != nil {
		l.t.Fatalf("%s: %v\n%s", script, err, out)
	}
}

func (l *lab) Write(sent []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sent.Write(sent)
}

func (l *lab) serve(program io.Reader, stdout, stderr io.Writer) int {
	cmd := exec.Command(l.shell[0], l.shell[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	in, _ := cmd.StdinPipe() // it only fails after the start
	go func() {
		_, _ = io.Copy(in, io.MultiReader(strings.NewReader(l.prelude+"\n"), io.TeeReader(program, l)))
		_ = in.Close()
	}()
	_ = cmd.Run() // its status says all
	return cmd.ProcessState.ExitCode()
}

func (l *lab) run(check bool, r recipes.Recipe) (runner.Result, error) {
	l.t.Helper()
	var text strings.Builder
	hosts := map[string]*faketransport.Host{}
	var o runner.Options
	for _, name := range l.hosts {
		state := l.state
		if name == l.apart {
			state += "." + name
		}
		fmt.Fprintf(&text, "%s ansible_connection=local hrun_state=%s dir=%s %s\n", name, state, l.dir, l.variables)
		hosts[name] = &faketransport.Host{Run: l.serve}
	}
	if l.shell != nil {
		o.Dialers = transport.ByKind{inventory.Local: &faketransport.Dialer{Hosts: hosts}}
	}
	file := filepath.Join(l.t.TempDir(), "hosts.ini")
	must(l.t, os.WriteFile(file, []byte(text.String()), 0o600))
	inv, err := inventory.Load(file)
	must(l.t, err)
	options := l.options
	options.Root = "/"
	ctx := program.WithBuild(l.t.Context(), func(b *program.Build) { b.HostRecord = &options })
	if check {
		return runner.New(inv, o).Check(ctx, r)
	}
	return runner.New(inv, o).Apply(ctx, r)
}

// apply runs a recipe, which must succeed without a warning.
func (l *lab) apply(r recipes.Recipe) runner.Result {
	l.t.Helper()
	result, err := l.run(false, r)
	if err != nil || len(result.Warnings) > 0 {
		l.t.Fatalf("error %v, warnings %q", err, result.Warnings)
	}
	return result
}

type work func(*recipes.Host)

func (w work) Build(p *recipes.Play) error {
	for _, h := range p.Stage("work", p.Inventory.Hosts()).Hosts {
		w(h)
	}
	return nil
}

// playbook returns one with a play that has those lines.
func (l *lab) playbook(lines string) recipes.Recipe {
	file := filepath.Join(l.t.TempDir(), "site.yml")
	must(l.t, os.WriteFile(file, []byte("- hosts: all\n  gather_facts: false\n"+lines), 0o600))
	return playbook.Playbook{Files: []string{file}}
}

func (l *lab) record() *hostrecord.Record {
	l.t.Helper()
	cmd := exec.Command("sh", "-c", string(hostrecord.Read))
	cmd.Env = append(os.Environ(), "hrun_state="+l.root+l.state)
	out, err := cmd.Output()
	must(l.t, err)
	r, err := hostrecord.Parse(string(out))
	must(l.t, err)
	if r.Damaged > 0 {
		l.t.Fatalf("%d damaged lines:\n%s", r.Damaged, out)
	}
	return r
}

func (l *lab) lastLog() hostrecord.Log {
	l.t.Helper()
	logs := l.record().Logs
	if len(logs) == 0 {
		l.t.Fatal("no run is recorded")
	}
	return logs[len(logs)-1]
}

// snapshot has the state of each path below the work directory, by the host's name for it.
type snapshot map[string]hostrecord.State

func (s snapshot) of(name string) hostrecord.State {
	if state, exists := s[name]; exists {
		return state
	}
	return hostrecord.State{Type: hostrecord.Absent}
}

func (l *lab) snapshot() snapshot {
	s := snapshot{}
	must(l.t, filepath.WalkDir(l.root+l.dir, func(name string, _ fs.DirEntry, err error) error {
		if strings.HasPrefix(filepath.Base(name), ".hrun.") { // of a script that was killed
			return fs.SkipDir
		}
		s[strings.TrimPrefix(name, l.root)] = l.stateOf(name)
		return err
	}))
	return s
}

func (l *lab) stateOf(name string) hostrecord.State {
	info, err := os.Lstat(name)
	must(l.t, err)
	raw := info.Sys().(*syscall.Stat_t)
	s := hostrecord.State{Type: hostrecord.Special, Mode: uint32(raw.Mode) & 0o7777}
	if l.root == "" { // otherwise the host maps this user to root
		s.UID = int(raw.Uid)
		s.GID = int(raw.Gid)
	}
	switch {
	case info.IsDir():
		s.Type = hostrecord.Directory
	case info.Mode()&fs.ModeSymlink != 0:
		s.Type = hostrecord.Link
		s.Target, err = os.Readlink(name)
	case info.Mode().IsRegular():
		var body []byte
		body, err = os.ReadFile(name)
		s.Type = hostrecord.File
		s.Digest = fmt.Sprintf("%x", sha256.Sum256(body))
	}
	must(l.t, err)
	return s
}

// mustDescribe checks that the last log has all that differs from a snapshot, with a copy of each old content.
// Unless the run is complete, the log need not know what it has left.
func (l *lab) mustDescribe(before snapshot, complete bool) {
	l.t.Helper()
	after := l.snapshot()
	r := l.record()
	first := map[string]hostrecord.Entry{}
	last := map[string]hostrecord.Entry{}
	for _, log := range r.Logs[max(len(r.Logs)-1, 0):] {
		for _, c := range log.Changes {
			for _, e := range c.Entries {
				if _, seen := first[e.Path]; !seen {
					first[e.Path] = e
				}
				last[e.Path] = e
			}
		}
	}
	for _, name := range slices.Concat(slices.Collect(maps.Keys(before)), slices.Collect(maps.Keys(after))) {
		if _, recorded := first[name]; !recorded && !before.of(name).Same(after.of(name)) {
			l.t.Errorf("%q has changed, but has no entry", name)
		}
	}
	for name, e := range first {
		if !e.Before.Same(before.of(name)) {
			l.t.Errorf("%q was %+v, but the record has %+v", name, before.of(name), e.Before)
		}
		if left := last[name].After; (complete || left.Known()) && !left.Same(after.of(name)) {
			l.t.Errorf("%q is %+v, but the record has %+v", name, after.of(name), left)
		}
		copied := before.of(name)
		copied.Mode &^= 0o6002
		replaced := e.Before.Digest != after.of(name).Digest
		if e.Before.Type == hostrecord.File && (replaced || e.Copy != "") && (e.Copy == "" || !l.stateOf(r.Dir+"/"+e.Copy).Same(copied)) {
			l.t.Errorf("%q has no good copy: %+v", name, e)
		}
	}
}
