// Package playtest runs projects twice, once with the role app in YAML and once with its port, and
// compares what they leave on the host. All ports are compiled into one program. To repeat one project:
//
//	go test ./cmd/hrun/internal/convert/playtest -seeds 17-17
package playtest

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert"
	"github.com/hrun-dev/hrun/internal/ansible/project"
	"github.com/hrun-dev/hrun/internal/dev/soak"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/localos/paths"
)

var seeds = flag.String("seeds", "", "the random projects to try, as FIRST-LAST")

func TestMain(m *testing.M) { testenv.Main(m) }

// site is a project, whose tasks write only below the variable root.
type site struct {
	name  string
	files map[string]string // those below port/ replace the conversion of roles/app
	runs  []run
}

// run is one application of a playbook.
type run struct {
	args []string

	// The port may fail where the role does not, before it or a rescue has changed anything, with one of these
	// texts in its output. With mustRefuse, it has to.
	refusals   []string
	mustRefuse bool
}

func TestPortsDoInAPlayWhatTheirRolesDo(t *testing.T) {
	sites := writtenSites(t)
	first := soak.Random(t).IntN(1 << 20)
	last := first + soak.Cases(6, 200) - 1
	if *seeds != "" {
		_, err := fmt.Sscanf(*seeds, "%d-%d", &first, &last)
		must(t, err)
	}
	for seed := first; seed <= last; seed++ {
		sites = append(sites, randomSite(uint64(seed)))
	}
	dir := paths.Real(t.TempDir())
	program := compile(t, dir, sites)
	var equal, refused atomic.Int32
	t.Cleanup(func() {
		if soak.Cases(0, 1) > 0 {
			soak.Progress(t, fmt.Sprintf("%d runs were equal, and %d refused", equal.Load(), refused.Load()))
		}
	})
	for _, s := range sites {
		compare := func(t *testing.T) {
			for _, r := range s.runs {
				role := apply(t, program, filepath.Join(dir, s.name, "yaml"), r)
				port := apply(t, program, filepath.Join(dir, s.name, "go"), r)
				switch {
				case role.files == "" && !role.failed:
					t.Errorf("%s does nothing:\n%s", r.args, role.output)
				case port.files == role.files && port.failed == role.failed && !r.mustRefuse:
					equal.Add(1)
				case r.isRefusedIn(port), failsEarlier(port, role):
					refused.Add(1)
				default:
					t.Errorf("%s: the role has left\n%s%s\nand the port\n%s%s\n%s", r.args, role.files, role.output, port.files, port.output, s)
				}
			}
		}
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			compare(t)
			if s.name == "loops" {
				port := filepath.Join(dir, s.name, "go/roles/app")
				must(t, os.RemoveAll(port))
				write(t, port+"/doc.go", "package app\n") // a playbook needs some Go file
				t.Run("without source", compare)
			}
		})
	}
	if soak.Cases(0, 1) > 0 { // each needs a link of its own
		for _, s := range sites[:min(len(sites), 12)] {
			command(t, dir, "go", "test", "./"+s.name+"/go/roles/app")
		}
	}
}

func (r run) isRefusedIn(o outcome) bool {
	isNamed := slices.ContainsFunc(r.refusals, func(text string) bool { return strings.Contains(o.output, text) })
	return isNamed && o.stoppedBeforeChanges()
}

func (o outcome) stoppedBeforeChanges() bool {
	return o.failed && !strings.Contains(o.files, "by-app") && !strings.Contains(o.files, "rescued")
}

// failsEarlier reports whether the port has stopped at an error in a template, which the role has met later.
func failsEarlier(port, role outcome) bool {
	_, cause, inRun := strings.Cut(port.output, "cause:")
	if !inRun {
		_, cause, _ = strings.Cut(port.output, "role app on host:")
	}
	cause, _, _ = strings.Cut(strings.TrimSpace(cause), "\n")
	return strings.HasPrefix(cause, "templates/") && strings.Contains(role.output, cause) && port.stoppedBeforeChanges()
}

func (s site) String() string {
	archive := &txtar.Archive{}
	for name, text := range s.files {
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(text)})
	}
	slices.SortFunc(archive.Files, func(a, b txtar.File) int { return strings.Compare(a.Name, b.Name) })
	return string(txtar.Format(archive))
}

