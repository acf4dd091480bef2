package main

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"
)

func TestListIsCurrent(t *testing.T) {
	c, err := compareList("../../..")
	if err != nil {
		t.Fatal(err)
	}
	if c.broken != nil {
		t.Errorf("programs would break; keep the old names as aliases or forwarders:\n%s", strings.Join(c.broken, "\n"))
	}
	if c.changes != nil {
		t.Errorf("%s is out of date; run: go tool mage docs\n%s", listFile, strings.Join(c.changes, "\n"))
	}
	stored, err := readStoredNames("../../..")
	if err != nil {
		t.Fatal(err)
	}
	if lost := stored.without(c.stored); lost != nil {
		t.Errorf("saved plans would be out of date; keep these names, as %s explains:\n%s", storedFile, strings.Join(lost, "\n"))
	}
	if added := c.stored.without(stored); added != nil {
		t.Errorf("%s is out of date; run: go tool mage docs\n%s", storedFile, strings.Join(added, "\n"))
	}
}

func TestRenamingWhatAPlanHoldsIsRefused(t *testing.T) {
	for renamed, want := range map[string]string{"symlink": "tasks.symlink", "user": "tasks.owner.user", "port": "tasks.port", "cache": "", "unrelated": ""} {
		root := extract(t, "stored", "")
		if err := run(root, "write"); err != nil {
			t.Fatal(err)
		}
		code := strings.ReplaceAll(read(t, root, "tasks/tasks.go"), renamed, "other")
		if err := os.WriteFile(filepath.Join(root, "tasks/tasks.go"), []byte(code), 0o644); err != nil {
			t.Fatal(err)
		}
		err := run(root, "write")
		if (err == nil) != (want == "") || err != nil && !strings.HasSuffix(err.Error(), "\n"+want) {
			t.Errorf("renaming %s: got %v, want a refusal that names %q", renamed, err, want)
		}
	}
}

// extract returns a module with the files of an archive in testdata, and the given list.
func extract(t *testing.T, archive, list string) string {
	t.Helper()
	a, err := txtar.ParseFile(filepath.Join("testdata", archive+".txtar"))
	if err != nil {
		t.Fatal(err)
	}
	a.Files = append(a.Files, txtar.File{Name: "go.mod", Data: []byte("module toy.example\n\ngo 1.27\n")}, txtar.File{Name: listFile, Data: []byte(list)})
	root := t.TempDir()
	if err := txtar.Write(a, root); err != nil {
		t.Fatal(err)
	}
	return root
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// promised returns the list of the first version of the toy module.
func promised(t *testing.T) string {
	t.Helper()
	root := extract(t, "first", "")
	if err := run(root, "promise"); err != nil {
		t.Fatal(err)
	}
	return read(t, root, listFile)
}

func TestListHasEveryKindOfExport(t *testing.T) {
	if diff := cmp.Diff(header+read(t, "testdata/first.txt"), promised(t)); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestMovesAndRenamesBehindAliasesKeepPromises(t *testing.T) {
	list := promised(t)
	root := extract(t, "moved", list)
	if err := run(root, "write"); err != nil {
		t.Fatal(err)
	}
	got := read(t, root, listFile)
	if was, now := strings.Count(list, " promised"), strings.Count(got, " promised"); was != now {
		t.Errorf("%d promises became %d", was, now)
	}
	for _, want := range []string{
		"\nshop.Cart.Add pointer method func(...shop.Product) error # promised\n",
		"\nshop.Cart.ID field int # promised\n",
		"\nshop.Item.Name field string # promised deprecated\n",
		"\nshop.Product.Name field string\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("no line %q in:\n%s", want, got)
		}
	}
}

func TestRewritingKeepsBrokenPromises(t *testing.T) {
	root := extract(t, "first", promised(t)+"shop.Gone func() # promised\nshop.Draft func()\n")
	edit := strings.NewReplacer("Name string", "Name []byte", "Price() int", "Price() int; Tax() int", "Note", "note")
	if err := os.WriteFile(filepath.Join(root, "shop/shop.go"), []byte(edit.Replace(read(t, root, "shop/shop.go"))), 0o644); err != nil {
		t.Fatal(err)
	}
	var broken []string
	for _, line := range []string{
		"shop.Cart.Options.Note field string", "shop.Gone func()", "shop.Item comparable", "shop.Item.Name field string", "shop.Priced type interface{Price}",
	} {
		broken = append(broken, "promised, but removed or changed: "+line)
	}
	changes := []string{
		"added: shop.Item.Name field []uint8", "added: shop.Priced type interface{Price, Tax}", "added: shop.Priced.Tax method func() int",
		"removed: shop.Draft func()",
	}
	for range 2 {
		c, err := compareList(root)
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(c.broken, broken) || !slices.Equal(c.changes, changes) {
			t.Errorf("broken: %q\nchanges: %q", c.broken, c.changes)
		}
		if run(root, "write") == nil {
			t.Error("rewriting succeeded")
		}
		changes = nil
	}
}

// The lines of the archive that must be found end with "BAD".
func TestDeprecatedUses(t *testing.T) {
	root := extract(t, "uses", "")
	uses, err := deprecatedUses(root)
	if err != nil {
		t.Fatal(err)
	}
	var got, want []string
	for _, use := range uses {
		parts := strings.SplitN(use, ":", 3)
		n, _ := strconv.Atoi(parts[1])
		got = append(got, strings.Split(read(t, root, parts[0]), "\n")[n-1])
	}
	for line := range strings.SplitSeq(read(t, "testdata/uses.txtar"), "\n") {
		if strings.HasSuffix(line, "BAD") {
			want = append(want, line)
		}
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(got))); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}
