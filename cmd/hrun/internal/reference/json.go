package reference

import (
	"fmt"
	"go/types"
	"reflect"
	"strings"
)

// object returns a table of a struct's JSON keys. The descriptions are lines of the form
// "KEY: TEXT", with ´ for a backtick, which a raw string in a template cannot contain.
func (g *generator) object(name, descriptions string) (string, error) {
	fields, err := g.source.Fields(module + name)
	if err != nil {
		return "", err
	}
	texts := map[string]string{}
	for line := range strings.Lines(strings.TrimSpace(descriptions)) {
		key, text, _ := strings.Cut(line, ": ")
		texts[key] = strings.ReplaceAll(text, "´", "`")
	}
	table := header("Key", "Type", "Description")
	for _, f := range fields {
		if f.Tag == nil {
			continue
		}
		key, options, _ := strings.Cut(reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("json"), ",")
		if _, described := texts[key]; !described && (key == "v" || key == "time" || key == "kind") {
			continue // every object has these, so the page describes them once
		}
		kind := jsonType(types.ExprString(f.Type))
		if strings.Contains(options, "omit") {
			kind += ", optional"
		}
		if texts[key] == "" {
			g.undescribed = append(g.undescribed, fmt.Sprintf("JSON key %s of %s (json.md.tmpl)", key, name))
		}
		table += row(code(key), kind, texts[key])
		delete(texts, key)
	}
	if len(texts) > 0 {
		return "", fmt.Errorf("%s does not have these keys: %q", name, texts)
	}
	return table, nil
}

func jsonType(goType string) string {
	switch {
	case strings.HasPrefix(goType, "[]"):
		return "array"
	case strings.HasPrefix(goType, "map["), strings.HasPrefix(goType, "*"):
		return "object"
	case strings.HasPrefix(goType, "int"):
		return "integer"
	case goType == "bool":
		return "boolean"
	}
	return "string"
}
