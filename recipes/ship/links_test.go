package ship

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

// linking returns a service whose directory has lib/x, lib/up, which leads to the directory itself, and lib/link.
func linking(t *testing.T, target string) Service {
	link := func(to string) *fstest.MapFile { return &fstest.MapFile{Mode: fs.ModeSymlink, Data: []byte(to)} }
	dir := directory(t, fstest.MapFS{"lib/x": {}, "lib/up": link(".."), "lib/link": link(target)})
	return app(func(s *Service) { s.Directory = dir })
}

func TestRelativeLinkMustStayInside(t *testing.T) {
	for target, leaves := range map[string]bool{
		"x": false, "../lib//x": false, "..": false, "up/lib/x": false, "../run": false, "link": false, "..x": false,
		"../..": true, "../../x": true, "./../lib/../../environment": true, "up/../x": true,
	} {
		_, err := hostWith("", linking(t, target))
		if (err != nil) != leaves || leaves && !strings.Contains(err.Error(), "the link lib/link leads to "+target+", outside") {
			t.Errorf("a link to %s: %v", target, err)
		}
	}
}

func TestAbsoluteLinkWithoutATargetGetsAWarning(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, nil)
			target := h.Root + "/it's"
			task := tasksOf[linkTargets](t, "", linking(t, target))[0]
			c, err := h.Plan(task)
			if err != nil || !strings.Contains(c.Warning, "lacks the target of lib/link -> "+target) {
				t.Errorf("without the target: %q, %v", c.Warning, err)
			}
			taskstest.Files(map[string]string{"/it's": ""})(t, h.Root)
			c, err = h.Plan(task)
			if err != nil || c.Warning != "" {
				t.Errorf("with the target: %q, %v", c.Warning, err)
			}
		})
	}
}

func TestLinkMayLeadToWhatTheServiceCreates(t *testing.T) {
	for target, checks := range map[string]int{"/var/lib/app": 0, "/run/app/socket": 0, "/opt/app/current/run": 0, "/var/lib/apple": 1, "/var/lib/app/../x": 1} {
		if got := tasksOf[linkTargets](t, "", linking(t, target)); len(got) != checks {
			t.Errorf("a link to %s has the checks %v", target, got)
		}
	}
}

type everywhere struct{ recipes.Role }

func (e everywhere) Build(p *recipes.Play) error { return p.On("all", e.Role) }

func TestSimulatedHostHasTheTargetsOfLinks(t *testing.T) {
	play := recipestest.Build(t, recipestest.Inventory(t, "web1\n"), everywhere{linking(t, "/usr/bin/python3")})
	if run := recipestest.Simulate(t, play).Apply(); !strings.Contains(run, "handler restart app") {
		t.Errorf("the service is not shipped:\n%s", run)
	}
}
