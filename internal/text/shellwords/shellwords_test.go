package shellwords

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestSplit has what shlex.split of Python 3.11 makes of the inputs, null where
// that fails.
func TestSplit(t *testing.T) {
	table, err := os.ReadFile("testdata/words.tsv")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(table)) {
		input, written, _ := strings.Cut(line, "\t")
		var want []string
		if err := json.Unmarshal([]byte(written), &want); err != nil {
			t.Fatal(err)
		}
		if got, err := Split(input, true); !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%s: %q, %v, want %s", input, got, err, written)
		}
	}
}
