package pyyaml

// canonical writes a node with its tag, and each of its entries on a line of its own.
func (w *writer) canonical(v any) {
	outer := w.margin
	w.margin = max(outer, 0) + w.Indent
	entries := func(left, right string, count int, entry func(int)) {
		w.indicator(left, true)
		for i := range count {
			w.startLine()
			entry(i)
			w.write(",")
		}
		w.margin = outer
		if count > 0 {
			w.startLine()
		}
		w.write(right)
	}
	switch v := v.(type) {
	case []any:
		entries("!!seq [", "]", len(v), func(i int) { w.canonical(v[i]) })
	case Map:
		entries("!!map {", "}", len(v), func(i int) {
			w.write("?")
			w.canonical(v[i].Key)
			w.startLine()
			w.write(":")
			w.canonical(v[i].Value)
		})
	default:
		w.indicator(tagOf(v)+` "`, true)
		w.doubleQuoted([]rune(spell(v)), true)
		w.margin = outer
	}
}

func tagOf(scalar any) string {
	switch scalar.(type) {
	case string:
		return "!!str"
	case Timestamp:
		return "!!timestamp"
	case Vault:
		return "!vault"
	case bool:
		return "!!bool"
	case int64, Digits:
		return "!!int"
	case float64:
		return "!!float"
	}
	return "!!null"
}
