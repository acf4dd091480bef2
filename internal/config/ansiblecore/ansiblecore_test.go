package ansiblecore

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestFindSkipsWhatOnlyHasTheName(t *testing.T) {
	var dirs []string
	for _, text := range []string{
		"\x7fELF",
		"#!/bin/sh\nexec hrun \"$@\"\n",
		"#!/usr/bin/python3\nimport os\n",
		"#!/opt/env/bin/python3 -I\nfrom ansible.cli.playbook import main\n",
	} {
		dirs = append(dirs, t.TempDir())
		if err := os.WriteFile(filepath.Join(dirs[len(dirs)-1], "ansible-playbook"), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	others := dirs[0] + ":" + dirs[1] + ":" + dirs[2]
	if found, err := Find(t.Context(), others); !errors.Is(err, ErrMissing) {
		t.Errorf("found %+v, %v; want none", found, err)
	}
	if found, err := Find(t.Context(), others+":"+dirs[3]); err != nil || found.Bin != dirs[3] || len(found.Python) != 2 {
		t.Errorf("found %+v, %v; want the last", found, err)
	}
}
