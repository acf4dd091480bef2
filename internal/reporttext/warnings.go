package reporttext

import (
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// placed matches the file and line that a warning starts with. It does not match an address and a port.
var placed = lazyregexp.New(`^([^:\n]+\.(?:ya?ml|json|j2|cfg|ini|go):\d+(?::\d+)?): `)

// Warning is a warning, and the other places that cause it too.
type Warning struct {
	Text string // with its first place
	Also []string
}

// Warnings folds the warnings that differ only in their place. The zero value is ready for use.
type Warnings struct {
	All []*Warning

	seen      map[string]bool
	byMessage map[string]*Warning
}

// Add keeps a warning. It reports whether its text is new, and whether it is also without its place.
func (ws *Warnings) Add(text string) (isNew, first bool) {
	if ws.seen[text] {
		return false, false
	}
	if ws.seen == nil {
		ws.seen, ws.byMessage = map[string]bool{}, map[string]*Warning{}
	}
	ws.seen[text] = true
	at := placed().FindStringSubmatch(text)
	if at == nil {
		ws.All = append(ws.All, &Warning{Text: text})
		return true, true
	}
	message := text[len(at[0]):]
	if w := ws.byMessage[message]; w != nil {
		w.Also = append(w.Also, at[1])
		return true, false
	}
	ws.byMessage[message] = &Warning{Text: text}
	ws.All = append(ws.All, ws.byMessage[message])
	return true, true
}
