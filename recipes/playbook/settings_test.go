package playbook_test

import (
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/inventory"
)

// useConfig gives the next runs an ansible.cfg.
func (l *lab) useConfig(text string) {
	l.Helper()
	config, err := inventory.Sources{}.ReadConfig(l.write("ansible.cfg", text), func(string) string { return "" })
	if err == nil {
		l.inv, err = inventory.Sources{Config: config}.Load(filepath.Join(l.dir, "hosts"))
	}
	if err != nil {
		l.Fatal(err)
	}
}

func TestDuplicateKeysCanStopARun(t *testing.T) {
	l := newLab(t, "a")
	l.useConfig("[defaults]\nduplicate_dict_key = error")
	l.fails(`duplicate key "a", and duplicate_dict_key is error`, l.play("\nvars: {a: 1, a: 2}\ntasks: [{"+echo("ran")+"}]"))
	l.expect(l.read("a/log"), "")
}

func TestHomeAndAsyncDirSettings(t *testing.T) {
	l := newLab(t, "a")
	l.useConfig("[defaults]\nhome = own\nasync_dir = " + filepath.Join(l.dir, "jobs"))
	l.write("own/roles/shared/tasks/main.yml", `
- {command: "true", async: 60, poll: 0, register: job}
- {async_status: {jid: "{{ job.ansible_job_id }}"}, register: state, until: state.finished, retries: 600, delay: 0.1}`)
	l.apply(l.play("\nroles: [shared]"))
	if jobs, _ := filepath.Glob(filepath.Join(l.dir, "jobs/*")); len(jobs) == 0 {
		t.Error("the job is not in async_dir")
	}
}
