package captured

import "testing"

func TestStoredFact(t *testing.T) {
	for body, want := range map[string]bool{
		"peers = append(peers, v)":                   true,
		"byName[h.Name] = v":                         true,
		"byValue[v] = h.Name":                        true,
		"text := v.String(); peers += text":          true,
		"r.Peers = append(r.Peers, v)":               true,
		"r.arch = v; h.Do(r.binary())":               false,
		"h.Do(file.Content{Body: v})":                false,
		"var own []string; own = append(own, v)":     false,
		"if !known { complete = false }; count += 1": false,
		"_ = v":                             false,
		"s := h.Task(use(v)); s.Tags = nil": false,
		"last = h.Task(use(v))":             false,
	} {
		source := "package p\nfunc (r *Role) On(h *Host) {\nv, known := fact.Of(h)\n" + body + "\n}\n"
		f := Parse([]byte(source), func() [][]byte { return nil })
		if got := f.StoredFact(3); (got == 4) != want || f.StoredFact(2) != 0 {
			t.Errorf("%s: line %d", body, got)
		}
	}
}
