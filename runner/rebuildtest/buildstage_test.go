package rebuildtest_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// namedCopy sends each host a file that its first stage makes, under a name from the host's parameters.
type namedCopy struct {
	Dir      string
	Name     string `hrun:"required"`
	Script   sh.Script
	Prepares bool // the hosts, before the build
}

func (r namedCopy) Build(p *recipes.Play) error {
	a := &artifact{dir: r.Dir}
	if r.Prepares {
		p.Stage("prepare", recipes.Must(p.Inventory.Match("a")), adding(a.run("touch prepared")))
	}
	a.locally(p, "build", a.run(r.Script))
	text, err := os.ReadFile(r.Dir + "/app-" + r.Name)
	if err != nil {
		return err
	}
	return p.On("a,b", adding(file.Content{Path: r.Dir + "/out/" + r.Name, Body: string(text)}))
}

func TestMissingFileOfEachVariantIsAwaited(t *testing.T) {
	t.Parallel()
	for _, existing := range []string{"neither", "app-a", "app-b"} {
		a := newArtifact(t, nil)
		a.write(existing, "old")
		hosts := clientHosts(t, "control", `a copy="{'name': 'a'}"`, `b copy="{'name': 'b'}"`)
		apply := func(script sh.Script) error {
			_, err := runner.New(hosts, runner.Options{}).Apply(t.Context(), recipes.Bind("copy", namedCopy{Dir: a.dir, Script: script}))
			return err
		}
		err := apply("true")
		if !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("with %s, and a build that makes nothing: %v", existing, err)
		}
		err = apply("printf A >app-a; printf B >app-b")
		if err != nil {
			t.Fatalf("with %s: %v", existing, err)
		}
		a.expectFile("out/a", "A")
		a.expectFile("out/b", "B")
	}
}

func TestParameterErrorPrecedesAnAwaitedFile(t *testing.T) {
	t.Parallel()
	for _, b := range []string{`b copy="{'name': 'b', 'prot': 1}"`, "b"} {
		a := newArtifact(t, nil)
		hosts := clientHosts(t, "control", `a copy="{'name': 'a'}"`, b)
		r := namedCopy{Dir: a.dir, Script: "touch app-a app-b", Prepares: true}
		_, err := runner.New(hosts, runner.Options{}).Apply(t.Context(), recipes.Bind("copy", r))
		if err == nil || !a.lacks("prepared") {
			t.Errorf("%s: a host was changed, or there is no error: %v", b, err)
		}
	}
}

func TestBuildThatTagsLeaveOutWarns(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		tags   []string // of the build stage
		filter recipes.Filter
		warns  bool
	}{
		"untagged":          {nil, recipes.Filter{Tags: []string{"app"}}, true},
		"always":            {[]string{recipes.Always}, recipes.Filter{Tags: []string{"app"}}, false},
		"with its own tag":  {[]string{"build"}, recipes.Filter{Tags: []string{"app"}}, false},
		"selected":          {nil, recipes.Filter{Tags: []string{"app", "untagged"}}, false},
		"skipped by a name": {nil, recipes.Filter{SkipTags: []string{"untagged"}}, false},
	} {
		a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
			a.locally(p, "build", a.run("printf new >app"))
			p.Stages[0].Tags = c.tags
			upload := file.Upload{Path: a.dir + "/out/app", Source: recipes.Must(file.Local(a.dir + "/app"))}
			return p.On("web", recipes.Tagged(adding(upload), "app"))
		})
		a.write("app", "old")
		result, err := runner.New(clientHosts(t, "control", "web"), runner.Options{Filter: c.filter}).Apply(t.Context(), a)
		if err != nil || strings.Contains(fmt.Sprint(result.Warnings), "stage build is skipped") != c.warns {
			t.Errorf("%s: warnings %q, error %v", name, result.Warnings, err)
		}
	}
}

func TestCheckExpectsAMissingFileFromTheLatestLocalChange(t *testing.T) {
	t.Parallel()
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "prepare", command.Run{Name: "tidy up", Script: "true"})
		a.locally(p, "build", a.compile(""))
		return a.ship(p)
	})
	var why error
	_, err := recipes.Must(a.client.Prepare(t.Context(), a)).Check(t.Context(), report.Func(func(e report.Event) {
		if e.Task == "stages that need app" {
			why = e.Err
		}
	}))
	if err != nil || !strings.Contains(fmt.Sprint(why), "command script") {
		t.Errorf("the file waits because %v; error: %v", why, err)
	}
}
