package service_test

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/service"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestServiceConverges(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"systemctl": `cd "$ROOT"
active=$(cat active 2>/dev/null || echo inactive) file=$(cat file 2>/dev/null || echo disabled)
case $1 in
show) printf '%s\n' Id=web.service LoadState=loaded ActiveState=$active UnitFileState=$file; exit ;;
is-enabled) echo $file; exit ;;
start) echo active >active ;;
enable) echo enabled >file ;;
esac
echo "$*" >>calls`})
	for range 2 {
		for _, task := range []tasks.Task{service.DaemonReload{}, service.Service{Name: "web", State: service.Started, Enabled: new(true)}} {
			if _, r := h.Apply(task); r.Err() != nil {
				t.Fatal(r.Err())
			}
		}
	}
	h.Run(service.Action{Name: "web", State: service.Reloaded, DaemonReload: true}.Do())
	const want = "daemon-reload\nenable web.service\nstart web.service\ndaemon-reload\ndaemon-reload\nreload web.service\n"
	if got := h.Run(`cat "$ROOT/calls"`).Stdout; got != want {
		t.Errorf("systemctl was called with %q, want %q", got, want)
	}
}

func TestValidate(t *testing.T) {
	for _, invalid := range []interface{ Validate() error }{
		service.Service{}, service.Service{Name: "web*"}, service.Service{Name: "-x"}, service.Service{Name: "web", State: "running"},
		service.Action{Name: "web"}, service.Action{State: service.Restarted},
	} {
		if invalid.Validate() == nil {
			t.Errorf("%+v is accepted", invalid)
		}
	}
}
