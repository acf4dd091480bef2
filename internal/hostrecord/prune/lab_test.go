package prune_test

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
)

func TestMain(m *testing.M) { testenv.Main(m) }

// lab is a project, and one local machine whose files are below {{ r }}. The inventory calls it a.
type lab struct {
	*testing.T
	project, root, state string

	playbook string // that runs
	extra    []string
	options  runner.Options
	recipe   recipes.Recipe // replaces the playbook; may be nil

	compiled []program.CompiledRole // see [lab.withoutSource]
}

func newLab(t *testing.T) *lab {
	t.Parallel()
	return labIn(t, t.TempDir())
}

func labIn(t *testing.T, dir string) *lab {
	l := &lab{T: t, project: dir + "/project", root: dir + "/root", state: dir + "/state", playbook: "site.yml"}
	l.must(os.MkdirAll(l.root, 0o755))
	l.hosts("a")
	return l
}

func (l *lab) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

// hosts gives the machine some names.
func (l *lab) hosts(names ...string) {
	l.write("hosts", fmt.Sprintf("%s\n[all:vars]\nansible_connection=local\nr=%s\nhrun_state=%s\nhrun_record=shop\n", strings.Join(names, "\n"), l.root, l.state))
}

func (l *lab) write(name, text string) {
	l.Helper()
	if !filepath.IsAbs(name) {
		name = filepath.Join(l.project, name)
	}
	l.must(os.MkdirAll(filepath.Dir(name), 0o755))
	l.must(os.WriteFile(name, []byte(text), 0o644))
}

var fileTask = regexp.MustCompile(`FILE\((.*?)\)`)

// expand replaces FILE(NAME) with a module that writes a file of the machine.
func expand(text string) string {
	return fileTask.ReplaceAllString(text, `copy: {content: "x", dest: "{{ r }}/$1"}`)
}

// tasks writes the playbook, unless the text is one, with one play for all hosts.
func (l *lab) tasks(text string) {
	if !strings.HasPrefix(text, "- ") {
		text = "- {hosts: all, gather_facts: false, tasks: [" + text + "]}"
	}
	l.write(l.playbook, expand(text)+"\n")
}

// settings are those of one run.
type settings struct {
	runner.Options
	record hostrecord.Options
}

func (l *lab) job(change ...func(*settings)) (context.Context, *runner.Job) {
	l.Helper()
	inv, err := inventory.Load(filepath.Join(l.project, "hosts"))
	l.must(err)
	inv, err = inv.WithExtra(l.extra...)
	l.must(err)
	book := filepath.Join(l.project, l.playbook)
	options := settings{l.options, hostrecord.Options{Root: filepath.Dir(book), Run: hostrecord.Run{Sources: []string{filepath.Base(book)}}}}
	for _, f := range change {
		f(&options)
	}
	ctx := program.WithBuild(l.Context(), func(b *program.Build) {
		b.HostRecord = &options.record
		b.Roles = l.compiled
	})
	recipe := l.recipe
	if recipe == nil {
		recipe = playbook.Playbook{Files: []string{book}}
	}
	job, err := runner.New(inv, options.Options).Prepare(ctx, recipe)
	l.must(err)
	return ctx, job
}

func (l *lab) apply(change ...func(*settings)) runner.Result {
	l.Helper()
	ctx, job := l.job(change...)
	result, err := job.Apply(ctx)
	l.must(err)
	return result
}

func (l *lab) check(change ...func(*settings)) runner.Result {
	l.Helper()
	ctx, job := l.job(change...)
	result, err := job.Check(ctx)
	l.must(err)
	return result
}

func prunes(o *settings)   { o.record.Prune = true }
func consents(o *settings) { o.AllowDestroy = true }

var leftoverWarning = regexp.MustCompile(`no task describes the \w+ (.*) any more.*?(?:; it is not pruned: (.*?)(?:; --prune-path .*)?)?$`)

// listed returns the leftovers that a check names, each with the reason if it is kept.
func (l *lab) listed(change ...func(*settings)) string {
	l.Helper()
	var all []string
	for _, w := range l.check(change...).Warnings {
		m := leftoverWarning.FindStringSubmatch(w)
		switch {
		case strings.Contains(w, "remove the old claims"): // see [lab.removeOtherOwner]
		case m == nil && strings.Contains(w, "leftover"):
			all = append(all, w)
		case m == nil:
		case m[2] == "":
			all = append(all, strings.TrimPrefix(m[1], l.root+"/"))
		default:
			all = append(all, strings.TrimPrefix(m[1], l.root+"/")+" ("+strings.ReplaceAll(m[2], l.root+"/", "")+")")
		}
	}
	return strings.Join(all, ", ")
}

// tree returns what the machine has, by relative path.
func (l *lab) tree() map[string]string {
	l.Helper()
	all := map[string]string{}
	l.must(filepath.WalkDir(l.root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == l.root {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		value, _ := os.Readlink(name)
		if info.Mode().IsRegular() {
			content, _ := os.ReadFile(name)
			value = string(content)
		}
		all[strings.TrimPrefix(name, l.root+"/")] = fmt.Sprint(info.Mode(), " ", strings.ReplaceAll(value, l.root, ""))
		return nil
	}))
	return all
}

// pruned applies with pruning, and returns the paths that are gone afterwards.
func (l *lab) pruned() string {
	l.Helper()
	before := l.tree()
	l.apply(prunes, consents)
	return missing(before, l.tree())
}

func missing(before, after map[string]string) string {
	var gone []string
	for name := range before {
		if _, has := after[name]; !has {
			gone = append(gone, name)
		}
	}
	slices.Sort(gone)
	return strings.Join(gone, ", ")
}

func (l *lab) expect(what, got, want string) {
	l.Helper()
	if got != want {
		l.Errorf("%s: got %q, want %q", what, got, want)
	}
}
