package fileattr

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask/hostfile"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Mode is octal digits, or symbolic as for chmod(1). The zero Mode changes nothing.
type Mode string

// Exactly returns the Mode for these permissions.
func Exactly(bits uint32) Mode { return Mode(strconv.FormatUint(uint64(bits), 8)) }

var (
	symbolic = lazyregexp.New(`^[ugoa]*([-+=][rwxXstugo]*)*$`)
	action   = lazyregexp.New(`[-+=][^-+=]*`)
)

// ParseMode reads a mode argument. A number is taken as it is, so YAML's 0644 is the usual
// mode, and 644 is not.
func ParseMode(text string, number bool) (Mode, error) {
	base := 8
	if number {
		base = 10
	}
	if bits, err := strconv.ParseUint(strings.TrimPrefix(strings.TrimSpace(text), "0o"), base, 64); err == nil {
		if bits > 0o7777 {
			return "", fmt.Errorf("mode %s has bits other than permissions; the highest mode is 07777", text)
		}
		return Exactly(uint32(bits)), nil
	}
	for clause := range strings.SplitSeq(text, ",") {
		if !symbolic().MatchString(clause) {
			return "", errors.New("mode is neither octal, like 0644, nor symbolic, like u=rw,go=r")
		}
	}
	return Mode(text), nil
}

// Under returns the mode with the classes that a umask implies for clauses such as "+x".
func (m Mode) Under(umask uint32) Mode {
	if m.numeric() {
		return m
	}
	var clauses []string
	for clause := range strings.SplitSeq(string(m), ",") {
		if strings.IndexAny(clause, "-+=") != 0 {
			clauses = append(clauses, clause)
			continue
		}
		for _, a := range action().FindAllString(clause, -1) {
			for i, who := range "ugo" {
				clauses = append(clauses, string(who)+strings.Map(func(letter rune) rune {
					if j := strings.IndexRune("rwx", letter); j >= 0 && umask&(0o400>>(3*i+j)) != 0 {
						return -1
					}
					return letter
				}, a))
			}
		}
	}
	return Mode(strings.Join(clauses, ","))
}

// Text returns the mode as the output shows it.
func (m Mode) Text() string {
	if m.numeric() {
		return hostfile.Octal(m.Apply(0, false))
	}
	return string(m)
}

func (m Mode) numeric() bool { return m != "" && strings.Trim(string(m), "01234567") == "" }

// OfNew returns the permissions that a new file or directory gets under a umask.
func (m Mode) OfNew(umask uint32, directory bool) uint32 {
	if directory {
		return m.Under(umask).Apply(0o777&^umask, true)
	}
	return m.Under(umask).Apply(0o666&^umask, false)
}

// ForChmod returns the argument with which chmod(1) applies the mode to a file whose own mode is
// not known. Unlike Ansible, chmod keeps a directory's set-group-ID bit in "g=rx", takes no "g=ur",
// and lets the umask limit "+X". The argument is empty if the mode has no effect.
func (m Mode) ForChmod() string {
	if m.numeric() {
		return fmt.Sprintf("%05o", m.Apply(0, false))
	}
	var clauses []string
	for clause := range strings.SplitSeq(string(m), ",") {
		who := clause[:len(clause)-len(strings.TrimLeft(clause, "ugoa"))]
		for _, a := range action().FindAllString(clause, -1) {
			op, all := a[:1], cmp.Or(who, "a")
			only := func(letters string) string {
				return strings.Map(func(r rune) rune {
					if strings.ContainsRune(letters, r) {
						return r
					}
					return -1
				}, a[1:])
			}
			copied := only("ugo")
			if op == "=" && strings.ContainsAny(all, "oa") { // in busybox, "o=" keeps the sticky bit
				clauses = append(clauses, "a-t")
			}
			switch {
			case op == "=" && copied == "" && only("X") != "": // X depends on the execute bits, which "=" would clear first
				clauses, op = append(clauses, all+"-rws"), "+"
			case op == "=":
				first := copied[:min(len(copied), 1)]
				clauses, copied, op = append(clauses, all+"-s", all+"="+first), copied[len(first):], "+"
			}
			for _, class := range copied {
				clauses = append(clauses, all+op+string(class))
			}
			if letters := only("Xs"); letters != "" {
				clauses = append(clauses, all+op+letters)
			}
			if only("t") != "" && strings.ContainsAny(all, "oa") { // busybox ignores "o+t"
				clauses = append(clauses, "a"+op+"t")
			}
			if letters := only("rwx"); letters != "" {
				clauses = append(clauses, who+op+letters)
			}
		}
	}
	return strings.Join(clauses, ",")
}

// Apply returns the permissions that a file with the old ones gets. Clauses that name no class
// are taken as under the usual umask; see [Mode.Under].
func (m Mode) Apply(old uint32, directory bool) uint32 {
	if bits, err := strconv.ParseUint(string(m), 8, 32); err == nil {
		return uint32(bits)
	}
	for clause := range strings.SplitSeq(string(m), ",") {
		var who, umask uint32
		for _, letter := range clause[:len(clause)-len(strings.TrimLeft(clause, "ugoa"))] {
			who |= map[rune]uint32{'u': 0o4700, 'g': 0o2070, 'o': 0o1007, 'a': 0o7777}[letter]
		}
		if who == 0 {
			who, umask = 0o7777, 0o022
		}
		for _, a := range action().FindAllString(clause, -1) {
			bits := permissions(a[1:], old, directory, umask) & who
			switch a[0] {
			case '+':
				old |= bits
			case '-':
				old &^= bits
			default:
				old = old&^who | bits
			}
		}
	}
	return old
}

// permissions returns the bits that the letters stand for, in all three classes.
func permissions(letters string, old uint32, directory bool, umask uint32) (bits uint32) {
	for _, letter := range letters {
		switch letter {
		case 'r', 'w', 'x':
			bits |= 0o444 >> strings.IndexRune("rwx", letter) &^ umask
		case 'X':
			if directory || old&0o111 != 0 {
				bits |= 0o111
			}
		case 's':
			bits |= 0o6000
		case 't':
			bits |= 0o1000
		default:
			bits |= old >> (3 * strings.IndexRune("ogu", letter)) & 7 * 0o111
		}
	}
	return bits
}

// Settles reports whether applying the mode a second time changes nothing. It may, as with
// "g=u,u+x".
func (m Mode) Settles(old uint32, directory bool) bool {
	once := m.Apply(old, directory)
	return m.Apply(once, directory) == once
}
