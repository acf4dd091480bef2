package stepid

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Family is the tasks of one title, host and stage that run if others have changed. Each needs a marker
// that the next run finds, although that may add them in another order, or with a fixed script.
//
// The marker of a single task has the family's name, unless another step's marker has that. Others add a key,
// as in "NAME [BRANCH-CAUSE-OWN]". Earlier releases numbered them instead, as in "NAME (2)".
type Family struct {
	Name    string
	Members []*Member

	// Branch is set if several calls of Host.After may add families of this name. It is one of Branches.
	Branch   string
	Branches []string

	All map[string]*Family // of its host and stage, by their names, which may look like numbered ones

	markers map[string]bool // the members' names
	total   uint32          // of the members' numbers
}

// Member is one task of a [Family].
type Member struct {
	Causes  []string // the titles of the tasks whose change makes it due, without secrets
	Line    string
	Task    Content             // of the task alone
	Content Content             // with that of its causes
	Hide    func(string) string // removes the secrets from a text

	family     *Family
	cause, own string
}

const (
	keyLength  = 8                     // hex digits of each part
	noteFormat = "namesake 1 %d %d %s" // with its version: the position, the number of members, and the others' keys
	workPrefix = "work 1 "             // with its version; the keys of the task and of each cause follow
)

var (
	keySuffix    = lazyregexp.New(` \[([0-9a-f]*)-([0-9a-f]{8})-([0-9a-f]*)\]$`)
	numberSuffix = lazyregexp.New(`^ \((\d+)\)$`)
)

// Short is like [Sum], shortened for the name or the notes of a marker.
func Short(texts ...string) string { return Sum(texts...)[:keyLength] }

// CutKey splits the name of a marker before its key, which may be empty.
func CutKey(marker string) (name, key string) {
	key = keySuffix().FindString(marker)
	return strings.TrimSuffix(marker, key), key
}

// AssignKeys must be called before the methods of the members. Their content counts only where their
// causes are the same.
func (f *Family) AssignKeys() {
	byCause := map[string][]*Member{}
	for _, m := range f.Members {
		m.family = f
		m.cause = Short(SumOfSet(m.Causes))
		byCause[m.cause] = append(byCause[m.cause], m)
	}
	for _, tied := range byCause {
		if len(tied) == 1 {
			continue
		}
		seen := map[string]int{}
		for i, key := range Distinguish(tied) {
			seen[key]++
			if seen[key] > 1 {
				key = Short(key, strconv.Itoa(seen[key]))
			}
			tied[i].own = key
		}
	}
	f.markers = map[string]bool{}
	for _, m := range f.Members {
		f.markers[m.Name()] = true
		f.total += m.number()
	}
}

// Distinguish returns keys that differ unless the lines and the contents are equal. A key says as little as
// it can, so that it outlasts most edits and gives no secret away: which of the lines has added the task, or else
// one word that only this task has, or else its alphabetical rank.
func Distinguish(members []*Member) []string {
	var lines []string
	var texts [][]string
	for _, m := range members {
		lines = append(lines, m.Line)
		texts = append(texts, m.Content.Timeless().Texts)
	}
	slices.SortFunc(lines, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	sorted := slices.SortedFunc(slices.Values(texts), slices.Compare)
	keys := make([]string, len(members))
	words := wordKeys(members)
	for i, m := range members {
		switch line := slices.Index(lines, m.Line); {
		case !slices.Contains(lines[line+1:], m.Line):
			keys[i] = Short("line", strconv.Itoa(line))
		case len(words[m]) > 0:
			keys[i] = words[m][0]
		default:
			rank, _ := slices.BinarySearchFunc(sorted, texts[i], slices.Compare)
			keys[i] = Short("rank", strconv.Itoa(rank))
		}
	}
	return keys
}

// wordKeys returns a key for each word that only one of the members has.
func wordKeys(members []*Member) map[*Member][]string {
	words := map[*Member][]string{}
	holders := map[string]int{}
	for _, m := range members {
		words[m] = m.plainWords()
		for _, w := range slices.Compact(slices.Sorted(slices.Values(words[m]))) {
			holders[w]++
		}
	}
	keys := map[*Member][]string{}
	for m, own := range words {
		for _, w := range own {
			if holders[w] == 1 {
				keys[m] = append(keys[m], Short("word", w))
			}
		}
	}
	return keys
}

// plainWords leaves out what may be random, or the hash of a secret. Numbers come last, since they may
// only count the turns of a loop.
func (m *Member) plainWords() []string {
	var c Content
	for _, text := range m.Content.Texts {
		if len(text) <= longText {
			c.Texts = append(c.Texts, m.Hide(text))
		}
	}
	var names, numbers []string
	for _, w := range c.Timeless().words() {
		switch {
		case randomLike().MatchString(w):
		case strings.ContainsFunc(w, unicode.IsLetter):
			names = append(names, w)
		default:
			numbers = append(numbers, w)
		}
	}
	return append(names, numbers...)
}

// Name returns that of the member's marker.
func (m *Member) Name() string {
	f := m.family
	if len(f.Members) == 1 && f.Branch == "" {
		return f.Name
	}
	return m.KeyedName()
}

// HasSibling reports whether another member of the family has a marker of that name, even one that tags leave out.
func (m *Member) HasSibling(name string) bool { return m.family.markers[name] && name != m.Name() }

// KeyedName is like Name, but a single task has a key too.
func (m *Member) KeyedName() string {
	return fmt.Sprintf("%s [%s-%s-%s]", m.family.Name, m.family.Branch, m.cause, m.own)
}

// Numbered returns the names that earlier releases gave the family's markers.
func (m *Member) Numbered() []string {
	names := []string{m.family.Name}
	for n := 2; n <= len(m.family.Members); n++ {
		names = append(names, fmt.Sprintf("%s (%d)", m.family.Name, n))
	}
	return names
}

// Notes returns the lines of the marker by which the member is found if its key changes.
func (m *Member) Notes() []string {
	f := m.family
	notes := []string{m.WorkNote()}
	if len(f.Members) == 1 {
		return notes
	}
	return append(notes, fmt.Sprintf(noteFormat, slices.Index(f.Members, m), len(f.Members), m.others()))
}

// WorkNote returns the line of the marker that identifies its task and causes, for [Member.Disowns].
func (m *Member) WorkNote() string {
	return workPrefix + m.taskKey() + " " + strings.Join(m.causeKeys(), " ")
}

func (m *Member) taskKey() string {
	var texts []string
	for _, text := range m.Task.Texts {
		texts = append(texts, m.Hide(text))
	}
	return Short(texts...)
}

func (m *Member) causeKeys() (keys []string) {
	for _, title := range m.Causes {
		keys = append(keys, Short(title))
	}
	slices.Sort(keys)
	return keys
}

// Disowns reports whether a marker is that of another step, as of another release or recipe: it has another task, and
// a cause that the member has replaced. Causes that are only added, removed or rewritten are an edit. A marker of an
// earlier version of hrun has no such note, and is never disowned.
func (m *Member) Disowns(notes []string) bool {
	noted := false
	for _, note := range notes {
		rest, isWork := strings.CutPrefix(note, workPrefix)
		if !isWork {
			continue
		}
		task, list, _ := strings.Cut(rest, " ")
		causes := strings.Fields(list)
		own := m.causeKeysAmong(causes)
		if task == m.taskKey() || containsAll(causes, own) || containsAll(own, causes) {
			return false
		}
		noted = true
	}
	return noted
}

// causeKeysAmong is like causeKeys, but a cause that has been rewritten gets the key of its old form.
func (m *Member) causeKeysAmong(old []string) (keys []string) {
	for _, title := range m.Causes {
		forms := formsOf(title)
		i := slices.IndexFunc(forms, func(form string) bool { return slices.Contains(old, Short(form)) })
		keys = append(keys, Short(forms[max(i, 0)]))
	}
	return keys
}

// causedBy returns the members that follow the task with a title, or else a new form of it.
func (f *Family) causedBy(origin string) []*Member {
	for _, form := range formsOf(origin) {
		if caused := only(f.Members, func(m *Member) bool { return slices.Contains(m.Causes, form) }); caused != nil {
			return caused
		}
	}
	return nil
}

func containsAll(list, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(key string) bool { return !slices.Contains(list, key) })
}

