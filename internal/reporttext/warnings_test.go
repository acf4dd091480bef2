package reporttext_test

import (
	"reflect"
	"testing"

	"github.com/hrun-dev/hrun/internal/reporttext"
)

func TestWarningsFoldPlacesButNotAddresses(t *testing.T) {
	var ws reporttext.Warnings
	for _, text := range []string{"a.yml:1: old", "my roles/b.yaml:2:5: old", "a.yml:1: old", "a.yml:3: new", "192.0.2.1:22: weak key", "192.0.2.2:22: weak key"} {
		ws.Add(text)
	}
	want := []*reporttext.Warning{
		{Text: "a.yml:1: old", Also: []string{"my roles/b.yaml:2:5"}}, {Text: "a.yml:3: new"}, {Text: "192.0.2.1:22: weak key"}, {Text: "192.0.2.2:22: weak key"},
	}
	if !reflect.DeepEqual(ws.All, want) {
		t.Errorf("got %+v", ws.All)
	}
}
