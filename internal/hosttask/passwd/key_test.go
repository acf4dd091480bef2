package passwd

import (
	"os"
	"testing"

	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestANewUserKeepsAPublicKeyThatIsThere(t *testing.T) {
	h := taskstest.NewHost(t, "dash", map[string]string{"getent": `echo "ann:x:1:1::$ROOT:/bin/sh"`, "ssh-keygen": "exit 1"})
	taskstest.Files(map[string]string{"/id.pub": "old"})(t, h.Root)
	var c tasks.Change
	if _, err := (Key{File: "id"}).plan(&c, account{Name: "ann"}, state{}); err != nil {
		t.Fatal(err)
	}
	out := h.Run("(" + c.Script() + "\n) || echo failed").Stdout
	if text, err := os.ReadFile(h.Root + "/id.pub"); out != "" || string(text) != "old" {
		t.Errorf("printed %q, and left %q, %v", out, text, err)
	}
}
