package file

import "path"

// treeModel is the model of a [Tree]. Its methods tell the host record what a change writes.
type treeModel struct {
	model
	tree Tree
}

// Top returns the tree's directory, and whether a change creates it.
func (m treeModel) Top(got string) (dir string, isNew bool) {
	root, err := parse(m.tree.Path, got)
	return m.tree.Path, err == nil && root.kind == "absent"
}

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
