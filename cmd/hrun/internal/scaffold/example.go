package scaffold

import (
	"crypto/rand"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/cmderr"
	"github.com/hrun-dev/hrun/examples"
	"github.com/hrun-dev/hrun/internal/hostrecord"
	"github.com/hrun-dev/hrun/inventory"
)

// example is what "init --example" writes and prints. Both follow from the comment at the top
// of an inventory in package examples: a summary on the first line, and indented commands that
// name their inventories as "-i examples/NAME.yaml".
type example struct {
	files []file
	guide string
}

func findExample(name string) (example, error) {
	if !slices.Contains(inventoryNames(), name) {
		names := exampleNames()
		guess := ""
		if near := inventory.Nearest(strings.TrimSuffix(name, ".yaml"), names); near != "" {
			guess = fmt.Sprintf(" (did you mean %q?)", near)
		}
		return example{}, cmderr.Usagef("unknown example %q%s; the examples are %s", name, guess, strings.Join(names, ", "))
	}
	guide := header(exampleText(name))
	var used []string
	for _, m := range regexp.MustCompile(`-i examples/(\w+)\.yaml`).FindAllStringSubmatch(guide, -1) {
		if !slices.Contains(used, m[1]) {
			used = append(used, m[1])
		}
	}
	// The first inventory has the hosts, and any others adjust it.
	rename := strings.NewReplacer("examples/"+used[0]+".yaml", "hosts.yaml", "examples/", "").Replace
	e := example{guide: rename(guide)}
	for _, name := range used {
		e.files = append(e.files, file{rename("examples/" + name + ".yaml"), rename(exampleText(name))})
	}
	const vars = "\n  vars:\n" // of the group "all"
	e.files[0].text = strings.Replace(e.files[0].text, vars, vars+"    "+recordSetting(used[0])+"\n", 1)
	return e, nil
}

// recordSetting returns the line that turns the host record on. It gives the project a name that no other has.
func recordSetting(project string) string {
	return fmt.Sprintf("%s: %s-%s # hosts record their changes under this name, so that a run can be undone",
		hostrecord.Variable, project, strings.ToLower(rand.Text()[:6]))
}

func exampleNames() []string { return append(inventoryNames(), shop) }

func inventoryNames() []string {
	names, _ := fs.Glob(examples.Inventories(), "*.yaml") // the pattern is valid
	for i := range names {
		names[i] = strings.TrimSuffix(names[i], ".yaml")
	}
	return names
}

func exampleText(name string) string {
	text, _ := fs.ReadFile(examples.Inventories(), name+".yaml") // it is embedded
	return string(text)
}

// exampleTable returns a line for each example, with its summary.
func exampleTable() string {
	const row = "  %-12s%s"
	rows := []string{fmt.Sprintf(row, shop, shopSummary)}
	for _, name := range inventoryNames() {
		summary, _, _ := strings.Cut(header(exampleText(name)), "\n")
		rows = append(rows, fmt.Sprintf(row, name, summary))
	}
	return strings.Join(rows, "\n")
}

// header returns the text of the comment at the top of a YAML file.
func header(yaml string) (text string) {
	for line := range strings.Lines(yaml) {
		line, ok := strings.CutPrefix(line, "#")
		if !ok {
			break
		}
		text += strings.TrimPrefix(line, " ")
	}
	return text
}
