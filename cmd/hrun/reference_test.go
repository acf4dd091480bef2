package main

import (
	"cmp"
	"encoding/json"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/hrun-dev/hrun/cmd/hrun/builtin"
	"github.com/hrun-dev/hrun/cmd/hrun/cli"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/doccmd"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/parameter"
	"github.com/hrun-dev/hrun/cmd/hrun/internal/reference"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes/facts"
)

var writeReference = flag.Bool("write-reference", false, "regenerate docs/reference")

func generateReference(t *testing.T) reference.Reference {
	t.Helper()
	r, err := reference.Generate("../..", builtin.Recipes())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestReferenceIsCurrent(t *testing.T) {
	r := generateReference(t)
	comments, err := json.MarshalIndent(r.Comments, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	tasks, err := json.MarshalIndent(r.Tasks, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	generated := map[string]string{"internal/parameter/comments.json": string(comments) + "\n", "internal/doccmd/tasks.json": string(tasks) + "\n"}
	for name, page := range r.Pages {
		generated[filepath.Join("../../docs/reference", name)] = page
	}
	for path, want := range generated {
		if *writeReference {
			if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s is out of date; run: go tool mage docs", path)
		}
	}
}

func documentedTasks(t *testing.T) []doccmd.Task {
	t.Helper()
	all := generateReference(t).Tasks
	if len(all) < 80 {
		t.Fatalf("only %d tasks were found", len(all))
	}
	return all
}

func TestEveryTaskHasAnExample(t *testing.T) {
	for _, task := range documentedTasks(t) {
		if task.Listed && task.Name != "file.Text" && (task.Summary == "" || !strings.Contains(task.Example, task.Name)) { // that is for writing tasks
			t.Errorf("%s needs a doc comment, and an example in internal/doccmd/usage_*_test.go", task.Name)
		}
	}
}

// describes reports whether a page has a row for a parameter, or refers to one from the row of a parent.
func describes(pages map[string]string, page, name string) bool {
	if strings.Contains(pages[page], "| `"+name+"` |") {
		return true
	}
	for _, m := range regexp.MustCompile("(?m)^\\| `([^`]+)` \\| [^|]*(?:, like `([^`]+)`|\\((\\w+\\.md)#\\w+\\)) \\|").FindAllStringSubmatch(pages[page], -1) {
		parent, otherParent, otherPage := m[1], cmp.Or(m[2], m[1]), cmp.Or(m[3], page)
		if key, ok := strings.CutPrefix(name, parent); ok && describes(pages, otherPage, otherParent+key) {
			return true
		}
	}
	return false
}

func TestReferenceDescribesEverything(t *testing.T) {
	r := generateReference(t)
	for _, name := range slices.Sorted(slices.Values(r.Undescribed)) {
		t.Errorf("no description: %s", name)
	}
	for _, recipe := range builtin.Recipes() {
		parent, _, _ := strings.Cut(recipe.Name, "/")
		for _, p := range parameter.List(recipe.Defaults) {
			page := parent + ".md"
			if strings.HasPrefix(p.Name, "proxy.") {
				page = "proxy.md"
			}
			if !describes(r.Pages, page, p.Name) {
				t.Errorf("%s lacks parameter %s of %s", page, p.Name, recipe.Name)
			}
		}
	}
	for _, task := range r.Tasks {
		if task.Listed && !strings.Contains(r.Pages["tasks.md"], "[`"+task.Name+"`]") {
			t.Errorf("tasks.md lacks %s", task.Name)
		}
	}
	for _, f := range append(facts.BuiltIn(), facts.Special()...) {
		if !strings.Contains(r.Pages["json.md"], "`"+f.Name+"`") {
			t.Errorf("json.md lacks the fact %s", f.Name)
		}
	}
}

func TestDescriptionsHaveNoDefaultsOrGoNames(t *testing.T) {
	comments, fields := generateReference(t).Comments, map[string]bool{}
	for key := range comments {
		fields[key[strings.LastIndexByte(key, '.')+1:]] = true
	}
	english := regexp.MustCompile(`default gateway|non-default|defaults section|VirtualBox|OpenSSL|OpenPGP|WebSocket|MiB|"[^"]*"`)
	wrong := regexp.MustCompile(`(?i:\bdefault)|\b[A-Z][a-z]+[A-Z]\w*|\b[a-z]+\.[A-Z]\w*`)
	midSentence := regexp.MustCompile(`[^.] ([A-Z][a-z]+)\b`)
	for _, recipe := range builtin.Recipes() {
		for _, p := range parameter.List(recipe.Defaults) {
			text := english.ReplaceAllString(p.Describe(comments[p.Key()]).Text, "x")
			found := wrong.FindAllString(text, -1)
			for _, m := range midSentence.FindAllStringSubmatch(text, -1) {
				if fields[m[1]] {
					found = append(found, m[1])
				}
			}
			if found != nil {
				t.Errorf("%s: the comment of %s has %q; write a default as \"; default VALUE\" or \"; default: WORDS\"", recipe.Name, p.Key(), found)
			}
		}
	}
}

// The comments of the shared type state the defaults of hapx.
func TestProxyPageHasTheDefaultsOfBothRecipes(t *testing.T) {
	page := generateReference(t).Pages["proxy.md"]
	for name, want := range map[string]string{
		"balance":        "`roundrobin`",
		"check.interval": "`2s`",
		"check_timeout":  "hapx: the check interval; vrrp: `5s`",
		"nameservers":    "hapx: `[{name: dns-01, address: 192.168.4.1:53}]`; vrrp: none",
		"stats.password": "hapx: admin; vrrp: none",
	} {
		if !regexp.MustCompile("(?m)^\\| `proxy." + name + "` \\|[^|]*\\| " + regexp.QuoteMeta(want) + ` \|`).MatchString(page) {
			t.Errorf("the default of proxy.%s is not %s", name, want)
		}
	}
}

// Variables are recognized by their prefix, or by the call that reads them.
func TestReferenceListsEveryVariable(t *testing.T) {
	page, module, found := generateReference(t).Pages["variables.md"], os.DirFS("../.."), 0
	variable := regexp.MustCompile(`"((?:ansible|hrun|hapx|vrrp|vm|busybox|sshca|HRUN|ANSIBLE)_\w*[a-zA-Z])"|(?:Getenv\(|LookupEnv\(|\.Decode\(|Vars\[)"(\w+)"`)
	others := []string{"hrun_plan", "hrun_record", "ansible_stats", "hrun_gate", "hrun_haproxy", "hrun_keepalived", "ansible_facts"} // JSON keys, a fact, an nftables table and SELinux modules
	// Templates read these, and users do not set them.
	others = append(others, "ansible_check_mode", "ansible_loop", "ansible_managed", "ansible_os_family", "ansible_role_name")
	visit := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.Contains(path, "test/") {
			return err
		}
		text, err := fs.ReadFile(module, path)
		for _, m := range variable.FindAllStringSubmatch(string(text), -1) {
			found++
			if name := m[1] + m[2]; !slices.Contains(others, name) && !strings.Contains(page, "`"+name+"`") {
				t.Errorf("%s reads %s; describe it in variables.md.tmpl", path, name)
			}
		}
		return err
	}
	for _, dir := range []string{"cmd/hrun", "inventory", "recipes", "runner"} {
		if err := fs.WalkDir(module, dir, visit); err != nil {
			t.Fatal(err)
		}
	}
	if found == 0 {
		t.Error("found no variables")
	}
}

func TestReferenceExamplesWork(t *testing.T) {
	pages := generateReference(t).Pages
	t.Chdir("../..")
	for name, page := range pages {
		m := regexp.MustCompile("^# .*\n\n```console\n\\$ go run ./cmd/hrun (.*)\n").FindStringSubmatch(page)
		if m == nil {
			t.Fatalf("%s does not start with a command", name)
		}
		var out strings.Builder
		p := cli.Program{Args: strings.Fields(m[1]), Stdout: &out, Stderr: &out, Recipes: builtin.Recipes()}
		if status := p.Run(t.Context()); status != 0 || out.Len() == 0 {
			t.Errorf("%s: %s: exit %d\n%s", name, m[1], status, &out)
		}
	}
	for _, r := range builtin.Recipes() {
		parent, _, _ := strings.Cut(r.Name, "/")
		_, snippet, _ := strings.Cut(pages[parent+".md"], "```yaml\n")
		snippet, _, _ = strings.Cut(snippet, "```")
		inv, err := inventory.Parse("hosts.yaml", []byte(snippet+"  hosts: {node1: }\n"))
		if err == nil {
			_, err = r.New(inv)
		}
		if err != nil {
			t.Errorf("%s: %v", r.Name, err)
		}
	}
}

func TestReferenceStatesEachFlagOnce(t *testing.T) {
	page := generateReference(t).Pages["commands.md"]
	for _, row := range regexp.MustCompile("(?m)^\\| `--.*\n").FindAllString(page, -1) {
		if n := strings.Count(page, row); n > 1 {
			t.Errorf("%d times: %s", n, row)
		}
	}
	sections := regexp.MustCompile(`(?m)^##+ `).Split(page, -1)
	for _, cmd := range (&cli.Program{Compile: true, Recipes: builtin.Recipes()}).Command().Commands() {
		var own string
		for _, section := range sections {
			if heading, text, _ := strings.Cut(section, "\n"); slices.Contains(strings.Split(heading, ", "), cmd.Name()) {
				own += text
			}
		}
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && f.Name != "help" && !regexp.MustCompile("\\| `--"+f.Name+"[ `]").MatchString(own) {
				t.Errorf("no section about %s has --%s", cmd.Name(), f.Name)
			}
		})
	}
}

// A task whose comment compares it with Ansible has a twin with hrun's rules, and readers need to be told which.
func TestTasksForConvertedRolesNameAnAlternative(t *testing.T) {
	all := documentedTasks(t)
	groups := map[string]doccmd.Group{}
	for _, task := range all {
		groups[task.Name] = task.Group
	}
	for _, task := range all {
		if task.Group != doccmd.ForConverted {
			if task.Listed && strings.Contains(task.Summary, "Ansible") {
				t.Errorf("%s is missing from the tasks for converted roles in docs/go/tasks.md", task.Name)
			}
			continue
		}
		group, exists := groups[task.Prefer]
		if !exists || group == doccmd.ForConverted {
			t.Errorf("docs/go/tasks.md prefers %q to %s, want a task that is not for converted roles", task.Prefer, task.Name)
		}
	}
}
