package rebuildtest_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
)

func addVersionStage(p *recipes.Play, dir string) {
	p.Stage("build", []inventory.Host{recipes.ControlNode(p.Inventory)}, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(command.Run{Name: "build", Script: "printf new >VERSION", Directory: dir})
		return nil
	}))
}

// defaultVersion keeps the default of a parameter in its own field.
type defaultVersion struct{ Dir, Version string }

func (r *defaultVersion) Build(p *recipes.Play) error {
	addVersionStage(p, r.Dir)
	if r.Version == "" {
		r.Version = string(recipes.Must(os.ReadFile(r.Dir + "/VERSION")))
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: r.Dir + "/out/app", Body: r.Version})
		return nil
	}))
}

// previousVersion needs the old content.
type previousVersion struct {
	dir, previous string
	once          sync.Once
}

func (r *previousVersion) Build(p *recipes.Play) error {
	r.once.Do(func() { r.previous = string(recipes.Must(os.ReadFile(r.dir + "/VERSION"))) })
	addVersionStage(p, r.dir)
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: r.dir + "/out/app", Body: r.previous})
		return nil
	}))
}

func withOldVersion(t *testing.T) *artifact {
	a := newArtifact(t, nil)
	a.write("VERSION", "old")
	return a
}

func (a *artifact) expectVersion(r recipes.Recipe, want string, warns bool) {
	a.t.Helper()
	result, err := a.client.Apply(a.t.Context(), r)
	if err != nil || strings.Contains(strings.Join(result.Warnings, ""), "only once") != warns {
		a.t.Errorf("the warnings are %q; error: %v", result.Warnings, err)
	}
	a.expectFile("out/app", want)
}

func TestCachedFileThatTheRunChangesFails(t *testing.T) {
	a := withOldVersion(t)
	a.expectStale(a.client.Apply(t.Context(), &defaultVersion{Dir: a.dir}))
	a.expectVersion(&defaultVersion{Dir: a.dir}, "new", false)
}

func TestBoundRecipeHasNoCacheInItsFields(t *testing.T) {
	a := withOldVersion(t)
	a.expectVersion(recipes.Bind("app", &defaultVersion{Dir: a.dir}), "new", false)
}

func TestCachedFileFromBeforeItsStageWarns(t *testing.T) {
	a := withOldVersion(t)
	a.expectVersion(&previousVersion{dir: a.dir}, "old", true)
}

func TestParameterInPlaceOfACachedFile(t *testing.T) {
	for _, version := range []string{"pinned", "old"} {
		a := withOldVersion(t)
		a.expectVersion(&defaultVersion{Dir: a.dir, Version: version}, version, version == "old")
	}
}

// encodedVersion has a step that shows neither content.
type encodedVersion struct{ Dir, encoded string }

func (r *encodedVersion) Build(p *recipes.Play) error {
	addVersionStage(p, r.Dir)
	if r.encoded == "" {
		r.encoded = base64.StdEncoding.EncodeToString(recipes.Must(os.ReadFile(r.Dir + "/VERSION")))
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: r.Dir + "/out/app", Body: r.encoded})
		return nil
	}))
}

func TestCachedFileInAnotherEncodingFails(t *testing.T) {
	a := withOldVersion(t)
	a.expectStale(a.client.Apply(t.Context(), &encodedVersion{Dir: a.dir}))
	a.expectVersion(&encodedVersion{Dir: a.dir}, "bmV3", false)
}

func TestCachedFileThatChangesInPartFails(t *testing.T) {
	a := newArtifact(t, nil)
	a.write("VERSION", " new draft")
	a.expectStale(a.client.Apply(t.Context(), &encodedVersion{Dir: a.dir}))
}

func TestCachedFileThatIsFirstReadAfterItsStage(t *testing.T) {
	a := newArtifact(t, nil)
	a.expectVersion(&encodedVersion{Dir: a.dir}, "bmV3", true)
}

// computedVersion has a path that its source does not show.
type computedVersion struct{ Dir, computed string }

func (r *computedVersion) Build(p *recipes.Play) error {
	addVersionStage(p, r.Dir)
	if r.computed == "" {
		r.computed = string(recipes.Must(os.ReadFile(fmt.Sprintf("%s/VERSION", r.Dir))))
	}
	return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(file.Content{Path: r.Dir + "/out/app", Body: r.computed})
		return nil
	}))
}

func TestCachedFileThatOnlyItsStepNamesFails(t *testing.T) {
	a := withOldVersion(t)
	a.expectStale(a.client.Apply(t.Context(), &computedVersion{Dir: a.dir}))
	a.expectVersion(&computedVersion{Dir: a.dir}, "new", true)
}
