package cloudinit

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Schema validates the cloud-configs of seeds with cloud-init, before any
// machine is created. It changes nothing, and fails with a [SchemaError] if one
// is invalid.
//
// At boot, cloud-init only warns about schema errors, and may skip the invalid
// part. Schema tolerates one such error: 0 and 1 as booleans, which cloud-init
// handles correctly.
//
// Scripts, MIME messages and templates are not validated. If Root has no
// cloud-init, the task passes silently, except that in check mode it waits for
// planned changes that might install it.
type Schema struct {
	Name string // distinguishes several Schema tasks on one host; optional

	// Root is a root file system with cloud-init installed, such as an image. It is
	// entered read-only with chroot(8) in a private mount namespace, which requires
	// root. Empty uses the host's cloud-init.
	Root string

	Seeds []NamedSeed
}

// NamedSeed is the seed of a machine.
type NamedSeed struct {
	Machine string
	Seed    Seed
}

var (
	_ tasks.Sampler   = Schema{}
	_ tasks.Secretive = Schema{}
)

// Validate returns an error if Root is not an absolute path, or if Name spans
// lines.
func (s Schema) Validate() error {
	if s.Root != "" && (!path.IsAbs(s.Root) || path.Clean(s.Root) != s.Root) {
		return fmt.Errorf("root %q is not a clean absolute path", s.Root)
	}
	if strings.ContainsAny(s.Name, "\r\n\x00") {
		return fmt.Errorf("name %q must be a single line of text", s.Name)
	}
	return nil
}

// String returns "cloud-init schema", or "cloud-init schema NAME".
func (s Schema) String() string { return strings.TrimSpace("cloud-init schema " + s.Name) }

// Secrets returns the secrets of the seeds.
func (s Schema) Secrets() []sh.Secret {
	var secrets []sh.Secret
	for _, n := range s.Seeds {
		secrets = append(secrets, n.Seed.Secrets()...)
	}
	return secrets
}

// judge runs in cloud-init's Python interpreter, and calls its entry point for
// each text, so that Python starts only once. The texts are never written to
// disk.
const judge = `
import contextlib, io, json, os, re, sys
from cloudinit.cmd.main import main
from cloudinit.version import version_string
version = [int(n) for n in re.findall("[0-9]+", version_string())]
command = ["schema"] if version >= [22, 2] else ["devel", "schema"]
verdicts = []
for text in json.load(sys.stdin):
    config = os.memfd_create("config")
    os.write(config, text.encode())
    said = io.StringIO()
    with contextlib.redirect_stdout(said), contextlib.redirect_stderr(said):
        try:
            status = main(["cloud-init", *command, "--config-file", "/proc/self/fd/%d" % config])
        except SystemExit as end:
            status = end.code
    os.close(config)
    verdicts.append({"valid": not status, "said": said.getvalue().replace("File /proc/self/fd/%d" % config, "it")})
json.dump(verdicts, sys.stdout)
print()
`

// Probe prints the results as JSON, or "none" if cloud-init is not installed.
func (s Schema) Probe() sh.Script {
	texts := []string{}
	for _, f := range s.files() {
		texts = append(texts, f.text)
	}
	list, _ := json.Marshal(texts) // which is always possible
	ask := sh.Script(`"$python" -B -c "$judge"`)
	if s.Root != "" {
		ask = sh.Cmd("unshare", "--mount", "--propagation", "private", "sh", "-c", enter) + ` enter "$root" "$python" "$judge"`
	}
	return sh.Script("root="+sh.Quote(s.Root)+"\njudge="+sh.Quote(judge)+`
program=$root/usr/bin/cloud-init
if ! [ -e "$program" ]; then echo none; exit; fi
read -r python arguments <"$program" || exit
case $python in "#!") python=${arguments%% *} ;; *) python=${python#??} ;; esac
`) + sh.Feed(list, ask)
}

// enter runs judge in a read-only chroot.
const enter = `mount --bind "$1" "$1" && mount -o remount,bind,ro "$1" && mount --rbind /proc "$1/proc" &&
exec chroot "$1" "$2" -B -c "$3"`

// verdict is cloud-init's result for one cloud-config.
type verdict struct {
	Valid bool   `json:"valid"`
	Said  string `json:"said"`
}

// Plan fails if cloud-init refuses one of the cloud-configs, and has nothing
// to do otherwise.
func (s Schema) Plan(got string) (c tasks.Change, err error) {
	if got == "none\n" {
		c.Tentative = "there is no cloud-init in " + path.Join("/", s.Root) + " to validate the cloud-configs"
		return c, nil
	}
	files := s.files()
	var verdicts []verdict
	if err := json.Unmarshal([]byte(got), &verdicts); err != nil || len(verdicts) != len(files) {
		return c, fmt.Errorf("the probe printed %q", got)
	}
	var faults []error
	for i, v := range verdicts {
		if !v.Valid {
			faults = append(faults, files[i].judged(v.Said)...)
		}
	}
	return c, errors.Join(faults...)
}

// Sample simulates a host on which all seeds are valid.
func (s Schema) Sample() (before, after string) {
	verdicts := make([]verdict, len(s.files()))
	for i := range verdicts {
		verdicts[i].Valid = true
	}
	out, _ := json.Marshal(verdicts) // which is always possible
	return string(out) + "\n", string(out) + "\n"
}
