package runner_test

import (
	"errors"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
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

func TestBuildThatEmptiesItsOutputAndReadsAFileStops(t *testing.T) {
	a := newArtifact(t, func(a *artifact, p *recipes.Play) error {
		return errors.Join(a.cleanAndCompile(p), a.onWeb(p, func(h *recipes.Host) {
			h.Do(a.run("cp -R dist/. out"), file.Content{Path: a.dir + "/out/conf", Body: a.read("conf")})
		}))
	})
	a.write("conf", "x")
	_ = a.expectError("dist/app was removed or overwritten when Build ran again after stage build")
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
