package decode

import (
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// FieldName returns the key that sets a field, and whether there is one: its yaml tag, or
// else its name in snake_case.
func FieldName(f reflect.StructField) (name string, ok bool) {
	tag := yamlName(f)
	switch {
	case !f.IsExported() || tag == "-" || IsFlat(f.Type) || f.Anonymous && tag == "" && f.Type.Kind() == reflect.Struct:
		return "", false
	case tag != "":
		return tag, true
	}
	return snakeCase(joinWords(f.Name)), true
}

func yamlName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("yaml"), ",")
	return name
}

// IsRequired reports whether a field has the tag `hrun:"required"`.
func IsRequired(f reflect.StructField) bool { return HasOption(f, "required") }

// HasOption reports whether the tag "hrun" of a field lists an option.
func HasOption(f reflect.StructField, option string) bool {
	return slices.Contains(strings.Split(f.Tag.Get("hrun"), ","), option)
}

// field is a struct field that an inventory can set.
type field struct {
	name     string
	alias    string // the name with a break at every capital, such as my_sql_port
	required bool
	value    reflect.Value

	conversion Conversion
	of         reflect.Type // its struct
}

// isEmptyText reports whether the field is an empty string or secret.
func (f field) isEmptyText() bool {
	if secret, ok := f.value.Addr().Interface().(revealer); ok {
		return secret.Reveal() == ""
	}
	return f.value.Kind() == reflect.String && f.value.IsZero()
}

// fieldsOf returns the fields of a struct, in order.
func fieldsOf(v reflect.Value) []field {
	var fields []field
	for f, value := range v.Fields() {
		if name, ok := FieldName(f); ok {
			alias := name
			if yamlName(f) == "" {
				alias = snakeCase(f.Name)
			}
			fields = append(fields, field{name, alias, IsRequired(f), value, conversionOf(f), v.Type()})
		} else if f.IsExported() && f.Anonymous && f.Tag.Get("yaml") == "" && !IsFlat(f.Type) {
			fields = append(fields, fieldsOf(value)...)
		}
	}
	return fields
}

// fieldNamed returns the index of the last field with that alias or else name, or -1.
// Aliases come first so that a struct can have both MySQL and Mysql.
func fieldNamed(fields []field, key string) int {
	found := -1
	for i, f := range fields {
		if f.alias == key || f.name == key && (found < 0 || fields[found].alias != key) {
			found = i
		}
	}
	return found
}

// mixedCase matches words with capitals inside: product names, acronyms with a version
// (IPv6) and plural acronyms (IDs).
var mixedCase = lazyregexp.New(`(?:My|Postgre|No)SQL|SQLite|(?:Maria|Mongo|Influx|Couch)DB|(?:Rabbit|Active)MQ|Open(?:SSH|SSL|VPN|LDAP)|` +
	`Git(?:Hub|Lab)|GraphQL|HAProxy|OAuth|SELinux|WireGuard|QoS|[A-Z]{2,}(?:v\d|s)`)

// joinWords capitalizes the words of mixedCase like ordinary ones.
func joinWords(name string) string {
	for _, at := range mixedCase().FindAllStringIndex(name, -1) {
		before, word, after := name[:at[0]], name[at[0]:at[1]], name[at[1]:]
		starts := before == "" || !unicode.IsUpper(rune(before[len(before)-1]))
		if ends := after == "" || !unicode.IsLower(rune(after[0])); starts && ends {
			name = before + word[:1] + strings.ToLower(word[1:]) + after
		}
	}
	return name
}

// snakeCase converts a Go name. An acronym, including a plural s, is one word.
func snakeCase(s string) string {
	var out strings.Builder
	letters := []rune(s)
	for i, c := range letters {
		if unicode.IsUpper(c) && i > 0 {
			next := string(letters[i+1:])
			startsWord := next != "" && unicode.IsLower(letters[i+1]) && next != "s"
			if !unicode.IsUpper(letters[i-1]) || startsWord {
				out.WriteByte('_')
			}
		}
		out.WriteRune(unicode.ToLower(c))
	}
	return out.String()
}

// nearestField is like [spelling.Nearest], but also finds the shortest name that begins like the
// key, whatever its separators and case: max_connections for maxconn.
func nearestField(key string, fields []field) string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.name
	}
	best := spelling.Nearest(key, names)
	bare := strings.NewReplacer("_", "", "-", "")
	start := bare.Replace(strings.ToLower(key))
	if best != "" || len(start) < 3 {
		return best
	}
	for _, name := range names {
		if strings.HasPrefix(bare.Replace(name), start) && (best == "" || len(name) < len(best)) {
			best = name
		}
	}
	return best
}
