package systemd

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestDropInIsVerified(t *testing.T) {
	testenv.NeedRoot(t)
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": manager})
	files("", map[string]string{
		"lb.service":           "[Service]\nExecStart=/bin/true\n",
		"two.service":          "[Service]\nExecStart=/bin/true\n",
		"two.service.d/z.conf": "[Service]\nType=oneshot\n",
	})(t, h.Root)
	h.Mount(`mount --bind "$ROOT/system" /etc/systemd/system`)
	const second = "[Service]\nExecStart=/bin/false\n"
	for d, want := range map[DropIn]string{
		{Unit: "lb.service", Body: "[Service]\nLimitNOFILES=1\n"}:                      "lb.service.d/a.conf:2: Unknown key",
		{Unit: "later.service", Body: "Nice=1\n"}:                                      "outside of section",
		{Unit: "lb.service", Body: second}:                                             "more than one ExecStart=",
		{Unit: "two.service", Body: second, Only: true}:                                "more than one ExecStart=",
		{Unit: "two.service", Body: second + "User=nobody\nMemoryLimit=1G\n"}:          "",
		{Unit: "later.service", Body: "[Service]\nNice=1\n"}:                           "",
		{Unit: "lb.service", Body: "[Service]\nOfANewerSystemd=1\n", Unverified: true}: "",
	} {
		d.Name = "a"
		c, err := h.Plan(d)
		if err != nil {
			t.Fatal(err)
		}
		var previews []sh.Script
		for _, s := range c.Steps {
			previews = append(previews, sh.Subshell(":\n"+s.Preview))
		}
		if r := h.Run(sh.Lines(previews...)); (r.Status == 0) != (want == "") || !strings.Contains(r.Stderr, want) {
			t.Errorf("%+v: exited with %d and said %q, want %q", d, r.Status, r.Stderr, want)
		}
	}
}

func TestTimerTextIsNotSyntax(t *testing.T) {
	testenv.NeedRoot(t)
	timer := Timer{Name: "a", Description: "50% of %h, 9%% more", Command: "/bin/true", User: "nobody", OnCalendar: []string{"daily"}}
	all, err := timer.Tasks()
	if err != nil {
		t.Fatal(err)
	}
	service := all[0].(UnitFile)
	if !strings.Contains(service.Body, "Description=50%% of %%h, 9%% more\n") {
		t.Error(service.Body)
	}
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": manager})
	files("", nil)(t, h.Root)
	service.directory = h.Root + "/system"
	if _, r := h.Apply(service); r.Err() != nil {
		t.Error(r.Err())
	}
	timer.Description = "a\rDocumentation=man:x"
	if timer.Validate() == nil {
		t.Error("Validate accepts a carriage return")
	}
}
