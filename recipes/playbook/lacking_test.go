package playbook_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/runner/report"
)

func TestReadingWhatOnlyAnsibleHasWarns(t *testing.T) {
	l := newLab(t, "web")
	play := `
vars: {ansible_python_interpreter: "{{ dir }}/broken"}
tasks:
  - copy: {dest: "{{ dir }}/broken", content: "#!/bin/sh\n", mode: "0755"}
  - setup: {gather_subset: min}
  - {wait_for: {path: "{{ dir }}/log"}, register: waited}
  - {wait_for: {path: "{{ dir }}/log"}, register: looped, loop: [1]}
  - {command: "false", register: failure, ignore_errors: true}
  - set_fact: {copied: "{{ waited }}", other: {changed: false}}`
	warns := map[string]bool{
		"ansible_python is defined":                          true,
		"ansible_python_version | default('')":               true,
		"ansible_facts.python is defined":                    true,
		"ansible_facts['python_version'] is defined":         true,
		"ansible_facts.get('python')":                        true,
		"'python' in ansible_facts":                          true,
		"hostvars.web.ansible_python is defined":             true,
		"hostvars.web.ansible_facts.python is defined":       true,
		"lookup('vars', 'ansible_python', default='')":       true,
		"environment | default('')":                          true,
		"ansible_timeout is defined":                         true,
		"waited.uid is defined":                              true,
		"waited.get('uid')":                                  true,
		"'uid' in waited":                                    true,
		"copied['mode'] | default('')":                       true,
		"hostvars.web.waited.uid is defined":                 true,
		"looped.results | selectattr('uid', 'defined')":      true,
		"looped.results | map(attribute='size', default='')": true,
		"failure.exception is defined":                       true,

		"ansible_facts.system_capabilities":   false,
		"ansible_facts.nosuch is defined":     false,
		"role_uuid is defined":                false,
		"hostvars.web.environment is defined": false,
		"waited.nosuch is defined":            false,
		"waited.exception is defined":         false,
		"other.uid is defined":                false,
	}
	places := map[string]string{}
	for expression := range warns {
		play += fmt.Sprintf("\n  - debug: {msg: \"{{ %s }}\"}", expression)
		places[expression] = fmt.Sprintf("site.yml:%d:", 2+strings.Count(play, "\n"))
	}
	l.apply(l.play(play))
	for expression, want := range warns {
		got := slices.ContainsFunc(l.events, func(e report.Event) bool {
			return e.WarningName == "missing-value" && strings.Contains(e.Warning, places[expression])
		})
		if got != want {
			t.Errorf("%s warns: %t, want %t", expression, got, want)
		}
	}
}

func TestPrivateKeyHasFingerprints(t *testing.T) {
	l := newLab(t, "web")
	l.apply(l.play(`
tasks:
  - {openssl_privatekey: {path: "{{ dir }}/key", type: Ed25519}, register: made, loop: [new, existing]}
  - {shell: "openssl pkey -in {{ dir }}/key -pubout -outform DER | openssl dgst -sha3-256 -c", register: digest}
  - assert:
      that: [item.fingerprint.sha3_256 == digest.stdout.split() | last, item.fingerprint | length == 14]
    loop: "{{ made.results }}"`))
}
