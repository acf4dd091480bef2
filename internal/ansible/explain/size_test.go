package explain_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/explain"
	"github.com/hrun-dev/hrun/inventory"
)

// ask explains a subject in a play with these keys, and returns the text of the answer.
func ask(t *testing.T, dir, play, subject string) (string, error) {
	t.Helper()
	write(t, dir, "site.yml", "- hosts: a\n  gather_facts: false\n"+play)
	inv, err := inventory.Load(write(t, dir, "hosts", "a\n"))
	if err != nil {
		t.Fatal(err)
	}
	answer, err := explain.Ask(t.Context(), explain.Question{Inventory: inv, Playbook: filepath.Join(dir, "site.yml"), Host: "a", Subject: subject})
	if err != nil {
		return "", err
	}
	var text strings.Builder
	err = answer.WriteText(&text, func(text string) string { return text }, false)
	return text.String(), err
}

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// lines repeats a format with the numbers from 0, each followed by its successor.
func lines(count int, format string) string {
	var all strings.Builder
	for i := range count {
		fmt.Fprintf(&all, format+"\n", i, i+1)
	}
	return all.String()
}

func TestTheAnswerGrowsLikeThePlaybook(t *testing.T) {
	for name, task := range map[string]string{
		"extended":    `  - set_fact: {l: "{{ l + [%[2]d] }}"}`,
		"replaced":    `  - set_fact: {l: %[2]d}`,
		"conditional": `  - {set_fact: {l: %d}, when: r.rc == %d}`,
	} {
		count := func(tasks int) (lineCount int, allocations float64) {
			play := "  vars: {l: []}\n  tasks:\n  - {command: id, register: r}\n" + lines(tasks, task)
			allocations = testing.AllocsPerRun(1, func() {
				text, err := ask(t, t.TempDir(), play, "l")
				if err != nil {
					t.Fatal(err)
				}
				lineCount = strings.Count(text, "\n")
			})
			return lineCount, allocations
		}
		fewLines, few := count(12)
		manyLines, many := count(120)
		t.Logf("%s: %d and %d lines, %.0f and %.0f allocations", name, fewLines, manyLines, few, many)
		limit := 10.0
		if name == "extended" { // each result prints a longer list
			limit = 18
		}
		if name == "conditional" && manyLines > 12*fewLines || many > limit*few {
			t.Errorf("%s: ten times the tasks take too much", name)
		}
	}
}

func TestWhatMultipliesIsRefused(t *testing.T) {
	dir := t.TempDir()
	for i := range 30 {
		write(t, dir, fmt.Sprint(i, ".yml"), strings.Repeat(fmt.Sprintf("- include_tasks: %d.yml\n", i+1), 2))
	}
	write(t, dir, "30.yml", "[]")
	for limit, play := range map[string]string{
		"limit of 1000000 definitions": "  vars:\n    l0: [1]\n" + lines(40, `    l%[2]d: "{{ l%[1]d + l%[1]d }}"`) + "  tasks: [debug: {}]",
		"limit of 20000 includes":      "  tasks: [include_tasks: 0.yml]",
	} {
		if _, err := ask(t, dir, play, "l40"); err == nil || !strings.Contains(err.Error(), limit) {
			t.Errorf("the error is %v, want one with %q", err, limit)
		}
	}
}

func TestAHugeTemplateIsNotRead(t *testing.T) {
	dir := t.TempDir()
	if err := os.Truncate(write(t, dir, "huge.j2", ""), 600<<20); err != nil {
		t.Fatal(err)
	}
	text, err := ask(t, dir, "  tasks: [template: {src: huge.j2, dest: /huge}]", "huge.j2")
	if err != nil || !strings.Contains(text, "limit of 64 MiB") {
		t.Errorf("the answer is %.200q, and the error %v", text, err)
	}
}
