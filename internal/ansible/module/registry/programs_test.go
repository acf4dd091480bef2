package registry_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/module/registry"
	"github.com/hrun-dev/hrun/internal/ansible/module/scratchtest"
)

// spies fills a directory with stand-ins for the system's programs, which log their names.
func spies(t *testing.T) (dir string) {
	dir = t.TempDir()
	spy := filepath.Join(t.TempDir(), "spy")
	text := "#!/bin/sh\necho \"${0##*/}\" >>\"$USED\"\n" +
		"for d in /usr/bin /usr/sbin; do [ ! -x \"$d/${0##*/}\" ] || exec \"$d/${0##*/}\" \"$@\"; done\n"
	if err := os.WriteFile(spy, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	programs, _ := filepath.Glob("/usr/*bin/*")
	for _, program := range programs {
		_ = os.Symlink(spy, filepath.Join(dir, filepath.Base(program))) // a name may be in both directories
	}
	return dir
}

// Each call is checked without each program that it uses. The result must be the same, or name the
// program.
func TestMissingProgramIsNoAnswer(t *testing.T) {
	h := scratchtest.New(t, "dash", registry.Modules(), nil)
	if err := h.Run(`cd "$ROOT" && mkdir -p d/e to && echo a=1 >d/f && ln -s f d/l && tar -czf a.tgz d && tar -C to -xf a.tgz &&
git init -q r && git -C r -c user.name=a -c user.email=a@a commit -q --allow-empty -m a &&
git clone -q "file://$ROOT/r" c`).Err(); err != nil {
		t.Fatal(err)
	}
	bin, used := spies(t), filepath.Join(t.TempDir(), "used")
	h.Check, h.Shell.Env = true, append(h.Shell.Env, "PATH="+bin, "USED="+used)
	type args = scratchtest.Args
	at := func(name string) string { return filepath.Join(h.Root, name) }
	for _, call := range []struct {
		module, key string // the key has the answer
		args        args
	}{
		{"find", "matched", args{"paths": at("d"), "patterns": "f", "contains": "a=", "recurse": true, "get_checksum": true}},
		{"slurp", "content", args{"src": at("d/f")}},
		{"file", "", args{"path": at("d"), "state": "directory", "recurse": true, "mode": "u+r"}},
		{"copy", "", args{"src": at("d/"), "dest": at("to"), "remote_src": true}},
		{"lineinfile", "", args{"path": at("d/f"), "line": "a=1"}},
		{"assemble", "", args{"src": at("d"), "dest": at("to/d/f"), "regexp": "f"}},
		{"unarchive", "", args{"src": at("a.tgz"), "dest": at("to"), "remote_src": true}},
		{"get_url", "", args{"url": "file://" + at("d/f"), "dest": at("to/d/f"), "force": true}},
		{"git", "after", args{"repo": at("r"), "dest": at("c")}},
		{"getent", "ansible_facts", args{"database": "passwd", "key": "root"}},
	} {
		answer := func() (string, error) {
			result, err := h.Module(call.module, call.args)
			if err != nil {
				err = fmt.Errorf("%w: %v", err, result["msg"])
			}
			return fmt.Sprint(result["changed"], result[call.key]), err
		}
		_ = os.Remove(used) // the first call finds none
		want, err := answer()
		log, _ := os.ReadFile(used)
		if err != nil || len(log) == 0 {
			t.Errorf("%s: %v, with the programs %q", call.module, err, log)
			continue
		}
		for _, program := range slices.Compact(slices.Sorted(strings.FieldsSeq(string(log)))) {
			if program == "sh" { // no host is without it
				continue
			}
			path := filepath.Join(bin, program)
			if err := os.Rename(path, path+"~"); err != nil {
				t.Fatal(err)
			}
			if got, err := answer(); err == nil && got != want || err != nil && !strings.Contains(err.Error(), program) {
				t.Errorf("%s without %s: %s, %v; want %s", call.module, program, got, err, want)
			}
			if err := os.Rename(path+"~", path); err != nil {
				t.Fatal(err)
			}
		}
	}
}
