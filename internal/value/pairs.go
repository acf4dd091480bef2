package value

import "fmt"

// pairs collects the pairs of a mapping, each key once. The zero value is empty.
type pairs struct {
	all   []Entry
	index map[string]int // of the keys in all, once there are many
}

// few is the size up to which a linear search is as fast as a map.
const few = 16

// reset removes all pairs, and keeps the memory.
func (p *pairs) reset() {
	for _, e := range p.all {
		delete(p.index, e.Key)
	}
	p.all = p.all[:0]
}

// find returns the index of a key, or -1.
func (p *pairs) find(key string) int {
	if p.index == nil {
		for i, e := range p.all {
			if e.Key == key {
				return i
			}
		}
		return -1
	}
	if i, ok := p.index[key]; ok {
		return i
	}
	return -1
}

// add adds a pair and reports whether its key is new.
func (p *pairs) add(e Entry) bool {
	if p.find(e.Key) >= 0 {
		return false
	}
	p.all = append(p.all, e)
	switch {
	case p.index != nil:
		p.index[e.Key] = len(p.all) - 1
	case len(p.all) > few:
		p.index = make(map[string]int, 2*len(p.all))
		for i, e := range p.all {
			p.index[e.Key] = i
		}
	}
	return true
}

// set adds or replaces a pair.
func (p *pairs) set(e Entry) {
	if !p.add(e) {
		p.all[p.find(e.Key)] = e
	}
}

// merge applies a << key: a mapping, or a list of mappings in which the first wins.
func (p *pairs) merge(value Node) error {
	switch value.Kind {
	case Mapping:
		for _, e := range value.Pairs {
			p.set(e)
		}
		return nil
	case List:
		for i := len(value.Items) - 1; i >= 0; i-- {
			if err := p.merge(value.Items[i]); err != nil {
				return err
			}
		}
		return nil
	}
	return fmt.Errorf("<< needs a mapping, not %s", value.Kind)
}
