package pyreq

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// version is a version as in PEP 440.
type version struct {
	release []int  // starts with the epoch
	suffix  [4]int // kind of pre-release, its number, post-release and development release
	local   string
}

// What a suffix has for the parts that are left out.
const (
	final  = 3
	noPost = -1
	noDev  = math.MaxInt
)

var versionForm = lazyregexp.New(`^v?(?:(\d+)!)?(\d+(?:\.\d+)*)(?:[-_.]?(a|b|c|rc|alpha|beta|pre|preview)[-_.]?(\d*))?` +
	`(-(\d+)|[-_.]?(?:post|rev|r)[-_.]?(\d*))?([-_.]?dev[-_.]?(\d*))?(?:\+([a-z0-9._-]+))?$`)

func parseVersion(text string) (v version, ok bool) {
	m := versionForm().FindStringSubmatch(strings.ToLower(text))
	if m == nil {
		return v, false
	}
	number := func(digits string) int { n, _ := strconv.Atoi(digits); return n }
	for part := range strings.SplitSeq(m[1]+"."+m[2], ".") {
		v.release = append(v.release, number(part))
	}
	v.suffix, v.local = [4]int{final, 0, noPost, noDev}, m[10]
	switch {
	case m[3] != "":
		v.suffix[0], v.suffix[1] = min(int(m[3][0]-'a'), 2), number(m[4])
	case m[5] == "" && m[8] != "": // 1.0.dev1 precedes 1.0a1
		v.suffix[0] = -1
	}
	if m[5] != "" {
		v.suffix[2] = number(m[6] + m[7])
	}
	if m[8] != "" {
		v.suffix[3] = number(m[9])
	}
	return v, true
}

// first returns the first n numbers of the release, padded with zeros.
func (v version) first(n int) []int { return slices.Concat(v.release, make([]int, n))[:n] }

func (v version) prerelease() bool { return v.suffix[0] != final || v.suffix[3] != noDev }

// allows reports whether a version satisfies one clause, such as ">=" and "1.0".
func allows(op, bound, text string) bool {
	prefix, wildcard := strings.CutSuffix(bound, ".*")
	v, ok := parseVersion(text)
	b, valid := parseVersion(prefix)
	if op == "===" || !ok || !valid {
		return strings.EqualFold(bound, text) && strings.HasSuffix(op, "=") && op != "!="
	}
	n := max(len(v.release), len(b.release))
	releases := slices.Compare(v.first(n), b.first(n))
	order := cmp.Or(releases, slices.Compare(v.suffix[:], b.suffix[:]))
	equal := order == 0 && (b.local == "" || b.local == v.local)
	if wildcard {
		equal = slices.Equal(v.first(len(b.release)), b.release)
	}
	switch op {
	case "==":
		return equal
	case "!=":
		return !equal
	case "~=":
		return order >= 0 && slices.Equal(v.first(len(b.release)-1), b.first(len(b.release)-1))
	case "<=":
		return order <= 0
	case ">=":
		return order >= 0
	case "<":
		return order < 0 && (releases != 0 || b.prerelease() || !v.prerelease())
	}
	return order > 0 && (releases != 0 || b.suffix[2] != noPost || v.suffix[2] == noPost)
}
