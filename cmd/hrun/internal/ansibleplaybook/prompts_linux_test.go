package ansibleplaybook_test

import (
	"strings"
	"testing"
)

// Semaphore reads the prompts from a terminal, and the output from pipes.
func TestPromptsGoToTheTerminal(t *testing.T) {
	p := newProject(t)
	p.write("ask.yml", `
- hosts: localhost
  gather_facts: false
  vars_prompt: [{name: color, prompt: Color, private: false}]
  tasks: [{debug: {var: color}}]`)
	term := p.onTerminal("ansible-playbook ask.yml -K >log 2>&1")
	term.answer("BECOME password:", "hunter22")
	term.answer("Color:", "green")
	term.expect(0)
	if log := p.read("log"); !strings.Contains(log, `"color": "green"`) || strings.Contains(log, "BECOME") {
		t.Errorf("the log is:\n%s", log)
	}

	term = p.onTerminal("ansible-playbook local.yml -K </dev/null >log 2>&1")
	term.answer("BECOME password:", "hunter22")
	term.expect(0)
}
