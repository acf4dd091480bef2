// Package version compares versions by the rules that Ansible's version test offers.
package version

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// part is a number without leading zeros, a word, or a bound that sorts beyond both.
type part struct {
	rank rank
	text string
}

type rank int

const (
	lowest rank = iota
	number
	word
	highest
)

var (
	loosePart = lazyregexp.New(`\d+|[a-z]+|[^\da-z.]+`)
	strict    = lazyregexp.New(`^(\d+)\.(\d+)(?:\.(\d+))?(?:([ab])(\d+))?$`)
	semantic  = lazyregexp.New(`^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(?:-([\da-zA-Z-]+(?:\.[\da-zA-Z-]+)*))?(?:\+[\da-zA-Z-]+(?:\.[\da-zA-Z-]+)*)?$`)
	pep440    = lazyregexp.New(`^v?(?:(\d+)!)?(\d+(?:\.\d+)*)(?:[-_.]?(alpha|a|beta|b|preview|pre|c|rc)[-_.]?(\d*))?` +
		`(-\d+|[-_.]?(?:post|rev|r)[-_.]?\d*)?([-_.]?dev[-_.]?\d*)?(?:\+([a-z\d]+(?:[-_.][a-z\d]+)*))?$`)
)

var parsers = map[string]func(string) []part{
	"loose": parseLoose, "strict": parseStrict, "semver": parseSemantic, "semantic": parseSemantic, "pep440": parsePEP440,
}

// Compare returns -1, 0 or 1 as a is before, equal to or after b. The scheme is loose,
// strict, semver, semantic or pep440.
func Compare(a, b, scheme string) (int, error) {
	parse := parsers[scheme]
	if parse == nil {
		return 0, errors.New("the version type must be loose, strict, semver or pep440")
	}
	left, right := parse(a), parse(b)
	if left == nil || right == nil {
		return 0, fmt.Errorf("a version is not valid for the type %s", scheme)
	}
	for i := range min(len(left), len(right)) {
		switch l, r := left[i], right[i]; {
		case l == r:
		case l.rank != r.rank && scheme == "loose":
			return 0, errors.New("one version has a number where the other has text")
		case l.rank == number && r.rank == number:
			return cmp.Or(cmp.Compare(len(l.text), len(r.text)), cmp.Compare(l.text, r.text)), nil
		default:
			return cmp.Or(cmp.Compare(l.rank, r.rank), cmp.Compare(l.text, r.text)), nil
		}
	}
	return cmp.Compare(len(left), len(right)), nil
}

// parts takes empty text as zero.
func parts(texts ...string) []part {
	all := []part{}
	for _, text := range texts {
		if strings.Trim(text, "0123456789") == "" {
			all = append(all, part{number, strings.TrimLeft(text, "0")})
		} else {
			all = append(all, part{word, text})
		}
	}
	return all
}

func parseLoose(s string) []part { return parts(loosePart().FindAllString(s, -1)...) }

func parseStrict(s string) []part {
	m := strict().FindStringSubmatch(s)
	switch {
	case m == nil:
		return nil
	case m[4] == "":
		return append(parts(m[1:4]...), part{rank: highest})
	}
	return parts(m[1:]...)
}

func parseSemantic(s string) []part {
	m := semantic().FindStringSubmatch(s)
	switch {
	case m == nil:
		return nil
	case m[4] == "":
		return append(parts(m[1:4]...), part{rank: highest})
	}
	return parts(append(m[1:4:4], strings.Split(m[4], ".")...)...)
}

func parsePEP440(s string) []part {
	m := pep440().FindStringSubmatch(strings.ToLower(strings.TrimSpace(s)))
	if m == nil {
		return nil
	}
	release, phase, post, dev := parts(strings.Split(m[2], ".")...), m[3], m[5], m[6]
	for len(release) > 0 && release[len(release)-1].text == "" {
		release = release[:len(release)-1]
	}
	pre := []part{{rank: highest}}
	if phase != "" {
		pre = parts(min(phase[:1], "c"), m[4]) // c, pre and rc are the same
	} else if post == "" && dev != "" {
		pre[0].rank = lowest
	}
	numberOr := func(segment string, absent rank) []part {
		if segment == "" {
			return []part{{rank: absent}}
		}
		return parts(segment[len(strings.TrimRight(segment, "0123456789")):])
	}
	local := parts(strings.FieldsFunc(m[7], func(c rune) bool { return strings.ContainsRune("-_.", c) })...)
	for i := range local {
		if local[i].rank == word { // here, words sort before numbers
			local[i].rank = lowest
		}
	}
	return slices.Concat(parts(m[1]), release, []part{{rank: lowest}}, pre, numberOr(post, lowest), numberOr(dev, highest), local)
}
