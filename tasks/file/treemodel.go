package file

import (
	"path"

	"github.com/hrun-dev/hrun/tasks"
)

// treeModel is the model of a [Tree]. Its own methods are for package filetree and the host record.
type treeModel struct {
	model
	tree Tree
}

// PlanInBatches is like [Tree.Plan], but the first step of each [batch] does the work of all.
func (m treeModel) PlanInBatches(got string) (tasks.Change, error) { return m.tree.planAll(got, true) }

// Disposable returns the tree with the trait of that name.
func (m treeModel) Disposable() Tree {
	m.tree.disposable = true
	return m.tree
}

// Top returns the tree's directory.
func (m treeModel) Top() string { return m.tree.Path }

// Digests returns all entries, by relative name. Only a file has a digest.
func (m treeModel) Digests() map[string]string {
	entries, _ := complete(m.tree.Entries) // Plan reports the error
	digests := map[string]string{}
	for _, e := range entries {
		digests[e.Name] = ""
		if e.kind() == "file" {
			digests[e.Name] = digest(e.Body)
		}
	}
	return digests
}

// Compare returns the paths of the entries that a change leaves alone, and of those that it creates.
func (m treeModel) Compare(got string) (inSync, missing map[string]bool) {
	entries, _ := complete(m.tree.Entries)
	was := treePrinter{m.tree, got}.before()
	inSync, missing = map[string]bool{}, map[string]bool{}
	for _, e := range entries {
		name := path.Join(m.tree.Path, e.Name)
		if _, exists := was.entries[e.Name]; !exists {
			missing[name] = true
			continue
		}
		c, err := m.tree.plan(e, was.of(e))
		if err == nil && c.Empty() {
			inSync[name] = true
		}
	}
	return inSync, missing
}
