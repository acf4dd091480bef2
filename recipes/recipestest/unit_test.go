package recipestest_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/file"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/systemd"
)

const (
	daemon         = "[Service]\nExecStart=/usr/bin/shop\n"
	job            = "[Service]\nType = oneshot\nExecStart=/usr/bin/shop\n"
	installSection = "[Install]\nWantedBy=multi-user.target\n"
)

var (
	runningShop = systemd.Running("shop")
	startedShop = systemd.Unit{Name: "shop", State: systemd.Started}
)

func shopUnit(body string) systemd.UnitFile {
	return systemd.UnitFile{Name: "shop.service", Body: body}
}

func TestUnitWhoseFileRulesOutItsState(t *testing.T) {
	const static, oneshot = "has no [Install] section", "has Type=oneshot"
	plainFile := file.Content{Path: "/etc/systemd/system/shop.service", Body: daemon}
	timer := systemd.UnitFile{Name: "shop.timer", Body: "[Timer]\nOnCalendar=daily\n"}
	for name, c := range map[string]struct {
		role func(*recipes.Host)
		want string
	}{
		"enabled":       {inOrder(shopUnit(daemon), runningShop), static},
		"by full name":  {inOrder(shopUnit(daemon), systemd.Running("shop.service")), static},
		"plain file":    {inOrder(plainFile, runningShop), static},
		"timer":         {inOrder(shopUnit(job), timer, systemd.Running("shop.timer")), static},
		"among others":  {inOrder(install("curl"), unitFile("db.service"), systemd.Running("db"), shopUnit(daemon), runningShop), static},
		"started first": {inOrder(shopUnit(daemon), startedShop, runningShop), static},
		"comment":       {inOrder(shopUnit(daemon+"#[Install]\n"), runningShop), static},
		"job ends":      {inOrder(shopUnit(job+"RemainAfterExit=no\n"), startedShop), oneshot},
		"started job":   {inOrder(shopUnit(job+installSection), runningShop), oneshot},
	} {
		why := applyAlone(t, c.role)
		if !strings.Contains(why, c.want) || strings.Count(why, "_test.go:") != 2 {
			t.Errorf("%s: the test ends with %q, want %q and both lines", name, why, c.want)
		}
	}
}

func TestUnitsThatMayWork(t *testing.T) {
	wants := file.Link{Path: "/etc/systemd/system/multi-user.target.wants/shop.service", Target: "../shop.service"}
	for name, role := range map[string]func(*recipes.Host){
		"complete":      inOrder(shopUnit(daemon+installSection), runningShop),
		"only started":  inOrder(shopUnit(daemon), startedShop),
		"enabled job":   inOrder(shopUnit(job+installSection), systemd.Unit{Name: "shop", Boot: systemd.Enabled}),
		"job remains":   inOrder(shopUnit(job+"RemainAfterExit=yes\n"), startedShop),
		"later type":    inOrder(shopUnit(job+"Type=simple\n"), startedShop),
		"other unit":    inOrder(shopUnit(daemon), systemd.Running("db")),
		"drop-in":       inOrder(shopUnit(daemon), systemd.DropIn{Unit: "shop.service", Name: "boot", Body: installSection}, runningShop),
		"edit":          inOrder(shopUnit(daemon), file.Line{Path: "/etc/systemd/system/shop.service", Line: "[Install]"}, runningShop),
		"link":          inOrder(shopUnit(daemon), wants, runningShop),
		"script":        inOrder(command.Run{Name: "install", Script: "./install"}, shopUnit(daemon), runningShop),
		"its package":   inOrder(install("shop-server"), shopUnit(daemon), runningShop),
		"system's unit": inOrder(systemd.UnitFile{Name: "ssh.service", Body: daemon}, systemd.Running("ssh")),
		"any init":      inOrder(shopUnit(job), service.Service{Name: "shop", State: service.Started, Enabled: new(true)}),
		"ignored": func(h *recipes.Host) {
			h.Do(shopUnit(daemon))
			h.Task(runningShop).IgnoreFailure()
		},
	} {
		why := applyAlone(t, role)
		if why != "" {
			t.Errorf("%s: the test ends with %q", name, why)
		}
	}
}

func TestHostsMayHaveEnabledTheUnit(t *testing.T) {
	play := alone(t, inOrder(shopUnit(daemon), runningShop))
	_, enabled := systemd.Unit{Name: "shop", Boot: systemd.Enabled}.Sample()
	world := recipestest.Simulate(t, play)
	world.Prints("a", runningShop.String(), enabled)
	world.Apply()
	recipestest.SimulateAfter(t, alone(t, inOrder(shopUnit(daemon+installSection), startedShop)), play).Apply()
}

func TestWeakerTaskLeavesAUnitEnabled(t *testing.T) {
	play := alone(t, inOrder(runningShop, startedShop))
	left := recipestest.SimulateAfter(t, play, play).Check()
	if left != "" {
		t.Errorf("a second run would change:\n%s", left)
	}
}
