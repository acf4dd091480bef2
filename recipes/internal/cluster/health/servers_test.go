package health_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/internal/dev/testenv/porttest"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestServersNamesUnreadyAPIServer(t *testing.T) {
	testenv.NeedPrograms(t, "curl")
	stat := "# pxname,svname,status,check_status,last_chk,addr\n"
	unique := porttest.Reserve(t) // the port is fixed, so the addresses must differ from those of other runs
	for i, answer := range []string{"ok", "Unauthorized", "[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed\n"} {
		l, err := net.Listen("tcp", fmt.Sprintf("127.%d.%d.%d:6443", 64+i, unique/256, unique%256))
		if err != nil {
			t.Fatal(err)
		}
		s := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, answer) })}}
		s.StartTLS()
		defer s.Close()
		stat += fmt.Sprintf("api,api%d,UP,L4OK,,%s\n", i+1, l.Addr())
	}
	h := taskstest.NewHost(t, "dash", nil)
	serving(stat)(t, h.Root)
	_, err := h.Plan(health.Servers{Socket: h.Root + "/admin.sock", Backend: "api", Required: "any"})
	if want := "1 of 3 servers are not up: api3 UP but not ready: /readyz fails: etcd"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%v, want %q", err, want)
	}
}

func TestServersCountsFallbacksOnce(t *testing.T) {
	c, err := health.Servers{}.Plan("here\na\tUP\t\t\nb\tMAINT (resolution)\t\t\na.fallback\tDOWN\t\t\nb.fallback\tUP\t\t\n")
	if err != nil || c.Found != "2 of 2 up" || !strings.Contains(c.Warning, "startup: b;") {
		t.Errorf("%+v, %v", c, err)
	}
}
