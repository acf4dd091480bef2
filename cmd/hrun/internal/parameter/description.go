package parameter

import (
	_ "embed"
	"encoding/json"
	"reflect"
	"regexp"
	"strings"

	"github.com/hrun-dev/hrun/inventory"
)

// "go tool mage docs" generates the file.
//
//go:embed comments.json
var builtinComments []byte

// BuiltinComments returns the comments of hrun's own parameters by [Parameter.Key], so
// that they are available without the source.
func BuiltinComments() (comments map[string]string, err error) {
	err = json.Unmarshal(builtinComments, &comments)
	return comments, err
}

// Key identifies the field: "IMPORT/PATH.Type.Field".
func (p Parameter) Key() string {
	return p.Struct.PkgPath() + "." + p.Struct.Name() + "." + p.Field.Name
}

var (
	plainDefault = regexp.MustCompile(`[;,.] (?i:default:?|the default is|defaults to) ("[^"]*"\.?|\S+)$`)
	goName       = regexp.MustCompile(`(^|\. )?\[?\b([a-z]+\.)?[A-Z]\w*(\.[A-Z]\w*)*\]?`)
	camelCase    = regexp.MustCompile(`[a-z]\.?[A-Z]`)
)

// Describe rewrites the parameter's doc comment in inventory terms.
func (p Parameter) Describe(comment string) string {
	if p.Default != "" { // it has its own column, and the recipe may override the type's
		comment = plainDefault.ReplaceAllString(comment, "")
	}
	comment = regexp.MustCompile(`^`+p.Field.Name+` (is|are) `).ReplaceAllString(comment, "")
	comment = strings.NewReplacer(". nil ", ". Omitting it ", ". Nil ", ". Omitting it ", "; nil ", "; omitting it ").Replace(comment)
	return inventoryNames(comment, p)
}

// inventoryNames replaces the Go names of a field and its siblings with parameter names.
// It leaves words that may be plain English: acronyms, products such as Corosync, and the
// first word of a later sentence.
func inventoryNames(text string, p Parameter) string {
	return goName.ReplaceAllStringFunc(text, func(match string) string {
		word, startsSentence := strings.CutPrefix(match, ". ")
		name, t := parameterPath(p.Struct, strings.Trim(word, "[]"))
		if name == "" || !camelCase.MatchString(word) && (startsSentence || word == strings.ToUpper(word) || t.Kind() == reflect.Struct) {
			return match
		}
		return strings.TrimSuffix(match, word) + "`" + name + "`"
	})
}

// parameterPath turns "Corosync.TwoNode" into "corosync.two_node" and its type. The name
// is empty if t has no such parameter.
func parameterPath(t reflect.Type, path string) (string, reflect.Type) {
	var names []string
	for part := range strings.SplitSeq(path, ".") {
		if t.Kind() != reflect.Struct {
			return "", nil
		}
		field, found := t.FieldByName(part)
		name, settable := inventory.ParameterName(field)
		if !found || !settable {
			return "", nil
		}
		names, t = append(names, name), field.Type
	}
	return strings.Join(names, "."), t
}
