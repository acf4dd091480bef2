package pgpkey

import (
	"os"
	"reflect"
	"testing"
)

func TestParse(t *testing.T) {
	text, err := os.ReadFile("../../../tasks/repository/testdata/toys.asc")
	if err != nil {
		t.Fatal(err)
	}
	keys, err := Parse(text)
	if err != nil || len(keys) != 1 || !keys[0].Has("02E7B004E88FADCE8D886399807A64BDCAADE579") {
		t.Fatalf("got %v, %v", keys, err)
	}
	if got := keys[0].Armor(); got != string(text) {
		t.Errorf("the armor is not that of gpg:\n%s", got)
	}
	binary := string(keys[0].Packets)
	for _, two := range []string{binary + binary, "remark\n" + string(text) + string(text)} {
		if got, err := Parse([]byte(two)); err != nil || !reflect.DeepEqual(got, []Key{keys[0], keys[0]}) {
			t.Errorf("got %v, %v; want the key twice", got, err)
		}
	}
	for _, bad := range []string{"<html>", binary[:len(binary)-1], string(text[:200])} {
		if _, err := Parse([]byte(bad)); err == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
}
