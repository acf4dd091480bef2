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
//	claims 2
//	KIND FLAGS TASK WITHIN LIKE VARIANTS PLACES "NAME"
//	end
//
// Keys are hexadecimal, and commas join those of a list. FLAGS has "v" for [Maker.Varies], "c" for changed,
// and "r" if WITHIN ends with [Maker.Role]. "-" stands for nothing. The name is quoted as in Go.
// Version 1 has no PLACES.
const (
	header1 = "claims 1\n"
	header  = "claims 2\n"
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
	places   []Key // from which they have; nil for a claim of version 1
	changed  bool  // one of them has changed it; not set for a path, since the record knows better
}

func (c claim) line(withPlaces bool) string {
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
	lists := []string{c.Task.String(), joinKeys(within), joinKeys(c.Like), joinKeys(c.variants)}
	if withPlaces {
		lists = append(lists, joinKeys(c.places))
	}
	return fmt.Sprintf("%s %s %s %+q\n", c.Kind, flags, strings.Join(lists, " "), c.Name)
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

// formatClaims returns the same text for the same claims, in any order. The first line selects the version.
func formatClaims(first string, claims []claim) string {
	lines := make([]string, len(claims))
	for i, c := range claims {
		lines[i] = c.line(first != header1)
	}
	slices.Sort(lines)
	return first + strings.Join(slices.Compact(lines), "") + trailer
}

var (
	errDamaged = errors.New("it is damaged")
	errNewer   = errors.New("a later release has written it")
)

// parseClaims fails unless it can read every line, since a missing claim would not protect its path.
func parseClaims(text string) ([]claim, error) {
	lists := 5
	body, isKnown := strings.CutPrefix(text, header)
	if !isKnown {
		lists = 4
		body, isKnown = strings.CutPrefix(text, header1)
	}
	body, isWhole := strings.CutSuffix(strings.TrimRight(body, "\n")+"\n", trailer)
	switch {
	case !isKnown && isWhole && strings.HasPrefix(text, "claims "):
		return nil, errNewer
	case !isKnown || !isWhole:
		return nil, errDamaged
	}
	var claims []claim
	for line := range strings.Lines(body) {
		c, ok := parseClaim(strings.TrimSuffix(line, "\n"), lists)
		if !ok {
			return nil, errDamaged
		}
		claims = append(claims, c)
	}
	return claims, nil
}

// parseClaim reads a line with that many lists of keys between its flags and its name.
func parseClaim(line string, count int) (c claim, ok bool) {
	fields := strings.SplitN(line, " ", count+3)
	if len(fields) != count+3 {
		return claim{}, false
	}
	var lists [5][]Key
	for i := range count {
		lists[i], ok = parseKeys(fields[2+i])
		if !ok {
			return claim{}, false
		}
	}
	name, err := strconv.Unquote(fields[count+2])
	if err != nil || len(lists[0]) != 1 {
		return claim{}, false
	}
	c.Maker = Maker{Task: lists[0][0], Within: lists[1], Like: lists[2], Varies: strings.Contains(fields[1], "v")}
	if last := len(c.Within) - 1; last >= 0 && strings.Contains(fields[1], "r") {
		c.Role = c.Within[last]
		c.Within = c.Within[:last]
	}
	c.variants = lists[3]
	c.places = lists[4]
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
