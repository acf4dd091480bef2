package ship

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
)

func TestSurveyComparesTheInstalledUnit(t *testing.T) {
	s := app(asItIs)
	for _, c := range []struct{ installed, latest, running, want string }{
		{"", "", "", ""},
		{"a-1", "a-1", "a-1", ""},
		{"a-1", "a-1", "", "down"},
		{"a-1", "", "", "unfinished a-1 down"},
		{"b-1", "a-1", "b-1", "unfinished b-1"},
		{"b-1", "a-1", "a-1", "unfinished b-1 other-process a-1"},
		{"a-1", "a-1", "a-10", "other-process a-10"},
	} {
		files := fstest.MapFS{}
		if c.installed != "" {
			files["etc/systemd/system/app.service"] = &fstest.MapFile{Data: []byte(s.unit(c.installed))}
		}
		if c.latest != "" {
			files["opt/app/healthy"] = &fstest.MapFile{Data: []byte(historyText([]string{c.latest}))}
			files["opt/app/releases/"+c.latest+unitFile] = &fstest.MapFile{Data: []byte(s.unit(c.latest))}
		}
		stubs := `systemctl() { [ "$1" = show ] && echo 1 || [ -n "$RUNNING" ]; }; readlink() { [ -z "$RUNNING" ] || echo "opt/app/releases/$RUNNING/files"; }` + "\n"
		script := strings.NewReplacer("/etc/", "etc/", "/opt/", "opt/").Replace(string(s.readHistory() + s.findUnfinished()))
		probe := exec.CommandContext(t.Context(), "sh", "-c", stubs+script)
		probe.Dir = directory(t, files)
		probe.Env = append(os.Environ(), "RUNNING="+c.running)
		got, err := probe.CombinedOutput()
		if err != nil || strings.Join(strings.Fields(string(got)), " ") != c.want {
			t.Errorf("%+v: printed %q: %v", c, got, err)
		}
	}
}

func TestUnfinishedReleaseIsOnlyStartedByItsOwnTasks(t *testing.T) {
	for _, c := range []struct {
		survey, tag string
		restarts    bool
	}{
		{"unfinished\n", "front", true},
		{"unfinished\n", "back", false},
		{"unfinished\n", "conf", false},
		{"", "conf", true},
	} {
		known := recipes.Facts{}
		known.Add("a", "shipped releases of front", "machine x86_64\n"+healthyOnes("0a-1")+c.survey)
		known.Add("a", "shipped releases of back", "machine x86_64\n")
		both := recipe(func(p *recipes.Play) error {
			return p.On("web", recipes.Tagged(configured("front"), "conf"), recipes.Tagged(named("front"), "front"), recipes.Tagged(named("back"), "back"))
		})
		play, err := recipes.Filter{Tags: []string{c.tag}}.Build(t.Context(), known, recipestest.Inventory(t, "[web]\na\n"), nil, both)
		if err != nil {
			t.Fatal(err)
		}
		h := play.Stages[0].Hosts[0]
		isDeclared := slices.ContainsFunc(h.Handlers, func(hd *recipes.Handler) bool { return hd.Name == "restart front" })
		isFlushed := slices.ContainsFunc(h.Work, func(w recipes.Work) bool { return runsHandler(w, &recipes.Handler{Name: "restart front"}) })
		if warns := strings.Contains(strings.Join(play.Warnings, ""), "a release of front is unfinished"); warns == c.restarts {
			t.Errorf("%+v: warnings %q", c, play.Warnings)
		}
		if isDeclared != c.restarts || isFlushed != c.restarts {
			t.Errorf("%+v: declared: %v, flushed: %v", c, isDeclared, isFlushed)
		}
	}
}

func TestProcessOfAnotherReleaseIsReplaced(t *testing.T) {
	s := app(asItIs)
	current := healthyOnes(nameOn(t, "", s)) + "same\n"
	for survey, want := range map[string]int{"": 0, "other-process\n": 1} {
		h := recipes.Must(hostWith(current+survey, s))
		restarts := slices.DeleteFunc(h.Work, func(w recipes.Work) bool {
			_, always := w.Task.(command.Run)
			return !always || len(w.Notify) == 0
		})
		if len(restarts) != want {
			t.Errorf("%q: %d tasks always restart the service", survey, len(restarts))
		}
	}
}

func TestUnfinishedReleaseHoldsBackARestartInAnotherStage(t *testing.T) {
	known := recipes.Facts{}
	known.Add("a", "shipped releases of front", "machine x86_64\n"+healthyOnes("0a-1")+"unfinished\n")
	both := recipe(func(p *recipes.Play) error {
		p.Stage("conf", p.Inventory.Hosts(), configured("front"))
		p.Stage("ship", p.Inventory.Hosts(), named("front"))
		return nil
	})
	for stages, isHeld := range map[string]bool{"conf": true, "conf ship": false} {
		play, err := recipes.Filter{Stages: strings.Fields(stages)}.Build(t.Context(), known, recipestest.Inventory(t, "[web]\na\n"), nil, both)
		if err != nil {
			t.Fatal(err)
		}
		warns := strings.Contains(strings.Join(play.Warnings, ""), "a: handler restart front does not run, since a release of front is unfinished")
		if warns != isHeld || (len(play.Stages[0].Hosts[0].Handlers) == 0) != isHeld {
			t.Errorf("%s: handlers %v, warnings %q", stages, play.Stages[0].Hosts[0].Handlers, play.Warnings)
		}
	}
}

