package rpmtest

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/md5"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// Package is a toy package.
type Package struct {
	Name    string
	Version string // with a release, such as "1.0-1"
	Epoch   uint32 // 0 is none
	Arch    string // empty means noarch

	Requires, Recommends, Provides, Obsoletes, Conflicts []string // "name", or "name < version", also with > and =

	Files map[string]string // installed files; those in /etc are marked %config
}

func (p Package) arch() string { return cmp.Or(p.Arch, "noarch") }
func (p Package) file() string { return p.Name + "-" + p.Version + "." + p.arch() + ".rpm" }

// evr returns the whole version, as rpm prints it.
func (p Package) evr() string {
	if p.Epoch == 0 {
		return p.Version
	}
	return fmt.Sprintf("%d:%s", p.Epoch, p.Version)
}

// Tags of a package, from rpmtag.h of rpm's sources.
const (
	headerSignatures = 62
	headerImmutable  = 63
	sha256Header     = 273
	md5All           = 1004
)

// relate writes a dependency list as three tags: names, comparison flags and
// versions.
func (h header) relate(name, flag, version int, others []string) {
	if len(others) == 0 {
		return
	}
	names, flags, versions := make([]string, len(others)), make([]uint32, len(others)), make([]string, len(others))
	for i, other := range others {
		if f := strings.Fields(other); len(f) == 3 {
			flags[i], versions[i] = map[string]uint32{"<": 2, ">": 4, "=": 8}[f[1]], f[2]
		}
		names[i], _, _ = strings.Cut(other, " ")
	}
	h.list(name, names)
	h.numbers(flag, flags)
	h.list(version, versions)
}

// rpm returns the package in the format that is described in docs/manual/format.md
// of rpm's sources. Tests make dozens, for which rpmbuild(1) would take half a
// minute.
func (p Package) rpm(t testing.TB) []byte {
	t.Helper()
	payload := packed(t, p.Files)
	digest := sha256.Sum256(payload)

	version, release, _ := strings.Cut(p.Version, "-")
	h := header{}
	h.list(100, []string{"C"}) // languages of the texts
	for tag, text := range map[int]string{
		1000: p.Name, 1001: version, 1002: release, 1004: "toy", 1005: "toy", 1014: "MIT", 1016: "toys", 1021: "linux",
		1022: p.arch(), 1044: p.Name + "-" + p.Version + ".src.rpm", 1124: "cpio", 1125: "gzip", 1126: "9",
	} {
		h.text(tag, text)
	}
	if p.Epoch > 0 {
		h.numbers(1003, []uint32{p.Epoch})
	}
	h.numbers(1006, []uint32{1}) // built
	h.relate(1047, 1112, 1113, append([]string{p.Name + " = " + p.evr()}, p.Provides...))
	h.relate(1049, 1048, 1050, p.Requires)
	h.relate(5046, 5048, 5047, p.Recommends)
	h.relate(1054, 1053, 1055, p.Conflicts)
	h.relate(1090, 1114, 1115, p.Obsoletes)
	h.files(p.Files)
	h.list(5092, []string{hex.EncodeToString(digest[:])})
	h.numbers(5093, []uint32{8}) // SHA-256

	body := h.bytes(headerImmutable)
	digest = sha256.Sum256(body)
	sum := md5.Sum(slices.Concat(body, payload))
	signature := header{}
	signature.text(sha256Header, hex.EncodeToString(digest[:]))
	signature[md5All] = entry{7, len(sum), sum[:]}
	signed := signature.bytes(headerSignatures)
	signed = append(signed, make([]byte, -len(signed)&7)...)

	lead := slices.Concat([]byte{0xed, 0xab, 0xee, 0xdb, 3, 0, 0, 0, 0, 1}, make([]byte, 66), []byte{0, 1, 0, 5}, make([]byte, 16))
	copy(lead[10:75], p.Name)
	return slices.Concat(lead, signed, body, payload)
}

// files describes the files.
func (h header) files(files map[string]string) {
	if len(files) == 0 {
		return
	}
	var names, directories, digests, none, root []string
	var sizes, in, flags, inodes, zero []uint32
	var modes, devices []uint16
	for i, name := range slices.Sorted(maps.Keys(files)) {
		sum := sha256.Sum256([]byte(files[name]))
		directory := path.Dir(name) + "/"
		if !slices.Contains(directories, directory) {
			directories = append(directories, directory)
		}
		names, in = append(names, path.Base(name)), append(in, uint32(slices.Index(directories, directory)))
		digests, sizes = append(digests, hex.EncodeToString(sum[:])), append(sizes, uint32(len(files[name])))
		flags = append(flags, map[bool]uint32{true: 1}[strings.HasPrefix(name, "/etc/")])
		modes, devices, inodes = append(modes, 0o100644), append(devices, 0), append(inodes, uint32(i+1))
		none, zero, root = append(none, ""), append(zero, 1), append(root, "root")
	}
	h.numbers(1028, sizes)
	h.shorts(1030, modes)
	h.shorts(1033, devices)
	h.numbers(1034, zero) // times
	h.list(1035, digests)
	h.list(1036, none) // links
	h.numbers(1037, flags)
	h.list(1039, root)
	h.list(1040, root)
	h.numbers(1095, zero) // devices
	h.numbers(1096, inodes)
	h.list(1097, none) // languages
	h.numbers(1116, in)
	h.list(1117, names)
	h.list(1118, directories)
	h.numbers(5011, []uint32{8}) // SHA-256
}

// packed returns the files as an archive of cpio's format "newc".
func packed(t testing.TB, files map[string]string) []byte {
	t.Helper()
	var archive, out bytes.Buffer
	member := func(inode, mode int, name, body string) {
		fmt.Fprintf(&archive, "070701%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x%08x", inode, mode, 0, 0, 1, 1, len(body), 0, 0, 0, 0, len(name)+1, 0)
		archive.WriteString(name + "\x00")
		archive.Write(make([]byte, -archive.Len()&3))
		archive.WriteString(body)
		archive.Write(make([]byte, -archive.Len()&3))
	}
	for i, name := range slices.Sorted(maps.Keys(files)) {
		member(i+1, 0o100644, "."+name, files[name])
	}
	member(0, 0, "TRAILER!!!", "")
	w := gzip.NewWriter(&out)
	if _, err := w.Write(archive.Bytes()); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}