// writtenSites reads testdata. Each line of an archive's comment is a run: its arguments, separated by
// two blanks, and after " => " the text with which the port must refuse it.
func writtenSites(t *testing.T) (all []site) {
	names, err := filepath.Glob("testdata/*.txtar")
	must(t, err)
	for _, name := range names {
		archive, err := txtar.ParseFile(name)
		must(t, err)
		s := site{name: strings.TrimSuffix(filepath.Base(name), ".txtar"), files: map[string]string{}}
		for _, f := range archive.Files {
			s.files[f.Name] = string(f.Data)
		}
		for line := range strings.Lines(string(archive.Comment)) {
			args, refusal, refuses := strings.Cut(strings.TrimSpace(line), " => ")
			if args == "" || args[0] == '#' {
				continue
			}
			r := run{args: strings.Split(args, "  "), mustRefuse: refuses}
			if refuses {
				r.refusals = []string{refusal}
			}
			s.runs = append(s.runs, r)
		}
		all = append(all, s)
	}
	return all
}

// compile writes each site below dir as NAME/yaml and NAME/go, and returns an hrun that has all ports.
func compile(t *testing.T, dir string, sites []site) (program string) {
	const hrun = "github.com/hrun-dev/hrun"
	var imports, roles string
	for _, s := range sites {
		port := filepath.Join(dir, s.name, "go/roles/app")
		s.write(t, filepath.Join(dir, s.name), port)
		imports += fmt.Sprintf("import %s \"sites/%[1]s/go/roles/app\"\n", s.name)
		roles += fmt.Sprintf("cli.OfRole(%s.Defaults, cli.Source{Dir: %q}),\n", s.name, port)
	}
	clone := paths.Abs("../../../../..")
	mod, err := os.ReadFile(clone + "/go.mod")
	must(t, err)
	sums, err := os.ReadFile(clone + "/go.sum")
	must(t, err)
	write(t, dir+"/go.mod", strings.Replace(string(mod), hrun, "sites", 1)+fmt.Sprintf("require %s v0.0.0\nreplace %[1]s => %q\n", hrun, clone))
	write(t, dir+"/go.sum", string(sums))
	write(t, dir+"/main.go", fmt.Sprintf("package main\nimport \"os\"\nimport \"%s/cmd/hrun/cli\"\n%sfunc main() { os.Exit(cli.Main(\n%s)) }\n", hrun, imports, roles))
	command(t, dir, "go", "build", "-ldflags=-s", "-o", "hrun", ".")
	return dir + "/hrun"
}

func (s site) write(t *testing.T, dir, port string) {
	for name, text := range s.files {
		if own, isPort := strings.CutPrefix(name, "port/"); isPort {
			write(t, filepath.Join(port, own), text)
			continue
		}
		write(t, filepath.Join(dir, "yaml", name), text)
		if !strings.HasPrefix(name, "roles/app/") {
			write(t, filepath.Join(dir, "go", name), text)
		}
	}
	if s.files["port/role.go"] != "" {
		return
	}
	converted, err := convert.Role(dir+"/yaml/roles/app", convert.Options{Loader: project.NewLoader(project.Options{})})
	if err != nil {
		t.Fatalf("%s: %v\n%s", s.name, err, s)
	}
	for _, f := range converted.Files {
		write(t, filepath.Join(port, f.Name), string(f.Data))
		if f.Name == "role.go" || f.Name == "vars.go" {
			s.files["port/"+f.Name] = string(f.Data) // for the report of a difference
		}
	}
}

type outcome struct {
	failed        bool
	files, output string
}

// apply runs a playbook on a new host.
func apply(t *testing.T, program, project string, r run) (o outcome) {
	dir := paths.Real(t.TempDir())
	root := dir + "/root"
	must(t, os.Mkdir(root, 0o755))
	write(t, dir+"/hosts", fmt.Sprintf("host ansible_connection=local root=%s hrun_state=%s/state\n", root, dir))
	cmd := exec.CommandContext(t.Context(), program, append([]string{"apply", "-i", dir + "/hosts"}, r.args...)...)
	cmd.Dir = project
	output, err := cmd.CombinedOutput()
	if !errors.As(err, new(*exec.ExitError)) {
		must(t, err)
	}
	o.failed, o.output = err != nil, string(output)
	must(t, fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		text, _ := os.ReadFile(filepath.Join(root, name)) // a directory has none
		o.files += fmt.Sprintf("%s %s %q\n", name, info.Mode(), strings.ReplaceAll(string(text), root, "ROOT"))
		return nil
	}))
	return o
}

func command(t *testing.T, dir string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir = dir
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(text), 0o644))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
