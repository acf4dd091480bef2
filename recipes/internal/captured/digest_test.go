package captured_test

import (
	"strings"
	"testing"

	"github.com/hrun-dev/hrun/recipes/internal/captured"
)

func TestDigestChangesWithTheCodeThatAFunctionRuns(t *testing.T) {
	const source = `package site
func (r Role) On(h *recipes.Host) error { h.After(h.Task(outside), r.then); return nil }
func (r Role) then(h *recipes.Host, _ recipes.Result) error {
	local := func() { h.Do(inClosure) }
	local()
	h.Do(own) // remark
	return helper(h)
}`
	const sibling = `package site
func helper(h *recipes.Host) error { h.Do(task("inHelper")); return helper(h) }
func unused() {}`
	digest := func(edit *strings.Replacer) string {
		siblings := func() [][]byte { return [][]byte{[]byte(edit.Replace(sibling))} }
		return captured.Parse([]byte(edit.Replace(source)), siblings).Functions()[2].Digest
	}
	original := digest(strings.NewReplacer())
	for word, counts := range map[string]bool{"own": true, "inClosure": true, "inHelper": true, "outside": false, "remark": false, "unused": false} {
		if changed := digest(strings.NewReplacer(word, "edited")) != original; changed != counts {
			t.Errorf("editing %q changes the digest: %v", word, changed)
		}
	}
}
