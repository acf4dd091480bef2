package rpmtest

import (
	"encoding/binary"
	"maps"
	"slices"
	"strings"
)

// header is one of a package's two headers, keyed by tag.
type header map[int]entry

// entry is a value of a header. Its kind is that of rpmTagType in rpm's sources.
type entry struct {
	kind, count int
	data        []byte
}

func (h header) text(tag int, s string) { h[tag] = entry{6, 1, []byte(s + "\x00")} }

func (h header) list(tag int, all []string) {
	h[tag] = entry{8, len(all), []byte(strings.Join(all, "\x00") + "\x00")}
}

func (h header) numbers(tag int, all []uint32) {
	var data []byte
	for _, n := range all {
		data = binary.BigEndian.AppendUint32(data, n)
	}
	h[tag] = entry{4, len(all), data}
}

func (h header) shorts(tag int, all []uint16) {
	var data []byte
	for _, n := range all {
		data = binary.BigEndian.AppendUint16(data, n)
	}
	h[tag] = entry{3, len(all), data}
}

// bytes returns the header: an index, and the values. Region is the tag that
// spans it, so that it can be signed: an entry at the beginning of the index,
// whose value, at the end, points back.
func (h header) bytes(region int) []byte {
	var index, values []byte
	item := func(to []byte, fields ...int) []byte {
		for _, n := range fields {
			to = binary.BigEndian.AppendUint32(to, uint32(n))
		}
		return to
	}
	for _, tag := range slices.Sorted(maps.Keys(h)) {
		e := h[tag]
		if width := map[int]int{3: 2, 4: 4}[e.kind]; width > 0 {
			values = append(values, make([]byte, -len(values)&(width-1))...)
		}
		index = item(index, tag, e.kind, len(values), e.count)
		values = append(values, e.data...)
	}
	first := item(nil, region, 7, len(values), 16)
	values = item(values, region, 7, -16*(len(h)+1), 16)
	return slices.Concat([]byte{0x8e, 0xad, 0xe8, 1, 0, 0, 0, 0}, item(nil, len(h)+1, len(values)), first, index, values)
}
