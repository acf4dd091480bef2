package ipaddr

import (
	"errors"
	"fmt"
	"math/big"
	"net/netip"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/diag/unmet"
)

// Query answers one of the queries of the filter ipaddr.
func (v Value) Query(query string) (any, error) {
	if n, ok := new(big.Int).SetString(query[:min(len(query), maxText)], 10); ok {
		if v.hostBits() == 0 {
			return v.text, nil
		}
		addr, ok := v.nth(n, 0)
		return either(ok, netip.PrefixFrom(addr, v.prefix.Bits()).String(), false), nil
	}
	if matches, ok := v.class(query); ok {
		return either(matches, v.text, nil), nil
	}
	if answer, ok := v.part(query); ok {
		return answer, nil
	}
	if strings.HasSuffix(query, "_usable") || query == "peer" {
		return v.neighbor(query)
	}
	if network, ok := Parse(query); ok {
		return either(network.Contains(v, false), v.text, nil), nil
	}
	// Ansible also has 6to4, and more ways to write a network.
	if query == "v4" || query == "v6" || query == "cidr_lookup" || strings.ContainsAny(query[:1], "0123456789") || strings.Contains(query, ":") {
		return nil, unmet.Mark(errQuery)
	}
	return nil, errQuery
}

var errQuery = errors.New("the query is unknown or not supported")

func either(condition bool, yes, no any) any {
	if condition {
		return yes
	}
	return no
}

// special are the unicast ranges that are not routed on the internet.
const special = `0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 192.0.2.0/24 192.168.0.0/16
	198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 240.0.0.0/4 ::/127 100::/64 2001::/23 2001:db8::/32 fc00::/7 fe80::/9`

// class answers the queries that select addresses of a kind.
func (v Value) class(query string) (matches, ok bool) {
	a := v.addr()
	switch query {
	case "":
		return true, true
	case "lo", "loopback":
		return a.IsLoopback(), true
	case "link-local":
		return a.IsLinkLocalUnicast(), true
	case "multicast", "unicast":
		return a.IsMulticast() == (query == "multicast"), true
	case "private", "public":
		private := a.IsMulticast() && a.Is6() || slices.ContainsFunc(strings.Fields(special), func(p string) bool { return netip.MustParsePrefix(p).Contains(a) })
		return query == "private" && private || query == "public" && !private && !a.IsMulticast(), true
	}
	return false, false
}

// part answers the queries for a part or another form of the value.
func (v Value) part(query string) (answer any, ok bool) {
	addr, whole, network := v.addr().String(), v.prefix.String(), v.prefix.Masked().String()
	isHost := !v.isNetwork() || v.hostBits() == 1
	switch query {
	case "address", "ip":
		answer = either(isHost || v.addr().Is6(), addr, nil)
	case "address/prefix", "host/prefix", "gateway", "gw", "hostnet", "router":
		answer = either(isHost && (v.hostBits() < 2 || v.addr() != v.last()), whole, false)
	case "host":
		answer = either(isHost, whole, nil)
	case "ip/prefix":
		answer = either(isHost && v.hostBits() > 0, whole, nil)
	case "ip_netmask":
		answer = either(isHost && v.hostBits() > 0, addr+" "+v.netmask().String(), nil)
	case "bool":
		answer = true
	case "broadcast":
		answer = either(v.hostBits() > 1, v.last().String(), nil)
	case "cidr":
		answer = whole
	case "hostmask", "wildcard":
		answer = v.hostmask().String()
	case "netmask":
		answer = v.netmask().String()
	case "int":
		answer = either(v.hasLength, fmt.Sprintf("%d/%d", number(v.addr()), v.prefix.Bits()), number(v.addr()))
	case "ipv4":
		answer = v.asIPv4()
	case "ipv6":
		answer = either(v.addr().Is6(), v.text, netip.PrefixFrom(netip.AddrFrom16(v.addr().As16()), v.prefix.Bits()+96).String())
	case "net":
		answer = either(v.isNetwork(), network, nil)
	case "network", "network_id":
		answer = v.first().String()
	case "network/prefix", "subnet":
		answer = network
	case "network_netmask":
		answer = v.first().String() + " " + v.netmask().String()
	case "network_wildcard":
		answer = v.first().String() + " " + v.hostmask().String()
	case "prefix":
		answer = big.NewInt(int64(v.prefix.Bits()))
	case "revdns":
		answer = reverseName(v.addr())
	case "size":
		answer = v.size()
	case "size_usable":
		answer = either(v.hostBits() < 2, big.NewInt(2*int64(v.hostBits())), minus(v.size(), 2))
	case "type":
		answer = either(v.isNetwork(), "network", "address")
	case "version":
		answer = big.NewInt(int64(v.Version()))
	case "wrap":
		answer = either(v.addr().Is4(), v.text, "["+addr+"]"+either(v.hasLength, whole[len(addr):], "").(string))
	default:
		return nil, false
	}
	return answer, true
}

func (v Value) asIPv4() any {
	if v.addr().Is4() {
		return v.text
	}
	addr, ok := fromNumber(number(v.addr().Unmap()), 32)
	return either(ok && v.prefix.Bits() >= 96, netip.PrefixFrom(addr, v.prefix.Bits()-96).String(), false)
}

func reverseName(a netip.Addr) (name string) {
	for _, b := range slices.Backward(a.AsSlice()) {
		if a.Is4() {
			name += fmt.Sprintf("%d.", b)
		} else {
			name += fmt.Sprintf("%x.%x.", b%16, b/16)
		}
	}
	return name + either(a.Is4(), "in-addr.arpa.", "ip6.arpa.").(string)
}

// neighbor answers the queries for other hosts of the network.
func (v Value) neighbor(query string) (any, error) {
	if !v.hasLength {
		return nil, errors.New("the address has no prefix length")
	}
	first, last := v.usable()
	switch several := v.hostBits() > 0; query {
	case "first_usable":
		return either(several, first.String(), nil), nil
	case "last_usable":
		return either(several, last.String(), nil), nil
	case "range_usable":
		return either(several, first.String()+"-"+last.String(), nil), nil
	case "next_usable":
		return v.Usable(big.NewInt(1)), nil
	case "previous_usable":
		return v.Usable(big.NewInt(-1)), nil
	case "peer":
		if first.Next() != last || v.addr() != first && v.addr() != last {
			return nil, errors.New("the address is not one end of a point-to-point network")
		}
		return either(v.addr() == first, last.String(), first.String()), nil
	}
	return nil, errQuery
}
