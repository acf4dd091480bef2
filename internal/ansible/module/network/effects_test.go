package network

import (
	"slices"
	"testing"

	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks"
)

func TestWhatRequestsAlter(t *testing.T) {
	get, post := web.Request{Method: "GET", URL: "http://server/app.tar"}, web.Request{Method: "POST", URL: "http://server/api"}
	found := func(path string) string {
		return transfer.Unsure + "\n" + transfer.Destination{}.Sample(hostfile.Path{Name: path}, hostfile.Regular)
	}
	for name, c := range map[string]struct {
		task     tasks.Task
		got      string
		alters   []effect.Resource
		complete bool
	}{
		"a file in a home": {
			transfer.Download{Request: get, Into: transfer.Destination{Path: "~/app"}}, found("/root/app"), effect.Path.Of("/root/app"), true,
		},
		"the same, not probed": {transfer.Download{Request: get, Into: transfer.Destination{Path: "~/app"}}, "", effect.Path.All(), true},
		"a new directory":      {transfer.Download{Request: get, Into: transfer.Destination{Path: "/opt/"}}, "", effect.Path.Of("/opt/app.tar"), true},
		"a response": {
			exchange{Request: get, Into: transfer.Destination{Path: "/opt/"}, Creates: "/done"}, "", effect.Path.Of("/opt/app.tar", "/done"), true,
		},
		"a request that writes": {exchange{Request: post}, "", effect.Undeclared.Of("POST http://server/api"), false},
		"a checkout":            {checkout{Dest: "src"}, "dest /root/src\n", effect.Tree.Of("/root/src"), true},
	} {
		if e, complete := effect.Of(c.task, c.got); !slices.Equal(slices.Compact(e.Alters), c.alters) || complete != c.complete {
			t.Errorf("%s: it alters %v; complete is %t", name, e.Alters, complete)
		}
	}
}

func TestOnlyRequestsThatWriteReachOtherMachines(t *testing.T) {
	for method, want := range map[string]effect.Reach{"GET": effect.Declared, "HEAD": effect.Declared, "POST": effect.Network} {
		request := exchange{Request: web.Request{Method: method, URL: "http://server/api"}, ReadOnly: true}
		if got := effect.Altering(request.Effects(""), false); got != want {
			t.Errorf("the reach of %s is %d, want %d", method, got, want)
		}
	}
}
