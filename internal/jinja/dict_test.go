package jinja

import (
	"fmt"
	"slices"
	"testing"
)

func TestCopiesOfADictAreIndependent(t *testing.T) {
	copies := []*Dict{{}}
	for i := range 100 {
		last := copies[i]
		d := last.WithValues(slices.Clone(last.Values()))
		d.Set(fmt.Sprint(i), i)
		copies = append(copies, d)
	}
	copies[50].Set("own", 0)
	copies[70].Delete("3")
	for n, d := range copies {
		for i := range 100 {
			if v, has := d.Lookup(fmt.Sprint(i)); has != (i < n && (n != 70 || i != 3)) || has && v != i {
				t.Fatalf("copy %d has %v for key %d", n, v, i)
			}
		}
		if _, has := d.Lookup("own"); has != (n == 50) || has != slices.Contains(d.keys, "own") {
			t.Fatalf("copy %d has the keys %v", n, d.keys)
		}
	}
}
