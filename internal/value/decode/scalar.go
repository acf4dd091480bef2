package decode

import (
	"encoding"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// decodeScalar decodes a scalar from its original text.
func decodeScalar(n value.Node, into reflect.Value) error {
	s, err := n.Scalar()
	if err != nil {
		return err
	}
	switch target := into.Addr().Interface().(type) {
	case encoding.TextUnmarshaler:
		if err := target.UnmarshalText([]byte(s)); err != nil {
			return textFault(s, into, err)
		}
		return nil
	case *time.Duration:
		*target, err = time.ParseDuration(s)
		if err != nil {
			return fmt.Errorf("%q is not a duration, such as 20s or 1m30s", s)
		}
		return nil
	case *fs.FileMode:
		if n.Kind != value.Number && strings.HasPrefix(strings.TrimSpace(s), "0") { // as in -e mode=0640
			return decodeMode(n, target)
		}
	}
	base, digits := 10, strings.TrimSpace(n.Digits())
	if n.Kind == value.Number {
		base = 0 // 0644 and 0x1f, as YAML and Python read them
		if whole, fraction, ok := strings.Cut(digits, "."); ok && whole != "" && strings.Trim(fraction, "0") == "" {
			base, digits = 10, whole // 22.0, as some programs write all numbers in JSON
		}
	}
	switch into.Kind() {
	case reflect.String:
		into.SetString(s)
	case reflect.Bool:
		b, ok := value.ParseBool(s)
		if !ok {
			return fmt.Errorf("%q is neither true nor false", s)
		}
		into.SetBool(b)
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		i, err := strconv.ParseInt(digits, base, into.Type().Bits())
		if err != nil {
			return numberFault(s, "an integer", err)
		}
		into.SetInt(i)
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		u, err := strconv.ParseUint(digits, base, into.Type().Bits())
		if err != nil {
			return numberFault(s, "a non-negative integer", err)
		}
		into.SetUint(u)
	case reflect.Float32, reflect.Float64:
		f, err := strconv.ParseFloat(digits, into.Type().Bits())
		if err != nil {
			return numberFault(s, "a number", err)
		}
		into.SetFloat(f)
	default:
		return fmt.Errorf("a %s cannot be set from an inventory", into.Type())
	}
	return nil
}

// decodeFlatScalar is like [decodeScalar], for the variables of a role.
func decodeFlatScalar(n value.Node, into reflect.Value) error {
	if mode, ok := into.Addr().Interface().(*fs.FileMode); ok && n.Kind < value.Vault {
		return decodeMode(n, mode)
	}
	return decodeScalar(asPrinted(n, into), into)
}

// decodeMode reads a mode as Ansible does: text is octal, and a number is what YAML makes of it.
func decodeMode(n value.Node, into *fs.FileMode) error {
	digits, base := strings.TrimPrefix(strings.TrimSpace(n.Text), "0o"), 8
	if n.Kind == value.Number {
		digits, base = n.Digits(), 0
	}
	bits, err := strconv.ParseUint(digits, base, 12)
	if err != nil {
		return fmt.Errorf(`%q is not an octal mode, such as "0644"`, n.Text)
	}
	*into = fs.FileMode(bits)
	return nil
}

// asPrinted returns a number or a switch as Jinja prints it, if it is meant for a string or a secret.
func asPrinted(n value.Node, into reflect.Value) value.Node {
	if n.Kind != value.Number && n.Kind != value.Boolean || into.Kind() != reflect.String && !isSecret(into.Type()) {
		return n
	}
	if v, err := n.Python(); err == nil {
		n.Kind = value.Verbatim
		n.Text, _ = jinja.String(v)
	}
	return n
}

type revealer interface{ Reveal() string }

func isSecret(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[revealer]())
}

func numberFault(s, want string, err error) error {
	if errors.Is(err, strconv.ErrRange) {
		return fmt.Errorf("%s is out of range", s)
	}
	return fmt.Errorf("%q is not %s", s, want)
}

// textFault rewrites netip's parse errors, which mention Go functions.
func textFault(s string, into reflect.Value, err error) error {
	switch into.Interface().(type) {
	case netip.Prefix:
		return fmt.Errorf("%q is not an address in CIDR notation, such as 192.168.4.11/24", s)
	case netip.AddrPort:
		return fmt.Errorf("%q is not an address with a port, such as 192.168.4.11:53", s)
	case netip.Addr:
		return fmt.Errorf("%q is not an address, such as 192.168.4.11", s)
	}
	return err
}
