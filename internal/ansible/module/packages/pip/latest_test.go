package pip

import (
	"archive/zip"
	"bytes"
	"os"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

func TestCheckAsksForLaterVersions(t *testing.T) {
	testenv.NeedPrograms(t, "python3")
	h := scratchtest.New(t, "dash", Modules(), nil)
	taskstest.Files(map[string]string{"/toy-1.0.dist-info/METADATA": "Name: toy\nVersion: 1.0\n"})(t, h.Root)
	h.Shell.Env, h.Check = append(h.Shell.Env, "PYTHONPATH="+h.Root), true
	call := args{"name": "toy", "state": "latest", "extra_args": "--no-index -f " + h.Root, "break_system_packages": true}
	h.Expect("pip", call, module.Result{"changed": false})

	var wheel bytes.Buffer
	w := zip.NewWriter(&wheel)
	for name, text := range map[string]string{
		"METADATA": "Metadata-Version: 2.1\nName: toy\nVersion: 2.0\n", "WHEEL": "Wheel-Version: 1.0\nTag: py3-none-any\n", "RECORD": "",
	} {
		f, _ := w.Create("toy-2.0.dist-info/" + name)
		_, _ = f.Write([]byte(text))
	}
	_ = w.Close()
	if err := os.WriteFile(h.Root+"/toy-2.0-py3-none-any.whl", wheel.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
	h.Expect("pip", call, module.Result{"changed": true})
}
