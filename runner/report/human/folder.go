package human

import (
	"slices"
	"strconv"
	"time"

	"github.com/hrun-dev/hrun/internal/reporttext"
	"github.com/hrun-dev/hrun/runner/report"
)

// A row is due once no host has joined it for linger, or after maxHold.
const (
	linger  = 2 * time.Second
	maxHold = 10 * time.Second
)

// row is a result that one or more hosts share.
type row struct {
	key     reporttext.Digest
	event   report.Event // of the first host
	summary string
	names   []string // of the tasks, if it stands for several

	hosts          []string
	after          []*row // the previous rows of those hosts
	opened, joined time.Time
	taken          bool
}

// follows reports whether r is other, or must be printed after it.
func (r *row) follows(other *row, seen map[*row]bool) bool {
	if r == nil || r.taken || seen[r] {
		return false
	}
	seen[r] = true
	return r == other || slices.ContainsFunc(r.after, func(p *row) bool { return p.follows(other, seen) })
}

// folder merges equal results into rows, keeping each host's results in order.
type folder struct {
	rows  []*row // oldest first
	byKey map[reporttext.Digest]*row
	last  map[string]*row           // by host
	seen  map[reporttext.Digest]int // how often a host has had a result since takeAll
}

// add holds one host's result, and returns the row that now includes it.
func (f *folder) add(result row, now time.Time) *row {
	if f.byKey == nil {
		f.byKey, f.last, f.seen = map[reporttext.Digest]*row{}, map[string]*row{}, map[reporttext.Digest]int{}
	}
	host := result.event.Host
	// If a result repeats, the hosts' second ones share a row. IDs cannot pair them: they
	// are positions, which differ between hosts with different tasks.
	own := reporttext.DigestOf(host, string(result.key[:]))
	f.seen[own]++
	result.key = reporttext.DigestOf(string(result.key[:]), strconv.Itoa(f.seen[own]))
	r, previous := f.byKey[result.key], f.last[host]
	if r == nil || !slices.Contains(r.after, previous) && previous.follows(r, map[*row]bool{}) {
		r = &result
		r.opened = now
		f.rows, f.byKey[r.key] = append(f.rows, r), r
	}
	if previous != nil && !slices.Contains(r.after, previous) {
		r.after = append(r.after, previous)
	}
	r.hosts, r.joined, f.last[host] = append(r.hosts, host), now, r
	return r
}

// ordered returns the wanted rows and those that must precede them, in printing order.
func (f *folder) ordered(wanted func(*row) bool) (rows []*row) {
	seen := map[*row]bool{}
	var visit func(*row)
	visit = func(r *row) {
		if r.taken || seen[r] {
			return
		}
		seen[r] = true
		for _, previous := range r.after {
			visit(previous)
		}
		rows = append(rows, r)
	}
	for _, r := range f.rows {
		if wanted(r) {
			visit(r)
		}
	}
	return rows
}

func everyRow(*row) bool { return true }

// take is like ordered, but removes the rows.
func (f *folder) take(wanted func(*row) bool) []*row {
	taken := f.ordered(wanted)
	for _, r := range taken {
		r.taken, r.after = true, nil
		delete(f.byKey, r.key)
	}
	f.rows = slices.DeleteFunc(f.rows, func(r *row) bool { return r.taken })
	return taken
}

func (f *folder) takeAll() []*row {
	clear(f.seen)
	return f.take(everyRow)
}

func (f *folder) takeHost(host string) []*row {
	last := f.last[host]
	return f.take(func(r *row) bool { return r == last })
}

// takeDue lets a row wait, up to maxHold, while hosts still join the rows before it:
// printing it would split those.
func (f *folder) takeDue(now time.Time) []*row {
	return f.take(func(r *row) bool {
		return now.Sub(r.opened) >= maxHold ||
			now.Sub(r.joined) >= linger && !slices.ContainsFunc(r.after, func(p *row) bool { return !p.taken })
	})
}
