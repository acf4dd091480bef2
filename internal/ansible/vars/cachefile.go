package vars

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/localos/atomicfile"
	"github.com/hrun-dev/hrun/internal/localos/input"
)

// The keys that ansible-core 2.19 has added to the cache, and one that it does not read.
const (
	payloadKey = "__payload__"    // has the facts, as the text of another JSON document
	typeKey    = "__ansible_type" // marks a value with tags, or a date
	copyKey    = "copied_by_hrun"
)

// factFiles are the files of one host in the fact cache. AWX, ansible-runner and ansible-core up
// to 2.18 only know the plain one, and later releases only the wrapped one, so hrun writes both.
// The host s1_web has the name of its plain file in common with the wrapped one of web; the
// content tells them apart.
type factFiles struct{ plain, wrapped string }

// read returns the facts in the newer file. They are nil if there are none, or if they are older
// than the timeout, unless that is 0.
func (f factFiles) read(ctx context.Context, timeout time.Duration) (*jinja.Dict, error) {
	plain, plainErr := readFactFile(ctx, f.plain)
	wrapped, wrappedErr := readFactFile(ctx, f.wrapped)
	var newest factFile
	if !plain.has(payloadKey) {
		newest = plain
	}
	fromAnsible := wrapped.has(payloadKey) && !wrapped.has(copyKey) // whoever removes the plain file means the copy too
	if fromAnsible && wrapped.written.After(newest.written) {
		newest = wrapped
	}
	switch {
	case newest.content == nil:
		return nil, errors.Join(plainErr, wrappedErr)
	case timeout > 0 && time.Since(newest.written) > timeout:
		return nil, nil
	case newest.has(payloadKey):
		return newest.unwrap()
	}
	return newest.content, nil
}

// write replaces the files, or removes them if facts is nil.
func (f factFiles) write(ctx context.Context, facts *jinja.Dict) error {
	var plain, wrapped string
	if facts != nil {
		text, err := jinja.ToJSON(facts)
		if err != nil {
			return err
		}
		plain = text
		if !strings.Contains(text, `"`+typeKey+`"`) { // with that key, a host could make Ansible trust a fact as a template
			copied, _ := json.Marshal(map[string]any{payloadKey: text, copyKey: true}) // it has only text and a boolean
			wrapped = string(copied)
		}
	}
	old, _ := readFactFile(ctx, f.wrapped) // a damaged file is replaced
	if old.content != nil && !old.has(payloadKey) {
		return replaceFactFile(f.plain, plain)
	}
	return errors.Join(replaceFactFile(f.wrapped, wrapped), replaceFactFile(f.plain, plain))
}

// factFile is a file of the cache. The zero value is one that does not exist.
type factFile struct {
	path    string
	content *jinja.Dict
	written time.Time
}

func readFactFile(ctx context.Context, path string) (factFile, error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return factFile{}, nil
	} else if err != nil {
		return factFile{}, err
	}
	text, err := input.File(ctx, path, input.Inventory)
	if err != nil {
		return factFile{}, err
	}
	parsed, _ := jinja.FromJSON(string(text))
	content, ok := parsed.(*jinja.Dict)
	if !ok {
		return factFile{}, fmt.Errorf("%s does not hold a JSON object", path)
	}
	return factFile{path, content, info.ModTime()}, nil
}

func (f factFile) has(key string) bool {
	if f.content == nil {
		return false
	}
	_, found := f.content.Lookup(key)
	return found
}

// unwrap returns the facts in the payload.
func (f factFile) unwrap() (*jinja.Dict, error) {
	payload, _ := f.content.Lookup(payloadKey)
	text, _ := payload.(string)
	parsed, _ := jinja.FromJSON(text)
	untagged, err := withoutTags(parsed)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.path, err)
	}
	facts, ok := untagged.(*jinja.Dict)
	if !ok {
		return nil, fmt.Errorf("%s: %s does not hold a JSON object", f.path, payloadKey)
	}
	return facts, nil
}

// withoutTags returns a value as a plain file has it, in which a date is text.
func withoutTags(v any) (any, error) {
	switch v := v.(type) {
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			untagged, err := withoutTags(item)
			if err != nil {
				return nil, err
			}
			items[i] = untagged
		}
		return items, nil
	case *jinja.Dict:
		kind, typed := v.Lookup(typeKey)
		date, isDate := v.Lookup("iso8601")
		switch {
		case typed && strings.HasPrefix(fmt.Sprint(kind), "_AnsibleTagged"):
			inner, _ := v.Lookup("value")
			return withoutTags(inner)
		case typed && isDate:
			return date, nil
		case typed:
			return nil, fmt.Errorf("hrun cannot read a value of the type %v", kind)
		}
		values, err := withoutTags(v.Values())
		if err != nil {
			return nil, err
		}
		return v.WithValues(values.([]any)), nil
	}
	return v, nil
}

// replaceFactFile writes a file that only its owner can read, since set_fact may cache a secret.
// If the text is empty, it removes the file.
func replaceFactFile(path, text string) error {
	if text == "" {
		err := os.Remove(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return atomicfile.Write(path, []byte(text+"\n"), atomicfile.Options{Prefix: ".facts"})
}
