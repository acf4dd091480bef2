package bridge

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/tasks"
)

// replayed is a host whose output an earlier process has recorded.
type replayed struct {
	module.Host
	stdout string
}

func (h replayed) Do(...tasks.Task) (module.Outcome, error) {
	return module.Outcome{Stdout: h.stdout + "\x00\n0"}, nil
}

func TestReplayGoesOnInTheEarlierTemporaryDirectory(t *testing.T) {
	r := relay{host: replayed{stdout: "ansible-tmp-1.5-10-111=/tmp/ansible-tmp-1.5-10-111\n"}}
	got, err := r.answer(message{Text: "mkdir /tmp/ansible-tmp-2.5-20-222 && echo ansible-tmp-2.5-20-222=/tmp/ansible-tmp-2.5-20-222"})
	if data, _ := got["data"].([]byte); err != nil || string(data) != "ansible-tmp-2.5-20-222=/tmp/ansible-tmp-1.5-10-111\n" {
		t.Errorf("got %q, %v", data, err)
	}
}
