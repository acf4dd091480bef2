package haproxy

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/recipes/vip"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestConnectionsMustFitInMemory(t *testing.T) {
	for name, c := range map[string]struct {
		proxy   Proxy
		refused bool
	}{
		"modest":    {Proxy{MaxConnections: 20000}, false},
		"parameter": {Proxy{MaxConnections: 2000000000}, true},
		"snippet":   {Proxy{MaxConnections: 100, Extra: Extra{Global: "maxconn 2000000000"}}, true},
		"own file":  {Proxy{Config: "global\n  maxconn 2000000000\nlisten a\n  maxconn 5\n"}, true},
	} {
		h, err := recipestest.Host("node", c.proxy.Bindable(vip.Kernel{}))
		must(t, err)
		_, err = taskstest.NewHost(t, "dash", nil).Plan(h.Work[1].Task)
		if (err != nil) != c.refused || c.refused && !strings.Contains(err.Error(), "cannot hold 2000000000 connections") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := (affordable{300000}).Plan("25165824 1073741824\n"); err == nil || !strings.Contains(err.Error(), "1024 MiB") {
		t.Errorf("in a container: %v", err)
	}
}