func TestServiceThatTagsLeaveOutIsCheckedAfterAnInterruption(t *testing.T) {
	update := "update " + program.UpdateMarker(program.ShippingUpdate).File() + "\n"
	for survey, want := range map[string]int{
		"": 0, update: 1, "update " + program.UpdateMarker("other").File() + "\n": 0,
		"restart-pending\n": 1, "restart-pending\nunfinished\n": 0, update + "unfinished\n": 1,
	} {
		known := recipes.Facts{}
		known.Add("a", "shipped releases of front", "machine x86_64\n"+healthyOnes("0a-1")+survey)
		both := recipe(func(p *recipes.Play) error {
			return p.On("web", recipes.Tagged(configured("db"), "db"), recipes.Tagged(named("front"), "front"))
		})
		for tag, want := range map[string]int{"db": want, "front": 1} {
			play, err := recipes.Filter{Tags: []string{tag}}.Build(t.Context(), known, recipestest.Inventory(t, "[web]\na\n"), nil, both)
			if err != nil {
				t.Fatal(err)
			}
			checks := slices.DeleteFunc(play.Stages[0].Hosts[0].Work, func(w recipes.Work) bool { return w.Task.String() != "wait until front is healthy" })
			if len(checks) != want {
				t.Errorf("%q with the tag %s: %d health checks, want %d", survey, tag, len(checks), want)
			}
			mayFail := tag == "db" && want == 1 && strings.Contains(survey, "unfinished")
			if strings.Contains(strings.Join(play.Warnings, ""), "front is healthy may fail") != mayFail {
				t.Errorf("%q with the tag %s: warnings %q", survey, tag, play.Warnings)
			}
		}
	}
}

func TestSurveyFindsPendingWork(t *testing.T) {
	s := app(asItIs)
	update := program.UpdateMarker("the shop").File()
	state := directory(t, fstest.MapFS{"owed/" + update: {}, "owed/" + program.Marker{Name: "restart app"}.File(): {}})
	for dir, isPending := range map[string]bool{state: true, t.TempDir(): false} {
		probe := exec.CommandContext(t.Context(), "sh", "-c", string(s.findPending()))
		probe.Env = append(os.Environ(), "hrun_state="+dir)
		found := recipes.Must(s.parse(string(recipes.Must(probe.Output()))))
		if found.restartPending != isPending || slices.Contains(found.updates, update) != isPending {
			t.Errorf("found %+v", found)
		}
	}
}

func TestUnfinishedHostsGoFirst(t *testing.T) {
	canary := recipes.Batches{recipes.Hosts(1), recipes.Hosts(2)}
	name := nameOn(t, "", app(asItIs))
	uploaded := "\nrelease " + name + "\nsame"
	sameRelease := "unfinished " + name + uploaded
	type on = map[string]string // what the survey prints, by a list of hosts
	for _, c := range []struct {
		serial  recipes.Batches
		surveys on
		want    string
	}{
		{nil, on{"c": "unfinished"}, "c"},
		{nil, on{"c": "other-process"}, "c"},
		{nil, on{"c": "down"}, "c"},
		{nil, on{"c": "restart-pending"}, "a"},
		{nil, on{"c d": "unfinished"}, "c"},
		{nil, on{"b": "unfinished", "c": "down"}, "c"},
		{nil, on{"b": "unfinished", "c": "unfinished\ndown"}, "c"},
		{canary, on{"c d": "down"}, "c"},
		{canary, on{"c d": "unfinished"}, "c"},
		{canary, on{"c d": sameRelease}, "c d"},
		{canary, on{"c": sameRelease, "d": sameRelease + "\ndown"}, "c d"},
		{canary, on{"b c d": sameRelease}, "b"},
		{canary, on{"c d": "other-process " + name + uploaded}, "c d"},
		{canary, on{"c d": "unfinished 0b-1" + uploaded}, "c"},
	} {
		known := recipes.Facts{}
		hosts := []string{"a", "b", "c", "d"}
		for _, host := range hosts {
			survey := "machine x86_64\n" + healthyOnes("0a-1")
			for list, lines := range c.surveys {
				if strings.Contains(list, host) {
					survey += lines + "\n"
				}
			}
			known.Add(host, "shipped releases of app", survey)
		}
		inv := recipestest.Inventory(t, "[web]\n"+strings.Join(hosts, "\n"))
		world := recipestest.Simulate(t, recipestest.BuildKnowing(t, known, inv, shipping(func(s *Service) { s.Serial = c.serial })))
		for host := range strings.FieldsSeq(c.want) {
			world.Fail(host, healthWait)
		}
		run := world.Apply()
		if strings.Count(run, healthWait+", failed") != len(strings.Fields(c.want)) || strings.Contains(run, "file /opt/app/healthy") {
			t.Errorf("%+v:\n%s", c, run)
		}
	}
}
