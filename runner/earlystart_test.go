package runner_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/playbook"
	"github.com/hrun-dev/hrun/runner"
	"github.com/hrun-dev/hrun/runner/report"
	"github.com/hrun-dev/hrun/runner/transport/local"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// restartOfAStartedUnit always seems to have come after the change.
func (l *lab) restartOfAStartedUnit(h *recipes.Host) *recipes.Handler {
	return h.Handler("restart", action{Name: "restart", Log: l.path("a", "log"), Since: `[ -n "$owed_at" ]`})
}

func (l *lab) expectLog(want string, err error) {
	l.t.Helper()
	got, _ := os.ReadFile(l.path("a", "log")) // it may be missing
	if err != nil || string(got) != want {
		l.t.Errorf("the log is %q, want %q; error: %v", got, want, err)
	}
	l.expectNothingPending()
}

func TestStartBeforeAnEarlierHandlerDoesNotCount(t *testing.T) {
	t.Parallel()
	for shape, want := range map[string]string{
		"one cause":         "generate\nrestart\n",
		"in YAML":           "generate\nrestart\n",
		"two causes":        "generate\n",
		"declared later":    "generate\n",
		"a test of its own": "generate\n",
	} {
		for _, way := range []string{"at once", "after a failure", "by a plan after a failure"} {
			t.Run(shape+"/"+way, func(t *testing.T) {
				t.Parallel()
				l := newLab(t, "a")
				generate := action{Name: "generate", Log: l.path("a", "log"), Unless: l.path("a", "broken")}
				site := recipe(func(p *recipes.Play) error {
					return p.On("all", asRole(func(h *recipes.Host) {
						var first, restart *recipes.Handler
						switch shape {
						case "in YAML":
							first = playbook.Handler(h, fmt.Sprintf("{name: generate, shell: %q}", generate.Do()))
						case "declared later":
							l.restartOfAStartedUnit(h)
							fallthrough
						default:
							first = h.Handler("generate", generate)
						}
						if shape == "a test of its own" {
							restart = h.Handler("restart", action{Name: "restart", Log: generate.Log, Since: "true"})
						} else {
							restart = l.restartOfAStartedUnit(h)
						}
						if shape == "two causes" {
							h.DoThen(l.word("a", "source", "1"), first)
							h.DoThen(l.word("a", "conf", "1"), restart)
						} else {
							h.DoThen(l.word("a", "source", "1"), first, restart)
						}
					}))
				})
				if way != "at once" {
					l.write("a", "broken", "")
					_, err := l.apply(t.Context(), runner.Options{}, site)
					if err == nil {
						t.Fatal("the first run has succeeded")
					}
					l.remove("a", "broken")
				}
				if way == "by a plan after a failure" {
					l.expectLog(want, l.applyPlan(l.planned(site), site))
					return
				}
				_, err := l.apply(t.Context(), runner.Options{}, site)
				l.expectLog(want, err)
			})
		}
	}
}

func TestStartWithAnUnreadUnitFileDoesNotCount(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"systemd/system/app.service": "restart\n", "app.conf": ""} {
		l := newLab(t, "a")
		recipes.Must(0, os.MkdirAll(l.path("a", "systemd/system"), 0o755))
		site := func(test sh.Script) recipe {
			return func(p *recipes.Play) error {
				return p.On("all", asRole(func(h *recipes.Host) {
					h.DoThen(file.Content{Path: l.path("a", name), Body: "new"}, l.restartOfAStartedUnit(h))
					h.Do(command.Run{Name: "test", Script: test})
				}))
			}
		}
		_, err := l.apply(t.Context(), runner.Options{}, site("false"))
		if err == nil {
			t.Fatal("the first run has succeeded")
		}
		_, err = l.apply(t.Context(), runner.Options{}, site("true"))
		l.expectLog(want, err)

		l.remove("a", name)
		_, err = l.apply(t.Context(), runner.Options{}, site("true"))
		l.expectLog(want, err) // a new unit needs no restart

		l.write("a", name, "old")
		_, err = l.apply(t.Context(), runner.Options{}, site("true"))
		l.expectLog(want+want, err)
	}
}

