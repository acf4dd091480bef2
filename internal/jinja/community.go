package jinja

import (
	"encoding/json"
	"math/big"
	"slices"

	"github.com/hrun-dev/hrun/internal/jinja/ipaddr"
	"github.com/hrun-dev/hrun/internal/jinja/jmespath"
	"github.com/hrun-dev/hrun/internal/jinja/version"
)

// communityFilters are those of other collections. Some were once built in, and still have
// their short names.
func communityFilters() map[string]filterFunc {
	table := map[string]filterFunc{
		"json_query": jsonQuery, "community.general.json_query": jsonQuery,
		"community.general.dict_kv":      func(v any, c *call) any { return DictOf(c.required("key"), v) },
		"community.general.version_sort": versionSort,
	}
	for name, f := range addressFilters() {
		table[name], table["ansible.utils."+name], table["ansible.netcommon."+name] = f, f, f
	}
	return table
}

func versionSort(v any, c *call) any {
	direction := map[bool]int{false: 1, true: -1}[c.flag("reverse")]
	return slices.SortedStableFunc(slices.Values(items(v)), func(a, b any) int {
		return direction * must(version.Compare(as[string](a), as[string](b), "loose"))
	})
}

func jsonQuery(v any, c *call) any {
	result := must(jmespath.Search(as[string](c.required("expr")), toQueried(defined(c.collection(v)))))
	return fromQueried(result, c.env.Budget)
}

// queried is a Mapping as a query reads it.
type queried struct{ Mapping }

func (q queried) Names() []string { return mapped(keysOf(q), str) }

func (q queried) Field(name string) any {
	v := get(q, name)
	if isMissing(v) {
		v = get(q, integerOrText(name))
	}
	if isMissing(v) {
		return nil
	}
	return toQueried(v)
}

func toQueried(v any) any {
	switch v := defined(v).(type) {
	case nil, bool, int64, float64, string:
		return v
	case BigInt:
		return json.Number(repr(v))
	case Mapping:
		return queried{v}
	case []any, Tuple, view:
		return mapped(items(v), toQueried)
	}
	return str(v)
}

func fromQueried(v any, b *Budget) any {
	b.labor(valueBytes) // the parts of a result may be shared
	switch v := v.(type) {
	case nil, bool, int64, float64, string:
		return v
	case json.Number:
		return anyInteger(string(v), 10)
	case queried:
		return v.Mapping
	case []any:
		return mapped(v, func(item any) any { return fromQueried(item, b) })
	case jmespath.Object:
		d := &Dict{}
		for _, name := range v.Names() {
			d.set(name, fromQueried(v.Field(name), b))
		}
		return d
	}
	panic(failf("only a function of the query takes &"))
}

func addressFilters() map[string]filterFunc {
	usable := func(direction int64) filterFunc {
		return func(v any, c *call) any {
			offset := wholeNumber(c.required("offset"))
			return addressOf(v).Usable(offset.Mul(offset, big.NewInt(direction)))
		}
	}
	within := func(usable bool) filterFunc {
		return func(v any, c *call) any { return addressOf(v).Contains(addressOf(c.required("test")), usable) }
	}
	return map[string]filterFunc{
		"ipaddr": queryFilter(0), "ipv4": queryFilter(4), "ipv6": queryFilter(6), "ipwrap": wrapAddresses,
		"next_nth_usable": usable(1), "previous_nth_usable": usable(-1), "network_in_network": within(false), "network_in_usable": within(true),
		"ipsubnet": subnetFilter, "cidr_merge": mergeNetworks,
		"ipmath": func(v any, c *call) any {
			sum, ok := addressOf(v).Add(wholeNumber(c.required("amount")))
			if !ok {
				panic(failf("the result is not an address"))
			}
			return sum
		},
		"nthhost": func(v any, c *call) any {
			n := wholeNumber(c.required("query"))
			if a, ok := ipaddr.Parse(str(v)); ok {
				return a.Host(n)
			}
			return false
		},
		"reduce_on_network": func(v any, c *call) any {
			network := addressOf(c.required("network"))
			return filtered(sequenceOf(c.collection(v)), func(item any) bool { return network.Contains(addressOf(item), false) })
		},
	}
}

func addressOf(v any) ipaddr.Value {
	a, ok := ipaddr.Parse(str(v))
	if !ok {
		panic(failf("expected an IP address or a network"))
	}
	return a
}

// wholeNumber also takes text that spells one.
func wholeNumber(v any) *big.Int { return wide(toInt(defined(v), v)) }

// queryFilter answers a query for an address of that version, or of any for 0. Of a list, it
// returns the answers that are true.
func queryFilter(version int) filterFunc {
	return func(v any, c *call) any {
		query := str(c.optional("query", ""))
		answer := func(v any) any {
			a, ok := ipaddr.Parse(str(v))
			if !ok || version != 0 && a.Version() != version {
				return false
			}
			result := must(a.Query(query))
			if n, ok := result.(*big.Int); ok {
				return Integer(n)
			}
			return result
		}
		if all, ok := sequence(c.collection(v)); ok {
			return filtered(mapped(all, answer), truth)
		}
		return answer(v)
	}
}

func wrapAddresses(v any, c *call) any {
	if all, ok := sequence(v); ok {
		return mapped(all, func(item any) any { return wrapAddresses(item, c) })
	}
	if a, ok := ipaddr.Parse(str(v)); ok && a.Version() == 6 {
		return must(a.Query("wrap"))
	}
	return v
}

func subnetFilter(v any, c *call) any {
	var index *big.Int
	query := str(c.optional("query", ""))
	if given := c.optional("index", nil); given != nil {
		index = wholeNumber(given)
	}
	if a, ok := ipaddr.Parse(str(v)); ok {
		return must(a.Subnet(query, index))
	}
	return false
}

func mergeNetworks(v any, c *call) any {
	switch all := mapped(sequenceOf(c.collection(v)), addressOf); c.text("action", "merge") {
	case "merge":
		return listOf(ipaddr.Merge(all))
	case "span":
		return must(ipaddr.Span(all))
	}
	panic(failf("the action must be merge or span"))
}
