package reporttext

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/runner/report"
)

// Excerpt is the part of a script's output that is shown.
type Excerpt struct {
	Lines  []string
	Hidden int    // the number of other lines
	Reason string // the line that the error quotes, if the cause no longer does
}

// tail is how many lines of each stream a failure shows, unless the output is verbose.
const tail = 20

// aptProgress matches what apt prints whether or not it fails.
var aptProgress = lazyregexp.New(`^((Get|Hit|Ign):\d+ |Fetched .* in |(Reading package lists|Building dependency tree|Reading state information)\.\.\.)`)

// ExcerptOf returns the end of an event's output, or with verbose all of it.
func ExcerptOf(e report.Event, verbose bool) (x Excerpt) {
	for _, stream := range []string{e.Stdout, e.Stderr} {
		shown := Lines(stream)
		n := len(shown)
		if !verbose {
			shown = slices.DeleteFunc(shown, aptProgress().MatchString)
			shown = shown[max(0, len(shown)-tail):]
		}
		for _, line := range shown {
			x.Lines = append(x.Lines, strings.Clone(line)) // the stream may be huge
		}
		x.Hidden += n - len(shown)
	}
	return x
}
