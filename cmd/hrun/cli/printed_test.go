package cli_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/secret/ansiblevault"
)

// In this playbook, all values have a secret's name. Those with NEVER also come from a vault or from no_log, or
// are for a login.
const printingPlaybook = `
- hosts: a
  gather_facts: false
  vars:
    tls_secret: shop-frontend
    sealed: !vault %q
    sliced_password: "{{ sealed[:7] }}"
    late_password: NEVER-late
    sites: [{password: NEVERSUBOPT}]
  tasks:
    - {command: echo GUESSED-token, register: token, check_mode: false, changed_when: false}
    - set_fact: {drawn: "{{ lookup('password', '/dev/null', chars='Q') }}", read: "{{ [late_password, tls_secret, extra_secret] }}"}
    - debug: {var: token.stdout}
    - debug: {msg: "password={{ drawn }} {{ sealed }} {{ sliced_password }} {{ url }}"}
    - {debug: {msg: {password: "{{ item }}"}}, loop: ["{{ db_password }}"], loop_control: {label: one}}
    - set_stats: {data: {join: "stat {{ token.stdout }}", other: "{{ sealed }}"}}
    - {name: Restart shop-frontend and shop-backend, command: "true {{ drawn }}"}

    - {command: echo NEVERSHORTY, register: api_token, no_log: true, check_mode: false, changed_when: false}
    - {set_fact: {copied: "{{ late_password }}", kept: "{{ lookup('password', '/dev/null', chars='Z') }}"}, no_log: true}
    - validate_argument_spec: {argument_spec: {sites: {type: list, elements: dict, options: {password: {no_log: true}}}}}
    - debug: {msg: "{{ api_token.stdout }} {{ kept }}"}
    - debug: {msg: "{{ late_password }} {{ sites }} {{ lookup('password', 'encrypted') }} {{ 'Z' * 20 }}"}
    - debug: {msg: "{{ (late_password ~ drawn) | lower }} {{ (sealed ~ drawn) | lower }}"}
    - debug: {msg: "{{ lookup('password', '/dev/null', chars='J', seed=sealed) }}"}
    - {debug: {msg: "{{ cut_password }}"}, vars: {cut_password: "{{ sealed[:9] | lower }}-suffix"}}
    - {debug: {msg: "{{ ansible_become_pass }} {{ ansible_become_pass | lower }}"}, vars: {ansible_become_pass: NEVER-become}}
    - {debug: {msg: NEVER-logged}, no_log: true}
`

func newPrintingProject(t *testing.T) project {
	p := project{t, t.TempDir()}
	vault := func(text string) string {
		sealed, err := ansiblevault.Encrypt(text, "vault password", []byte("salt"), "")
		if err != nil {
			t.Fatal(err)
		}
		return sealed
	}
	p.writeSite(fmt.Sprintf(printingPlaybook, vault("NEVER-sealed")))
	p.write("encrypted", vault("NEVER-file"))
	p.write("extra.yml", "{db_password: GUESSED-extra, extra_secret: shop-backend}")
	p.write("group_vars/all.yml", `{site_password: GUESSED-site, url: "app:{{ site_password }}@db"}`)
	return p
}

func TestOnlyTheOutputOfARunHasWhatItPrintsOnPurpose(t *testing.T) {
	const callback = "ANSIBLE_SHOW_CUSTOM_STATS=1 ANSIBLE_LOG_PATH=./log ansible-playbook SITE"
	never := regexp.MustCompile(`NEVER|never-|Z{20}|J{20}`)
	guessed := regexp.MustCompile(`GUESSED|Q{20}`)
	for name, c := range map[string]struct {
		before, command string
		workers, masked bool
	}{
		"terminal":          {command: "HRUN_HISTORY=full hrun apply SITE -vv --report ./page.html"},
		"JSON":              {command: "hrun apply SITE -o json"},
		"workers":           {command: "hrun apply SITE", workers: true},
		"plan":              {before: "hrun plan SITE -o ./saved", command: "hrun apply ./saved --vault-password-file ./password"},
		"callback":          {command: callback},
		"callback, JSON":    {command: "ANSIBLE_STDOUT_CALLBACK=json " + callback},
		"setting":           {command: "HRUN_MASK_PRINTED=1 hrun apply SITE", masked: true},
		"setting, callback": {command: "HRUN_MASK_PRINTED=1 " + callback, masked: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newPrintingProject(t)
			var earlier string
			if c.before != "" {
				earlier = p.outputs(c.before, false)
			}
			output := p.outputs(c.command, c.workers)
			stored := p.stored() + p.read("log")
			wanted := []string{"Restart shop-frontend and shop-backend"}
			if c.masked {
				stored += output
			} else {
				wanted = append(wanted, "GUESSED-token", "GUESSED-extra", "GUESSED-site", "password="+strings.Repeat("Q", 20), "a generated password stays masked")
			}
			if strings.HasPrefix(name, "callback") {
				wanted = append(wanted, "stat GUESSED-token")
			}
			for _, want := range wanted {
				if !strings.Contains(output, want) {
					t.Errorf("the output lacks %q", want)
				}
			}
			if found := never.FindString(earlier + output + stored); found != "" {
				t.Errorf("%s is not masked", found)
			}
			if found := guessed.FindString(stored); found != "" || !strings.Contains(stored, "Restart shop-frontend") {
				t.Errorf("what is stored has %q, or lacks the name of a task:\n%s", found, stored)
			}
			if t.Failed() {
				t.Log(output)
			}
		})
	}
}

func TestExecPrintsAVariableOnRequest(t *testing.T) {
	p := newPrintingProject(t)
	for _, format := range []string{"", " -o json"} {
		output := p.outputs("HRUN_HISTORY=full hrun exec a -i ./hosts.yaml -m debug -a var=site_password"+format, false)
		if !strings.Contains(output, "GUESSED-site") || strings.Contains(p.stored(), "GUESSED") {
			t.Errorf("printed:\n%s\nstored:\n%s", output, p.stored())
		}
	}
}
