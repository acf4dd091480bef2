package wire

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// minPassage is the length in bytes from which a variable is worth it.
const minPassage = 32

// dictionary shortens the probes of a batch. Those of one type of task differ in a
// few lines, and some shells read their input with one system call per byte.
type dictionary struct {
	models   map[int][]string // by number of lines: the lines of the last such probe
	passages map[string]int   // N, for the text in the variable _LN
}

// word returns a shell word that expands to the script. Passages that an earlier
// script has on the same lines become variables, which it defines in program.
func (d *dictionary) word(program *strings.Builder, script sh.Script) string {
	if d.models == nil {
		d.models, d.passages = map[int][]string{}, map[string]int{}
	}
	lines := strings.SplitAfter(string(script), "\n")
	model := d.models[len(lines)]
	d.models[len(lines)] = lines
	repeated := func(i int) bool { return model != nil && lines[i] == model[i] }
	var word strings.Builder
	for from, to := 0, 0; from < len(lines); from = to {
		for to < len(lines) && repeated(to) == repeated(from) {
			to++
		}
		passage := strings.Join(lines[from:to], "")
		if !repeated(from) || len(passage) < minPassage {
			word.WriteString(sh.Quote(passage))
			continue
		}
		n, known := d.passages[passage]
		if !known {
			n = len(d.passages)
			d.passages[passage] = n
			fmt.Fprintf(program, "_L%d=%s\n", n, sh.Quote(passage))
		}
		fmt.Fprintf(&word, `"$_L%d"`, n)
	}
	return word.String()
}
