package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/vars"
	"github.com/hrun-dev/hrun/tasks/command"
	"github.com/hrun-dev/hrun/tasks/sh"
)

func TestWhatATaskDefinesIsMaskedIfItMayBeSecret(t *testing.T) {
	const word = "Zx81-kq7Lp0w"
	forEach(t, "a", map[string]example{
		"plain result":     {"{command: echo WORD, register: r}", word},
		"hidden result":    {"{command: echo WORD, register: r, no_log: true}", "(secret)"},
		"secret name":      {"{command: echo WORD, register: api_token}", "(secret)"},
		"hidden item":      {"{ping: , loop: [WORD], register: r, no_log: true}", "(secret)"},
		"hidden set_fact":  {"{set_fact: {x: WORD}, no_log: true}", "(secret)"},
		"in a loop":        {"{set_fact: {x: WORD}, loop: [1], no_log: true}", "(secret)"},
		"hidden file":      {"{include_vars: word.yml, no_log: true}, {ping: , when: x == ''}", "(secret)"},
		"hidden new host":  {"{add_host: {name: new, x: WORD}, no_log: true}", "(secret)"},
		"secret parameter": {"{uri: {url: 'file:///x', url_password: WORD}, check_mode: true}", "(secret)"},
		"option of a role": {"validate_argument_spec: {argument_spec: {x: {no_log: true}}, provided_arguments: {x: WORD}}", "(secret)"},
	}, func(l *lab, tasks string) string {
		l.write("word.yml", "x: "+word)
		return l.apply(l.tasks(strings.ReplaceAll(tasks, "WORD", word))).secrets.Text(word)
	})
}

func TestTaskIsHiddenIfItMayHaveNoLog(t *testing.T) {
	l := newLab(t, "a")
	l.apply(l.tasks("{debug: {var: hush}, no_log: true}, {ping: , no_log: '{{ typo }}', ignore_errors: true}"))
	l.expect(fmt.Sprint(l.results(), " ", l.verdict("debug").Hidden, l.verdict("ping").Hidden, l.Warnings), "debug=ok ping=rescued true true []")
}

func TestSecretsOfAGoRoleAreMasked(t *testing.T) {
	l := newLab(t, "a")
	l.goRole("roles/app", func(h *recipes.Host, _ *appState) error {
		var own struct {
			vars.Flat
			Token sh.Secret
		}
		err := vars.Bind(h, &own)
		h.After(h.Task(command.Run{Name: "make", Script: "echo made-on-the-2-host"}), func(h *recipes.Host, r recipes.Result) error {
			h.Conceal(sh.NewSecret(strings.TrimSpace(r.Stdout)))
			return nil
		})
		return err
	})
	l.apply(l.play("\nroles: [{role: app, token: given-in-the-play}]"))
	l.expect(l.secrets.Text("given-in-the-play made-on-the-2-host"), "(secret) (secret)")
}
