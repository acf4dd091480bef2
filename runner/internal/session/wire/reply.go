package wire

import (
	"fmt"
	"slices"
)

// replying defines a shell function. The copies of the outputs are made as in _v; one that fails is a mismatch.
// The first sha256sum keeps the input of the second open, so the three lines have a fixed order.
//
//	_x NAME SCRIPT LINES  as _r, and succeed if the status and the digests of both outputs are those lines
const replying = `_copy() { tee /dev/fd/6 6>&1 >&8 2>/dev/null || echo failed; }
_x() {
  _m "start $1"
  { _d=$( exec 7>&1 9>&-
    { { ( _e "$2" ) </dev/null 2>&6 6>&- 7>&- 8>&-; echo $? >&7; } | _copy | sha256sum >&7; } 6>&1 | _copy 8>&2 | sha256sum ); } 8>&1
  _rc=${_d%%[!0-9]*}
  _next
  _m "end $1 $_rc"
  [ "$_d" = "$3" ]
}
`

// applyExpectingReply runs the apply script of a link that has a [Link.Reply].
func (c *chain) applyExpectingReply(i int, apply string) {
	l := c.links[i]
	applied := script{Applied, l.Task}
	c.define(replying)
	c.runs(applied)
	run := fmt.Sprintf("_x '%s' %s '%d\n%s  -\n%s  -'", applied, apply, l.Reply.Status, Guard(l.Reply.Stdout), Guard(""))
	fmt.Fprintf(&c.b, "%s || { _miss=1; [ $_rc = 0 ]; } || %s\n", recordDone(l, run), stop(i+1))
	c.parts = append(c.parts, func(a *answers) (int, error) {
		if _, err := a.script(applied); err != nil {
			return 0, err
		}
		return a.endsAt(i + 1)
	})
}

// confirmReplies ends the chain before a link unless all replies so far were the expected ones.
func (c *chain) confirmReplies(i int) {
	fmt.Fprintf(&c.b, "[ -z \"$_miss\" ] || %s\n", stop(i))
	c.parts = append(c.parts, func(a *answers) (int, error) { return a.endsAt(i) })
}

// alike returns the leading links that one call of [chain.confirmReplies] is enough for.
func alike(links []Link) []Link {
	if n := slices.IndexFunc(links, func(l Link) bool { return l.Speculative && !links[0].Speculative }); n >= 0 {
		return links[:n]
	}
	return links
}
