package playbook_test

import "testing"

func TestAnyModuleRunsInTheBackground(t *testing.T) {
	needAnsible(t)
	l := newLab(t, "a")
	l.planAndApply(l.play(`
vars: {ansible_async_dir: "{{ dir }}/jobs"}
tasks:
- {wait_for: {path: "{{ dir }}/go"}, async: 600, poll: 0, register: job}
- file: {path: "{{ dir }}/go", state: touch}
- {async_status: {jid: "{{ job.ansible_job_id }}"}, register: r, until: r.finished, retries: 600, delay: 0.2}
- assert: {that: [job is changed, r.state == 'file']}`))
}

func TestBackgroundWithoutAnsibleIsRefusedEarly(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	l := newSerialLab(t, "a")
	l.fails("in the background", l.play(`
tasks: [{shell: "echo ran >{{ dir }}/log"}, {wait_for: {path: /}, async: 60, poll: 0}]`))
	l.expect(l.read("a/log"), "")
}
