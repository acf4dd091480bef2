package rebuildtest_test

import (
	"crypto/rand"
	"errors"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

func (a *artifact) cleanAndCompile(p *recipes.Play) error {
	a.locally(p, "build", a.compile("echo done >>report"))
	return errors.Join(os.RemoveAll(a.dir+"/dist"), os.MkdirAll(a.dir+"/dist", 0o755), os.WriteFile(a.dir+"/report", nil, 0o644))
}

// It must not run in parallel, since it needs the trace.
func TestBuildThatEmptiesItsOutput(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return errors.Join(a.cleanAndCompile(p), a.onWeb(p, func(h *recipes.Host) { h.Do(a.run("cp -R dist/. out")) }))
	})
	a.expectNoWarning()
	a.expectFile("out/app", a.text()+"\n")
	a.expectFile("report", "done\n")
}

func TestBuildThatEmptiesItsOutputAndTestsAFileStops(t *testing.T) {
	for name, send := range map[string]func(*artifact) tasks.Task{
		"script": func(a *artifact) tasks.Task { return a.run("sh publish.sh") },
		"tree": func(a *artifact) tasks.Task {
			return file.Tree{Path: a.dir + "/out", Purge: true, Entries: recipes.Must(file.Entries(os.DirFS(a.dir + "/dist")))}
		},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
				a.hideInputs()
				return errors.Join(a.cleanAndCompile(p), a.onWeb(p, func(h *recipes.Host) { h.Do(send(a)) }))
			})
			a.write("publish.sh", "cp -R dist/. out")
			a.write("out/app", "previous release")
			_ = a.expectError("dist/app was removed or overwritten while Build ran again after stage build")
			a.expectFile("out/app", "previous release")
		})
	}
}

func TestBuildThatRemovesAnIntermediateFileWarns(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		a.locally(p, "build", a.compile("mkdir tmp; echo x >tmp/app.o"))
		return errors.Join(os.RemoveAll(a.dir+"/tmp"), a.ship(p))
	})
	result, err := a.client.Apply(t.Context(), a)
	a.expectShipped(result, err)
	a.expectWarning(result, "tmp/app.o was removed or overwritten")
}

// It must not run in parallel, since it needs the trace.
func TestBuildThatSavesARandomValueSendsTheSame(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		token := rand.Text()
		a.locally(p, "build", a.compile(""))
		return errors.Join(os.WriteFile(a.dir+"/token", []byte(token), 0o600),
			a.onWeb(p, func(h *recipes.Host) { h.Do(file.Content{Path: a.dir + "/out/token", Body: token}) }))
	})
	a.expectNoWarning()
	a.expectFile("out/token", a.read("token"))
}

func TestBuildThatWritesAFileStillShipsTheNewOne(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		scratch := recipes.Must(os.CreateTemp(a.dir, "scratch"))
		defer os.Remove(scratch.Name())
		a.locally(p, "build", a.compile(""))
		return errors.Join(scratch.Close(), a.ship(p))
	})
	for _, a.version = range []string{"one", "two"} {
		a.expectShipped(a.client.Apply(t.Context(), a))
	}
}
