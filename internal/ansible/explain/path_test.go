package explain_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/explain"
	"github.com/hrun-dev/hrun/internal/value"
)

// answerText explains a subject on h after some tasks.
func answerText(t *testing.T, tasks string, q explain.Question) string {
	t.Helper()
	site, load := project(t, map[string]string{
		"site.yml": "- {hosts: h, gather_facts: false, vars: {blob: '{{ inner }}', inner: hush}, tasks: [" + tasks + "]}",
		"key.j2":   "-----BEGIN PRIVATE KEY-----\nhush\n-----END PRIVATE KEY-----",
		"blob.j2":  "{{ blob }}",
	})
	q.Inventory = load()
	q.Playbook = site
	q.Host = "h"
	answer, err := explain.Ask(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := answer.WriteText(&text, func(text string) string { return text }, false); err != nil {
		t.Fatal(err)
	}
	return text.String() + strings.Join(answer.Warnings, "\n")
}

func TestAPathShowsNoSecretAndNoUncertainContent(t *testing.T) {
	for _, c := range []struct{ task, subject, want string }{
		{"{copy: {dest: /srv/f, content: '{{ blob }}'}, no_log: true}", "/srv/f", `uses inner = "(secret)"`},
		{"{template: {dest: /srv/f, src: blob.j2}, no_log: true}", "blob.j2", `uses inner = "(secret)"`},
		{"template: {dest: /srv/f, src: key.j2}", "/srv/f", "| (secret)"},
		{"template: {dest: /srv/f, src: key.j2}", "/srv/f:2", `= "(secret)"`},
		{"blockinfile: {path: /srv/f, content: part}", "/srv/f", "written by blockinfile with arguments"},
		{"copy: dest=/srv/f content=new force=no", "/srv/f", "it depends on whether the file exists"},
		{"copy: {dest: /srv/f, content: new, force: true}", "/srv/f", `/srv/f = "new"`},
	} {
		got := answerText(t, c.task, explain.Question{Subject: c.subject})
		if !strings.Contains(got, c.want) || strings.Contains(got, "hush") {
			t.Errorf("%s after %s: got\n%s\nwant %q, and no secret", c.subject, c.task, got, c.want)
		}
	}
}

func TestFactsAreGatheredWithTheLoginThatTasksHaveSet(t *testing.T) {
	var users []string
	q := explain.Question{Subject: "blob", Gather: func(play value.Node) ([]byte, error) {
		variables, _ := play.Get("vars")
		user, _ := variables.Get("ansible_user")
		users = append(users, user.Text)
		return []byte("{}"), nil
	}}
	answerText(t, "set_fact: {ansible_user: deploy}, setup: {}", q)
	got := answerText(t, `set_fact: {ansible_user: "{{ lookup('pipe', 'true') }}"}, setup: {}`, q)
	if len(users) != 1 || users[0] != "deploy" || !strings.Contains(got, "gathering the facts is left out") {
		t.Errorf("logged in as %q, and got\n%s", users, got)
	}
}
