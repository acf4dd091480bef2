package ipaddr

import (
	"errors"
	"math/big"
	"net/netip"
	"slices"
	"strconv"
)

// Subnet is the filter ipsubnet. The query is empty, a prefix length, or a network in which
// to find the position of this one. The index may be nil.
func (v Value) Subnet(query string, index *big.Int) (any, error) {
	length, err := strconv.Atoi(query)
	width := v.addr().BitLen()
	switch {
	case query == "":
		return v.prefix.Masked().String(), nil
	case err != nil:
		outer, ok := Parse(query)
		if !ok || !outer.Contains(v, false) {
			return nil, errors.New("expected a prefix length, or a network that contains the value")
		}
		offset := new(big.Int).Sub(number(v.first()), number(outer.first()))
		return minus(offset.Rsh(offset, uint(v.hostBits())), -1).String(), nil
	case length < 0 || length > width:
		return false, nil
	case v.hostBits() == 0 && index == nil:
		return netip.PrefixFrom(v.addr(), length).Masked().String(), nil
	case v.hostBits() == 0: // one of the networks around the address, from the largest on
		if index.CmpAbs(big.NewInt(int64(width))) > 0 {
			return false, nil
		}
		n := int(index.Int64()) + length
		if index.Sign() < 0 {
			n += width - length
		}
		return either(n >= length && n < width, netip.PrefixFrom(v.addr(), n).Masked().String(), false), nil
	case length < v.prefix.Bits():
		return nil, errors.New("the subnet is larger than the network")
	case index == nil:
		return power(length - v.prefix.Bits()).String(), nil
	}
	addr, ok := v.nth(index, width-length)
	return either(ok, netip.PrefixFrom(addr, length).String(), false), nil
}

// Merge returns the fewest networks that cover exactly the values.
func Merge(all []Value) (networks []string) {
	var merged []Value
	for _, v := range slices.SortedFunc(slices.Values(all), func(a, b Value) int { return a.prefix.Masked().Compare(b.prefix.Masked()) }) {
		if len(merged) > 0 && merged[len(merged)-1].Contains(v, false) {
			continue
		}
		for len(merged) > 0 {
			previous, parent := merged[len(merged)-1], of(netip.PrefixFrom(v.addr(), v.prefix.Bits()-1))
			if previous.prefix.Bits() != v.prefix.Bits() || !parent.prefix.Contains(previous.addr()) {
				break
			}
			merged, v = merged[:len(merged)-1], parent
		}
		merged = append(merged, v)
	}
	for _, v := range merged {
		networks = append(networks, v.prefix.Masked().String())
	}
	return networks
}

// Span returns the smallest network that contains all the values, or nil if there are none.
func Span(all []Value) (any, error) {
	if len(all) == 0 {
		return nil, nil
	}
	for length := all[0].prefix.Bits(); length >= 0; length-- {
		network := of(netip.PrefixFrom(all[0].addr(), length).Masked())
		if !slices.ContainsFunc(all, func(v Value) bool { return !network.Contains(v, false) }) {
			return network.text, nil
		}
	}
	return nil, errors.New("no network spans IPv4 and IPv6")
}