func TestStartInAnEarlierStageWaitsForThePendingScript(t *testing.T) {
	t.Parallel()
	l := newLab(t, "a")
	l.write("a", "unit", "1\n")
	site := recipe(func(p *recipes.Play) error {
		p.Stage("install", p.Inventory.Hosts(), asRole(func(h *recipes.Host) { h.DoThen(l.word("a", "unit", "1"), l.restartOfAStartedUnit(h)) }))
		p.Stage("configure", p.Inventory.Hosts(), asRole(func(h *recipes.Host) {
			generate := h.Handler("generate", action{Name: "generate", Log: l.path("a", "log"), Unless: l.path("a", "broken")})
			h.DoThen(l.word("a", "source", "1"), generate, l.restartOfAStartedUnit(h))
		}))
		return nil
	})
	l.write("a", "broken", "")
	_, err := l.apply(t.Context(), runner.Options{}, site)
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	l.remove("a", "broken")
	_, err = l.apply(t.Context(), runner.Options{}, site)
	l.expectLog("generate\nrestart\n", err)
}

// rebooting never gets a new boot ID, so it fails if it runs.
type rebooting struct{ action }

func (rebooting) Reboots() time.Duration { return time.Millisecond }

func TestRebootThatFollowsAHandlerInYAML(t *testing.T) {
	t.Parallel()
	for failing, want := range map[string]string{"generate": "generate\nreboot\n", "reboot": "generate\n"} { // an interrupted one is not repeated
		l := newLab(t, "a")
		site := recipe(func(p *recipes.Play) error {
			return p.On("all", asRole(func(h *recipes.Host) {
				step := func(name string) action {
					return action{Name: name, Log: l.path("a", "log"), Unless: l.path("a", name)}
				}
				generate := playbook.Handler(h, fmt.Sprintf("{name: generate, shell: %q}", step("generate").Do()))
				reboot := step("reboot")
				reboot.Since = `[ -n "$owed_at" ] && ` + sh.Cmd("test", "-e", l.path("a", "booted"))
				h.DoThen(l.word("a", "source", "1"), generate, h.Handler("reboot", rebooting{reboot}))
			}))
		})
		l.write("a", failing, "")
		_, err := l.apply(t.Context(), runner.Options{}, site)
		if err == nil {
			t.Fatal("the first run has succeeded")
		}
		l.remove("a", failing)
		l.write("a", "booted", "")
		_, err = l.apply(t.Context(), runner.Options{}, site)
		if got := l.read("a", "log"); got != want || err != nil && failing == "reboot" {
			t.Errorf("after a failure of %s, the log is %q; error: %v", failing, got, err)
		}
	}
}

func TestRebootBeforeAnEarlierHandlerDoesNotCount(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	stage := func() *recipes.Stage {
		return m.stage("s", func(h *recipes.Host) {
			grub := h.Handler("update-grub", action{Name: "updated", Log: m.path("a", "log"), Unless: m.path("a", "broken")})
			h.DoThen(cell{Path: m.path("a", "x"), Want: "1"}, grub, h.Handler("reboot", bootedInto{machine: m, Within: 5 * time.Minute}))
		})
	}
	m.write("a", "broken", "")
	_, err := m.on(stage(), func(report.Event) {})
	if err == nil {
		t.Fatal("the first run has succeeded")
	}
	m.remove("a", "broken")
	m.boot("the-second", 0)
	rec, err := m.on(stage(), goingDown(func() { m.boot("the-third", 1) }))
	if got := rec.results(); err != nil || got != "cell x=ok handler update-grub=changed handler reboot=changed" {
		t.Errorf("%v: %s", err, got)
	}
}

func TestHandlerOfTheLoginUserGetsAWarning(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	l := newLab(t, "a")
	home := t.TempDir()
	owed := home + "/.local/state/hrun/owed"
	recipes.Must(0, os.MkdirAll(owed, 0o755))
	for _, name := range []string{"/to-restart", "/to-other"} {
		recipes.Must(0, os.WriteFile(owed+name, nil, 0o600))
		recipes.Must(0, os.Chown(owed+name, 1234, 1234))
	}
	inHome := local.Prefix(func(inventory.Host) []string { return []string{"env", "-u", "SUDO_USER", "-C", home} })
	site := recipe(func(p *recipes.Play) error {
		return p.On("all", asRole(func(h *recipes.Host) { l.restartOfAStartedUnit(h) }))
	})
	result, err := l.client(runner.Options{Dialers: via(inHome)}).Check(t.Context(), site)
	warnings := strings.Join(result.Warnings, "\n")
	if !strings.Contains(warnings, "handler restart is pending from a run in another account") || strings.Contains(warnings, "to-other") {
		t.Errorf("warnings: %q; error: %v", warnings, err)
	}
	if result.Hosts["a"].Unchecked != 1 {
		t.Errorf("the counts are %+v", result.Hosts["a"])
	}
}
