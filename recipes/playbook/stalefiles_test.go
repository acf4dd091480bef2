package playbook_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
)

// Only the run shows the names of these files.
func TestWorkersVerifyTheFilesThatTheyRead(t *testing.T) {
	t.Parallel()
	const (
		dest      = `dest: "{{ dir }}/out"`
		copyItem  = `copy: {src: "{{ item }}", ` + dest + "}, "
		glob      = copyItem + `with_fileglob: "{{ name | dirname }}/*.conf"`
		first     = copyItem + `with_first_found: ["{{ name }}.local", "{{ name }}", "{{ name | dirname }}/other.conf"]`
		tree      = `copy: {src: "{{ name | dirname }}", ` + dest + "}"
		different = "conf/app.conf is different"
	)
	for name, c := range map[string]struct{ task, changed, removed, want string }{
		"tasks":                {`include_tasks: "{{ name | dirname }}/tasks.yml"`, "tasks.yml", "", "conf/tasks.yml is different"},
		"glob, one less":       {glob, "", "app.conf", "conf/app.conf is missing"},
		"first found, earlier": {first, "app.conf.local", "", "conf/app.conf.local is left over"},
		"tree":                 {tree, "sub/deep", "", "conf/sub/deep is different"},
		"tree, with clutter":   {tree, "app.conf~", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, map[string]string{
				"conf/app.conf": "v: 2", "conf/other.conf": "v: 2", "conf/sub/deep": "v: 2", "conf/tasks.yml": "[]  ",
				"site.yml": site("- hosts: b1\n  vars: {name: conf/app.conf}\n  tasks:\n  - {" + c.task + "}"),
			})
			if c.changed != "" {
				f.write("b/conf/"+c.changed, "#v 1")
			} else if err := os.Remove(filepath.Join(f.dir, "b/conf", c.removed)); err != nil {
				t.Fatal(err)
			}
			got, err := f.transcript(&durabletest.Engine{})
			if (err == nil) != (c.want == "") || err != nil && (!strings.Contains(err.Error(), c.want) || strings.Contains(got, "=changed")) {
				t.Errorf("want %q:\n%s\n%v", c.want, got, err)
			}
		})
	}
}

func TestWorkersReadWhatRunsHaveWritten(t *testing.T) {
	f := newFleet(t, map[string]string{"out/edited": "old", "out/removed": "old", "site.yml": site(`
- hosts: b1
  vars: {out: out}
  tasks:
  - shell: echo new >{{ playbook_dir }}/out/edited; rm {{ playbook_dir }}/out/removed
    delegate_to: localhost
  - {copy: {src: "{{ item }}", dest: "{{ dir }}/"}, with_fileglob: "{{ out }}/*"}`)})
	f.write("b/out/earlier", "output")
	if got, err := f.transcript(&durabletest.Engine{}); err != nil || f.read("hosts.d/b1/edited")+" "+f.read("hosts.d/b1/earlier") != "new output" {
		t.Errorf("%s\n%v", got, err)
	}
}
