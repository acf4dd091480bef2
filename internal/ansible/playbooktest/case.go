package playbooktest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/internal/text/shellwords"
)

// Case is a playbook with its options, which the package comment describes.
type Case struct {
	Area, Name      string
	Container, Soak bool

	path                 string // of the playbook, the archive or the directory
	hosts                []string
	flags                flags
	fails, check, twice  bool
	current, old, legacy bool
	installed, available []string
	uses, needs          []string
	alone, local         bool
	hardened, generated  bool
	moved                bool // to a hardened host; see [Hardened]
	differences          []difference
}

// flags are those of ansible-playbook.
type flags struct {
	words                         []string // as they were given
	playbooks                     []string
	tags, skipTags, extra         []string
	limit, startAt, vaultPassword string
	forceHandlers                 bool
}

// Load returns the cases below a directory that keep accepts.
func Load(t testing.TB, dir string, keep func(Case) bool) []Case {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, "*", "*"))
	must(t, err)
	var cases []Case
	for _, path := range paths {
		if filepath.Ext(path) == ".recorded" {
			continue
		}
		c, err := readCase(path)
		if err != nil {
			t.Errorf("%s: %v", path, err)
		} else if keep(c) {
			cases = append(cases, c)
		}
	}
	return cases
}

func readCase(path string) (Case, error) {
	c := Case{Area: filepath.Base(filepath.Dir(path)), Name: strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), path: path}
	switch filepath.Ext(path) {
	case ".yml", ".txtar":
	case "":
		path = filepath.Join(path, "site.yml")
	default:
		return c, errors.New("a case is a playbook (.yml), an archive (.txtar) or a directory")
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return c, err
	}
	for line := range strings.Lines(string(text)) {
		if option, ok := strings.CutPrefix(line, "# test: "); ok {
			if err := c.set(strings.TrimSpace(option)); err != nil {
				return c, err
			}
		}
	}
	c.old = c.old || c.legacy
	if c.current && c.old {
		return c, errors.New("the option current excludes old and legacy")
	}
	c.Container = c.Container || c.alone || c.hardened || len(c.installed)+len(c.available) > 0
	return c, nil
}

func (c *Case) set(option string) error {
	name, rest, _ := strings.Cut(option, " ")
	switches := map[string]*bool{
		"fails": &c.fails, "check": &c.check, "twice": &c.twice, "current": &c.current, "old": &c.old, "legacy": &c.legacy,
		"container": &c.Container, "alone": &c.alone, "soak": &c.Soak, "hardened": &c.hardened, "local": &c.local,
		"generated": &c.generated,
	}
	lists := map[string]*[]string{"hosts": &c.hosts, "installed": &c.installed, "available": &c.available, "uses": &c.uses, "needs": &c.needs}
	switch {
	case switches[name] != nil && rest == "":
		*switches[name] = true
	case lists[name] != nil:
		*lists[name] = append(*lists[name], strings.Fields(rest)...)
	case name == "flags":
		return c.flags.add(rest)
	case name == "differs" || name == "ends":
		var host string
		if name == "ends" {
			host, rest, _ = strings.Cut(rest, " ")
		}
		m := regexp.MustCompile(`^(.+) => ([a-z,]+) because \S`).FindStringSubmatch(rest)
		if m == nil {
			return fmt.Errorf("%q is not of the form TASK => STATUS because REASON", rest)
		}
		c.differences = append(c.differences, difference{last: host, task: m[1], statuses: strings.Split(m[2], ",")})
	default:
		return fmt.Errorf("unknown option %q", option)
	}
	return nil
}

func (f *flags) add(line string) error {
	words, err := shellwords.Split(line, false)
	if err != nil {
		return err
	}
	f.words = append(f.words, words...)
	set := pflag.NewFlagSet("flags", pflag.ContinueOnError)
	set.StringSliceVarP(&f.tags, "tags", "t", nil, "")
	set.StringSliceVar(&f.skipTags, "skip-tags", nil, "")
	set.StringArrayVarP(&f.extra, "extra-vars", "e", nil, "")
	set.StringVarP(&f.limit, "limit", "l", "", "")
	set.StringVar(&f.startAt, "start-at-task", "", "")
	set.StringVar(&f.vaultPassword, "vault-password-file", "", "")
	set.BoolVar(&f.forceHandlers, "force-handlers", false, "")
	err = set.Parse(f.words)
	f.playbooks = set.Args()
	return err
}

// packages returns those that the case's container has installed.
func (c Case) packages() []string {
	if c.hardened {
		return slices.Concat(c.installed, c.uses, hardenedPackages)
	}
	return c.installed
}

// runs returns how often the case is applied.
func (c Case) runs() int {
	if c.twice {
		return 2
	}
	return 1
}

func (c Case) recordingFile() string {
	if c.moved && exists(c.hardenedRecordingFile()) {
		return c.hardenedRecordingFile()
	}
	return filepath.Join(filepath.Dir(c.path), c.Name+".recorded")
}

// unpack copies the case's files into a new directory. In an archive, a file that starts
// with "#!" is executable.
func (c Case) unpack(t testing.TB, dir string) {
	t.Helper()
	if filepath.Ext(c.path) == "" {
		must(t, os.CopyFS(dir, os.DirFS(c.path)))
		return
	}
	text, err := os.ReadFile(c.path)
	must(t, err)
	files := []txtar.File{{Name: "site.yml", Data: text}}
	if filepath.Ext(c.path) == ".txtar" {
		files = txtar.Parse(text).Files
	}
	for _, f := range files {
		mode := fs.FileMode(0o644)
		if strings.HasPrefix(string(f.Data), "#!") {
			mode = 0o755
		}
		path := filepath.Join(dir, f.Name)
		must(t, os.MkdirAll(filepath.Dir(path), 0o755))
		must(t, os.WriteFile(path, f.Data, mode))
	}
}

// each runs a subtest AREA/NAME for every case. Areas run in parallel, and so do local cases.
// with lists further packages for all containers.
func each(t *testing.T, cases []Case, with []string, test func(*testing.T, Case, *containers)) {
	var areas []string
	debian := &debian{packages: slices.Clone(with)}
	for _, c := range cases {
		areas = append(areas, c.Area)
		debian.packages = slices.Concat(debian.packages, c.packages(), c.available)
	}
	for _, area := range slices.Compact(areas) {
		t.Run(area, func(t *testing.T) {
			t.Parallel()
			shared := &containers{area: t, debian: debian, with: with, running: map[string]machine{}}
			for _, c := range cases {
				if c.Area != area {
					continue
				}
				t.Run(c.Name, func(t *testing.T) {
					if !c.Container {
						t.Parallel()
					}
					test(t, c, shared)
				})
			}
		})
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
