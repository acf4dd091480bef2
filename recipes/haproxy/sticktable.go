package haproxy

import (
	"cmp"
	"strings"
	"time"
)

// StickTable remembers a server or counters for each client. The zero value is no
// table. Without Peers, a reload empties it.
type StickTable struct {
	Type   string        // key type, such as "integer" or "string len 64"; "ipv6" also holds IPv4 addresses; default "ipv6"
	Size   int           // maximum number of entries; default 100000
	Expire time.Duration // how long an unused entry is kept; default 30m
	Store  string        // counters, separated by commas, such as "http_req_rate(10s)"; default: none
	Peers  string        // name of a peers section in extra.sections that replicates the table; default: none
}

// addressKey is the key type for client addresses of both families.
const addressKey = "ipv6"

func (t StickTable) directive() string {
	if t == (StickTable{}) {
		return ""
	}
	var d directives
	d.add("stick-table type", cmp.Or(t.Type, addressKey))
	d.number("size", cmp.Or(t.Size, 100_000))
	d.duration("expire", cmp.Or(t.Expire, 30*time.Minute))
	d.text("store", strings.ReplaceAll(t.Store, " ", ""))
	d.text("peers", t.Peers)
	return d.inline()
}

func (t StickTable) check(fault reporter) {
	fault.oneLine(t.Type, t.Store, t.Peers)
	fault.optionalNumber("stick_table.size", t.Size)
	fault.optionalDuration("stick_table.expire", t.Expire)
}
