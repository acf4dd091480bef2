package journal

import "crypto/sha256"

// Past is what the dead workers of a queue have left to their successor.
type Past struct {
	Workers []string // their IDs
	Hosts   map[string]*HostPast
	Begun   bool // they have finished a round, so any worker may have changed its hosts
	Ended   bool // one of them has finished the run

	FailsAtEnd error // see [Log.FailAtEnd]
}

// HostPast is the sum of a host's progress. The successor removes what it has used.
type HostPast struct {
	Latest   Progress
	Verdicts map[Key]Verdict
	Intents  map[Key]Intent // that have no result
	Calls    []PastCall     // in order, without those for Values
	Values   map[Key][][]byte
	Changed  bool // they may have changed the host

	large map[string][]byte // the large values, by their sum
}

// Values turns the values of one host into calls. A loop may read the same file for each item, so
// a large value is stored only once. The zero value has seen none.
type Values struct{ stored map[string]bool }

// Call returns the record of a value. The calls must be saved in order.
func (v *Values) Call(key Key, value []byte) *Call {
	if sum, large := sumOf(value); large {
		if v.stored[sum] {
			return &Call{Method: CallValue, Key: key, SameAs: sum}
		}
		if v.stored == nil {
			v.stored = map[string]bool{}
		}
		v.stored[sum] = true
	}
	return &Call{Method: CallValue, Key: key, Value: value}
}

// sumOf returns the sum of a value that is large enough to be referred to. Stored journals rely
// on the limit, so it must never rise.
func sumOf(value []byte) (_ string, large bool) {
	if len(value) < 256 {
		return "", false
	}
	sum := sha256.Sum256(value)
	return string(sum[:]), true
}

// PastCall is a call with the fields of its [Progress].
type PastCall struct {
	Call
	Job     int
	Pending bool
}

func (past *Past) add(p page) error {
	if n := len(past.Workers); n == 0 || past.Workers[n-1] != p.Worker {
		past.Workers = append(past.Workers, p.Worker)
	}
	past.Ended = past.Ended || p.Ending != nil
	if past.FailsAtEnd == nil {
		past.FailsAtEnd = p.FailsAtEnd.Unpack()
	}
	list, err := expand[Progress](p.Progress)
	for _, progress := range list {
		if past.Hosts[progress.Host] == nil {
			past.Hosts[progress.Host] = &HostPast{Verdicts: map[Key]Verdict{}, Values: map[Key][][]byte{}, large: map[string][]byte{}}
		}
		past.Hosts[progress.Host].add(progress)
	}
	if p.CutsOff {
		for _, h := range past.Hosts {
			for key, in := range h.Intents {
				in.CutOff = true
				h.Intents[key] = in
			}
		}
	}
	return err
}

func (h *HostPast) add(p Progress) {
	h.Latest = p
	if len(p.Intents) > 0 {
		h.Intents, h.Changed = map[Key]Intent{}, true
	}
	for _, in := range p.Intents {
		h.Intents[in.Key] = in
	}
	for _, v := range p.Verdicts {
		h.Verdicts[v.Key] = v
		delete(h.Intents, v.Key)
	}
	switch c := p.Call; {
	case c == nil:
	case c.SameAs != "":
		h.Values[c.Key] = append(h.Values[c.Key], h.large[c.SameAs])
	case c.Method == CallValue:
		if sum, large := sumOf(c.Value); large {
			h.large[sum] = c.Value
		}
		h.Values[c.Key] = append(h.Values[c.Key], c.Value)
	default:
		h.Calls = append(h.Calls, PastCall{*c, p.Job, p.Pending})
		if c.Method == CallDo {
			delete(h.Intents, c.Key)
		}
	}
}
