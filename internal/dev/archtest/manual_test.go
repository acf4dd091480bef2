package archtest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The list has every task, and only tasks that exist.
func TestTheListOfTasksIsTrue(t *testing.T) {
	list, err := os.ReadFile("docs/go/tasks.md")
	if err != nil {
		t.Fatal(err)
	}
	plan := regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?([A-Z]\w*)\) Plan\(got string\) \(`)
	exported := regexp.MustCompile(`(?m)^(?:func|type) ([A-Z]\w*)`)
	exists := map[string]bool{}
	tasks := 0
	for path, code := range goFiles(t) {
		if !strings.HasPrefix(path, "tasks/") || strings.HasSuffix(path, "_test.go") {
			continue
		}
		name := func(m []string) string { return "`" + filepath.Base(filepath.Dir(path)) + "." + m[1] + "`" }
		for _, m := range exported.FindAllStringSubmatch(code, -1) {
			exists[name(m)] = true
		}
		for _, m := range plan.FindAllStringSubmatch(code, -1) {
			tasks++
			if !strings.Contains(string(list), name(m)) {
				t.Errorf("docs/go/tasks.md lacks %s", name(m))
			}
		}
	}
	if tasks < 40 {
		t.Errorf("only %d tasks were found", tasks)
	}
	for _, name := range regexp.MustCompile("`[a-z]+\\.[A-Z]\\w+`").FindAllString(string(list), -1) {
		if !exists[name] && name != "`tasks.Task`" {
			t.Errorf("docs/go/tasks.md has %s, which is nowhere", name)
		}
	}
}

// The deploy that is killed on a real host has the tasks of the one in the manual, apart from
// the health check's port and timeout.
func TestDeployTrialFollowsTheManual(t *testing.T) {
	tasksOf := func(path string) string {
		text, err := os.ReadFile(path)
		found := regexp.MustCompile(`(?s)\trestart := .*?\n}\n`).Find(text)
		if err != nil || found == nil {
			t.Fatalf("no recipe in %s: %v", path, err)
		}
		return string(found)
	}
	want := strings.NewReplacer("localhost:8080", "127.0.0.1:8089", "30*time.Second", "r.patience(target)").Replace(tasksOf("docs/go/deploy.md"))
	if got := tasksOf("internal/e2e/deploy_test.go"); got != want {
		t.Errorf("the trial has\n%s\nwant\n%s", got, want)
	}
}
