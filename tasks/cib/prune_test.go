package cib

import (
	"slices"
	"testing"
)

func TestPruneKeepsDeclaredAndForeignObjects(t *testing.T) {
	live, err := parse(`<configuration><resources>
<primitive id="x-kept"><meta_attributes id="x-kept-meta"/></primitive><primitive id="x-old"/><primitive id="foreign"/>
</resources><constraints>
<rsc_colocation id="x-kept-with" rsc="x-kept" with-rsc="foreign"/><rsc_colocation id="x-old-with" rsc="x-old" with-rsc="foreign"/>
<rsc_location id="cli-prefer-x-old" rsc="x-old"/><rsc_location id="cli-prefer-x-kept" rsc="x-kept"/>
</constraints></configuration>`)
	if err != nil {
		t.Fatal(err)
	}
	c := Configuration{Primitives: []Primitive{{ID: "x-kept"}}, Colocations: []Colocation{{ID: "x-kept-with"}}}
	for prefix, want := range map[string][]string{"": nil, "x-": {"cli-prefer-x-old", "x-old", "x-old-with"}} {
		c.Prune = prefix
		if !slices.Equal(c.pruned(live), want) {
			t.Errorf("prefix %q removes %v, want %v", prefix, c.pruned(live), want)
		}
	}
}
