package definition

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

func TestRawMessageKeepsItsName(t *testing.T) {
	var d definer
	d.value(reflect.ValueOf([]any{json.RawMessage("1")}))
	if got := d.String(); !strings.Contains(got, "RawMessage ") {
		t.Errorf("the definition is %s", got)
	}
}
