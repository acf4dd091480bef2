package playbook_test

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/internal/program/durable/durabletest"
)

func TestWorkersRecordOneRun(t *testing.T) {
	f := newFleet(t, map[string]string{
		"group_vars/all.yml": "hrun_record: true",
		"site.yml":           `[{hosts: all, gather_facts: false, tasks: [{copy: {content: x, dest: "{{ dir }}/file"}}]}]`,
	})
	if _, err := f.transcript(&durabletest.Engine{}); err != nil {
		t.Fatal(err)
	}
	var heads []string
	for _, host := range []string{"a1", "b1"} {
		cmd := exec.Command("sh", "-c", `hrun_state=$1`+"\n"+string(hostrecord.Read), "sh", filepath.Join(f.dir, "hosts.d", host, "state"))
		out, _ := cmd.Output()
		r, err := hostrecord.Parse(string(out))
		if err != nil || len(r.Logs) != 1 || len(r.Logs[0].Changes) != 1 {
			t.Fatalf("%s: %v\n%s", host, err, out)
		}
		heads = append(heads, r.Logs[0].Line())
	}
	if heads[0] != heads[1] {
		t.Errorf("the workers have recorded different runs:\n%s%s", heads[0], heads[1])
	}
}
