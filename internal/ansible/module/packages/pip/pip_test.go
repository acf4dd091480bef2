package pip

import (
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
	"github.com/hrun-dev/hrun/internal/dev/testenv"
	"github.com/hrun-dev/hrun/tasks/sh"
	"github.com/hrun-dev/hrun/tasks/taskstest"
)

type args = scratchtest.Args

// TestWhenPipRuns uses check mode, in which a call is changed exactly if pip would run.
func TestWhenPipRuns(t *testing.T) {
	testenv.NeedPrograms(t, "python3")
	h := scratchtest.New(t, "dash", Modules(), nil)
	taskstest.Files(map[string]string{
		"/toy-1.0.dist-info/METADATA": "Name: toy\nVersion: 1.0\n",
		"/pip":                        "#!/usr/bin/python3\n",
		"/wrapper":                    "#!/bin/sh\n",
		"/plain.txt":                  "--no-index\ntoy==1.0 \\\n  --hash=sha256:00 # pinned\n",
		"/nested.txt":                 "-r plain.txt\n",
	})(t, h.Root)
	h.Run(sh.Cmd("chmod", "+x", h.Root+"/pip", h.Root+"/wrapper"))
	h.Shell.Env, h.Check = append(h.Shell.Env, "PYTHONPATH="+h.Root), true
	for runs, calls := range map[bool][]args{
		false: {
			{"name": "toy>0.5,<2"}, {"name": "toy", "version": 1.0, "extra_args": "--user -i file:///simple"},
			{"name": "other", "state": "absent"}, {"requirements": "plain.txt", "chdir": "~"},
		},
		true: {
			{"name": "toy", "version": ">1"}, {"name": "toy", "state": "latest"}, {"name": "toy", "extra_args": "-q --upgrade"},
			{"name": "toy", "state": "absent"}, {"name": "./toy"}, {"requirements": "nested.txt", "chdir": "~"}, {"requirements": "/nosuch"},
			{"name": "toy", "executable": "~/wrapper"},
		},
	} {
		for _, call := range calls {
			if call["executable"] == nil {
				call["executable"] = "~/pip"
			}
			h.Expect("pip", call, module.Result{"changed": runs})
		}
	}
}

// TestPythonImportsNothingFromTmp gives the scripts a /tmp of their own, by way of cd.
func TestPythonImportsNothingFromTmp(t *testing.T) {
	testenv.NeedPrograms(t, "python3")
	h := taskstest.NewHost(t, "dash", nil)
	taskstest.Files(map[string]string{
		"/lib/pip/__init__.py": "",
		"/lib/pip/__main__.py": "import os, sys; print('pip', sys.argv[1:], os.path.basename(os.getcwd()))\n",
		"/tmp/pip.py":          "print('planted')\n",
		"/tmp/venv.py":         "print('planted')\n",
		"/lib/venv.py":         "print('venv')\n",
	})(t, h.Root)
	h.Shell.Env = append(h.Shell.Env, "PYTHONPATH="+h.Root+"/lib")
	const cd = `cd() { case $1 in /tmp) command cd "$ROOT/tmp" ;; *) command cd "$@" ;; esac; }` + "\n"
	for want, script := range map[string]sh.Script{
		"pip ['list'] tmp\n": environment{}.prepare(readable) + `"$@" list`,
		"venv\n":             environment{Virtualenv: h.Root + "/new", Create: `"$python" -m venv`}.prepare(toCreate),
	} {
		if got := h.Run(cd + script); got.Stdout != want {
			t.Errorf("got %+v, want the output %q", got, want)
		}
	}
}
