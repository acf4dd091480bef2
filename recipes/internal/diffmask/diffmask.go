// Package diffmask hides credentials in file diffs.
package diffmask

import (
	"regexp"

	"github.com/hrun-dev/hrun/tasks"
)

// Content replaces whatever follows the first group of credential with "(secret)"
// in the "content" steps. That includes old passwords, which may still be in use
// elsewhere. If both sides become equal, the new one reads "(another secret)".
func Content(change tasks.Change, credential *regexp.Regexp) tasks.Change {
	for i, s := range change.Steps {
		if s.Field != "content" {
			continue
		}
		was := credential.ReplaceAllString(s.Was, "${1}(secret)")
		want := credential.ReplaceAllString(s.Want, "${1}(secret)")
		if was == want {
			want = credential.ReplaceAllString(s.Want, "${1}(another secret)")
		}
		change.Steps[i].Was, change.Steps[i].Want = was, want
	}
	return change
}
