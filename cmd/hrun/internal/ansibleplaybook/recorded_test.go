package ansibleplaybook_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"
)

// recorded has the command lines whose output from a current Ansible is in testdata/recorded.
// TestSoakRecordings checks those files, and rewrites them with -update.
var recorded = map[string]string{
	"lines":   "ANSIBLE_SHOW_CUSTOM_STATS=1 ansible-playbook -i hosts lines.yml -D",
	"hosts":   "ansible-playbook -i hosts hosts.yml -f1",
	"json":    "ANSIBLE_STDOUT_CALLBACK=ansible.posix.json ansible-playbook -i hosts hosts.yml -f1",
	"colors":  "ANSIBLE_FORCE_COLOR=1 ansible-playbook -i hosts fatal.yml -f1",
	"local":   "ANSIBLE_CALLBACK_RESULT_FORMAT=yaml ANSIBLE_DISPLAY_SKIPPED_HOSTS=0 ansible-playbook local.yml",
	"lists":   "ansible-playbook -i hosts lines.yml fatal.yml --list-tasks --list-tags --list-hosts --skip-tags z -l a",
	"syntax":  "ansible-playbook --syntax-check lines.yml",
	"invalid": "ansible-playbook -i hosts invalid.yml",
	"norole":  "ansible-playbook -i hosts norole.yml",
	"missing": "ansible-playbook -i hosts missing.yml",
	"limit":   "ansible-playbook -i hosts hosts.yml -l nothing",
	"usage":   "ansible-playbook --list hosts.yml",
}

func TestOutputIsAsRecorded(t *testing.T) {
	for name, line := range recorded {
		t.Run(name, func(t *testing.T) { newProject(t).compare(name, line, false) })
	}
}

func (p project) compare(name, line string, update bool) {
	stdout, stderr, status := p.run(line)
	file, got := "testdata/recorded/"+name+".txt", fmt.Sprintf("%sexit code %d\n", p.neutral(stdout), status)
	if update {
		p.must(os.WriteFile(file, []byte(got), 0o644))
	}
	want, err := os.ReadFile(file)
	p.must(err)
	if diff := udiff.Unified("recorded", "printed", string(want), got); diff != "" {
		p.Errorf("%s:\n%s\n%s", line, diff, stderr)
	}
}

var (
	explanation = regexp.MustCompile(`(?ms)^\S*\[ERROR\]:.*?^(\S*(?:fatal|failed): )`)
	wording     = regexp.MustCompile(`"msg": "(Task failed: [^"]*|[^"]*refused|[^"]* attempts)"`)
	censored    = regexp.MustCompile(`"censored": "[^"]*no_log[^"]*"`)
)

// neutral removes what depends on the directory and the time, and the wording of errors.
func (p project) neutral(out string) string {
	out = wording.ReplaceAllString(strings.ReplaceAll(out, p.dir, "DIR"), `"msg": "..."`)
	out = censored.ReplaceAllString(out, `"censored": "..."`)
	if !strings.HasPrefix(out, "{") {
		return strings.ReplaceAll(explanation.ReplaceAllString(out, "$1"), "\x1b", "^[")
	}
	var document any
	p.must(json.Unmarshal([]byte(out), &document))
	text, err := json.MarshalIndent(withoutInternals(document), "", " ")
	p.must(err)
	return string(text) + "\n"
}

func withoutInternals(v any) any {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			withoutInternals(item)
		}
	case map[string]any:
		maps.DeleteFunc(v, func(key string, _ any) bool {
			return strings.HasPrefix(key, "_ansible_") || slices.Contains([]string{"invocation", "exception", "include_args"}, key)
		})
		for key, item := range v {
			withoutInternals(item)
			if key == "id" || key == "start" || key == "end" {
				v[key] = key
			}
		}
	}
	return v
}
