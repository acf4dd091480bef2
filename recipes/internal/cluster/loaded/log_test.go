package loaded

import (
	"testing"

	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestLogThatCannotBeOpened(t *testing.T) {
	for _, kind := range taskstest.Kinds() {
		h := taskstest.NewHost(t, kind, nil)
		h.Run(`cd "$ROOT" && mkdir dir && touch file && mkfifo pipe && ln -s dir/log link && ln -s gone/log broken && ln -s loop loop`)
		for name, opens := range map[string]bool{
			"file": true, "dir/log": true, "dir/new/log": true, "link": true,
			"dir": false, "pipe": false, "file/log": false, "broken": false, "broken/log": false, "loop": false,
		} {
			change, err := h.Plan(Log{Daemon: "corosync", Path: h.Root + "/" + name})
			if (err == nil) != opens || !change.Empty() {
				t.Errorf("%s, %s: %+v, %v", kind, name, change, err)
			}
		}
		if r := h.Run(`ls "$ROOT/dir"`); r.Stdout != "" {
			t.Errorf("%s: the probe has created %s", kind, r.Stdout)
		}
	}
}
