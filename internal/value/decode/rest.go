package decode

import (
	"reflect"

	"github.com/hrun-dev/hrun/internal/value"
)

// Rest is what vars.Rest embeds: the evaluated mapping that the struct around it was decoded from.
type Rest struct{ mapping *value.Node }

func (r *Rest) rest() *Rest { return r }

// restOf returns the Rest that an addressable value embeds, or nil.
func restOf(v reflect.Value) *Rest {
	if !v.CanInterface() {
		return nil
	}
	if r, ok := v.Addr().Interface().(interface{ rest() *Rest }); ok {
		return r.rest()
	}
	return nil
}