func (m *Member) number() uint32 { return crc32.ChecksumIEEE([]byte(m.cause + m.own)) }

// others identifies the keys of the other members, in any order.
func (m *Member) others() string { return fmt.Sprintf("%08x", m.family.total-m.number()) }

// Inherits reports whether a marker that has the name of no member stands for this one's work. Origin is the
// title of the task that has written it, or empty.
func (m *Member) Inherits(name, origin string, notes []string) bool {
	f := m.family
	suffix, related := strings.CutPrefix(name, f.Name)
	if !related || suffix != "" && f.All[name] != nil || f.markers[name] || m.Disowns(notes) {
		return false
	}
	caused := f.causedBy(origin)
	if key := keySuffix().FindStringSubmatch(suffix); key != nil && key[0] == suffix {
		ofOtherBranch := key[1] != f.Branch && slices.Contains(f.Branches, key[1])
		return !ofOtherBranch && f.heirOfKey(key[2], key[3], caused, notes) == m
	}
	n := 1
	if number := numberSuffix().FindStringSubmatch(suffix); number != nil {
		n, _ = strconv.Atoi(number[1]) // it is checked below
	} else if suffix != "" {
		return false
	}
	switch {
	case n < 1 || n > len(f.Members):
		return false
	case len(caused) == 1:
		return caused[0] == m
	case len(caused) == 0 && f.Branch != "" && origin != "":
		return false
	}
	return f.Members[n-1] == m
}

// heirOfKey returns the member that once had a key, or nil. Caused are those that follow the marker's origin.
func (f *Family) heirOfKey(cause, own string, caused []*Member, notes []string) *Member {
	candidates := only(f.Members, func(m *Member) bool { return m.cause == cause })
	if candidates == nil {
		candidates = caused
	}
	switch {
	case len(candidates) == 1 && own == "":
		return candidates[0]
	case candidates == nil && f.Branch != "":
		return nil
	case candidates == nil:
		candidates = f.Members
	}
	words := wordKeys(candidates)
	if found := only(candidates, func(m *Member) bool { return m.own == own || slices.Contains(words[m], own) }); len(found) == 1 {
		return found[0]
	}
	for _, note := range notes {
		var position, count int
		var others string
		_, err := fmt.Sscanf(note, noteFormat, &position, &count, &others)
		if err != nil || count != len(f.Members) || position < 0 || position >= count {
			continue
		}
		if edited := only(candidates, func(m *Member) bool { return m.others() == others }); len(edited) == 1 {
			return edited[0]
		}
		if slices.Contains(candidates, f.Members[position]) { // several were rewritten, so nothing else is left to go by
			return f.Members[position]
		}
	}
	return nil
}

func only(members []*Member, keep func(*Member) bool) (kept []*Member) {
	for _, m := range members {
		if keep(m) {
			kept = append(kept, m)
		}
	}
	return kept
}
