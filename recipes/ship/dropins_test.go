package ship

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestDropInMustNotOverrideTheEnvironment(t *testing.T) {
	const earlier = "aaaaaaaaaaaa-1"
	for _, kind := range taskstest.Kinds() {
		t.Run(kind, func(t *testing.T) {
			h := taskstest.NewHost(t, kind, map[string]string{"systemctl": ":"})
			rooted := strings.NewReplacer("/etc", h.Root+"/etc", "/opt/", h.Root+"/opt/")
			taskstest.Files(map[string]string{
				"/etc/adds":        "AB=1\n#A=2\nB=KEY=3\n",
				"/etc/default/app": "B=1\n KEY = squid\n",
				"/etc/a b.env":     "A=2",
				"/opt/app/healthy": historyText([]string{earlier}),
			})(t, h.Root)
			for _, c := range []struct{ lines, release, want string }{
				{lines: "EnvironmentFile=/etc/adds\nEnvironmentFile=-/etc/none\n#EnvironmentFile=\nEnvironment=A=2\nUnsetEnvironment=AB"},
				{lines: "EnvironmentFile= \nEnvironmentFile=/etc/adds", want: "x.conf has an empty EnvironmentFile="},
				{lines: "EnvironmentFile=/etc/adds\n EnvironmentFile = -/etc/default/app ", want: "default/app, which overrides the release's KEY"},
				{lines: "EnvironmentFile=%E/default/%N", want: "the release's KEY"},
				{lines: "EnvironmentFile=/etc/a *.env", want: "a b.env, which overrides the release's A"},
				{lines: `UnsetEnvironment=B "KEY"`, want: "unsets the release's KEY"},
				{lines: "UnsetEnvironment=B \\\n KEY", want: "unsets the release's KEY"},
				{lines: "# a comment \\\nUnsetEnvironment=B\tKEY\\", want: "unsets the release's KEY"},
				{lines: "EnvironmentFile=", release: earlier},
			} {
				taskstest.Files(map[string]string{"/etc/systemd/system/app.service.d/x.conf": "[Service]\n" + rooted.Replace(c.lines)})(t, h.Root)
				g := tasksOf[guard](t, healthyOnes(earlier), app(func(s *Service) { s.Release = c.release }))[0]
				g.test = sh.Script(rooted.Replace(string(g.test)))
				g.overrides = sh.Script(rooted.Replace(string(g.overrides)))
				_, err := h.Plan(g)
				text := fmt.Sprint(err)
				if (err == nil) != (c.want == "") || !strings.Contains(text, c.want) || strings.Contains(text, "squid") {
					t.Errorf("%+v: %v", c, err)
				}
			}
		})
	}
}

func TestDropInDoesNotStopTheEndOfAnUnfinishedRelease(t *testing.T) {
	const override = "x.conf unsets the release's KEY"
	c, err := guard{unfinished: true}.Plan("same\n" + override + "\n\x00")
	if err != nil || !strings.Contains(c.Warning, override) {
		t.Errorf("warning: %q, error: %v", c.Warning, err)
	}
}
