package prune

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// A file of claims has its version, a line for each claim, and an end:
//
//	claims 1
//	KIND FLAGS TASK WITHIN LIKE VARIANTS "NAME"
//	end
//
// Keys are hexadecimal, and commas join those of a list. FLAGS has "v" for [Maker.Varies], "c" for changed,
// "r" if WITHIN ends with [Maker.Role], and one "p" for each place at the end of VARIANTS. "-" stands for nothing.
// The name is quoted as in Go. Earlier releases have added one "b" for each key at the end of LIKE that is now ignored.
//
// Places have no field of their own, since earlier releases would then stop storing claims, without a warning.
const (
	header  = "claims 1\n"
	trailer = "end\n"
)

// maxKeys is how many variants a claim remembers, and how many places.
const maxKeys = 8

// withKey returns the variants or places of a claim with one more, which may replace the oldest.
func withKey(keys []Key, k Key) []Key {
	if slices.Contains(keys, k) {
		return keys
	}
	latest := keys[max(len(keys)-maxKeys+1, 0):]
	return append(slices.Clone(latest), k)
}

// claim says that a task has described a resource.
type claim struct {
	effect.Resource
	Maker
	variants []Key // of the runs that have, the latest last
	places   []Key // from which they have; empty if an earlier release has written the claim
	changed  bool  // one of them has changed it; not set for a path, since the record knows better
}

func (c claim) line() string {
	flags := "-"
	if c.Varies {
		flags += "v"
	}
	if c.changed {
		flags += "c"
	}
	within := c.Within
	if c.Role != 0 {
		flags += "r"
		within = append(slices.Clip(within), c.Role)
	}
	flags += strings.Repeat("p", len(c.places))
	variants := slices.Concat(c.variants, c.places)
	return fmt.Sprintf("%s %s %s %s %s %s %+q\n", c.Kind, flags, c.Task, joinKeys(within), joinKeys(c.Like), joinKeys(variants), c.Name)
}

func joinKeys(keys []Key) string {
	if len(keys) == 0 {
		return "-"
	}
	words := make([]string, len(keys))
	for i, k := range keys {
		words[i] = k.String()
	}
	return strings.Join(words, ",")
}

// formatClaims returns the same text for the same claims, in any order.
func formatClaims(claims []claim) string {
	lines := make([]string, len(claims))
	for i, c := range claims {
		lines[i] = c.line()
	}
	slices.Sort(lines)
	return header + strings.Join(slices.Compact(lines), "") + trailer
}

var (
	errDamaged = errors.New("it is damaged")
	errNewer   = errors.New("a later release has written it")
)

// bodyOf returns the lines between a header, which has a kind and its version, and the trailer.
func bodyOf(text, header string) (string, error) {
	kind, _, _ := strings.Cut(header, " ")
	body, isKnown := strings.CutPrefix(text, header)
	body, isWhole := strings.CutSuffix(strings.TrimRight(body, "\n")+"\n", trailer)
	switch {
	case !isKnown && isWhole && strings.HasPrefix(text, kind+" "):
		return "", errNewer
	case !isKnown || !isWhole:
		return "", errDamaged
	}
	return body, nil
}

// parseClaims fails unless it can read every line, since a missing claim would not protect its path.
func parseClaims(text string) ([]claim, error) {
	body, err := bodyOf(text, header)
	if err != nil {
		return nil, err
	}
	var claims []claim
	for line := range strings.Lines(body) {
		c, ok := parseClaim(strings.TrimSuffix(line, "\n"))
		if !ok {
			return nil, errDamaged
		}
		claims = append(claims, c)
	}
	return claims, nil
}

func parseClaim(line string) (c claim, ok bool) {
	fields := strings.SplitN(line, " ", 7)
	if len(fields) != 7 {
		return claim{}, false
	}
	var lists [4][]Key
	for i := range lists {
		lists[i], ok = parseKeys(fields[2+i])
		if !ok {
			return claim{}, false
		}
	}
	name, err := strconv.Unquote(fields[6])
	if err != nil || len(lists[0]) != 1 {
		return claim{}, false
	}
	c.Maker = Maker{Task: lists[0][0], Within: lists[1], Varies: strings.Contains(fields[1], "v")}
	if last := len(c.Within) - 1; last >= 0 && strings.Contains(fields[1], "r") {
		c.Role = c.Within[last]
		c.Within = c.Within[:last]
	}
	like := len(lists[2]) - strings.Count(fields[1], "b")
	variants := len(lists[3]) - strings.Count(fields[1], "p")
	if like < 0 || variants < 0 {
		return claim{}, false
	}
	c.Like = lists[2][:like]
	c.variants = lists[3][:variants]
	c.places = lists[3][variants:]
	c.changed = strings.Contains(fields[1], "c")
	c.Resource, ok = normalized(effect.Resource{Kind: effect.Kind(fields[0]), Name: name})
	return c, ok
}

func parseKeys(field string) (keys []Key, ok bool) {
	if field == "-" {
		return nil, true
	}
	for word := range strings.SplitSeq(field, ",") {
		n, err := strconv.ParseUint(word, 16, 32)
		if err != nil {
			return nil, false
		}
		keys = append(keys, Key(n))
	}
	return keys, true
}
