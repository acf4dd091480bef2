package network

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"mime"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/jinja"
)

// readBody adds the arguments body or src to the request.
func readBody(c *module.Call, r *web.Request) (err error) {
	c.Exclusive("body", "src")
	format := c.Choice("body_format", "raw", "form-urlencoded", "json", "form-multipart")
	body := c.Value("body")
	text, isText := body.(string)
	switch format {
	case "json":
		r.Suggest("Content-Type", "application/json")
	case "form-urlencoded":
		r.Suggest("Content-Type", "application/x-www-form-urlencoded")
	}
	switch {
	case c.Has("src") && c.Bool("remote_src", false):
		r.BodyFile = c.String("src")
		return nil
	case c.Has("src"):
		r.Body, err = readFile(c, c.String("src"))
		return err
	case format == "form-multipart":
		return multipart(c, r)
	case body == nil:
		return nil
	case isText:
	case format == "form-urlencoded":
		text, err = encodeForm(body)
	default:
		text, err = jinja.ToJSON(body)
	}
	r.Body = []byte(text)
	return err
}

func readFile(c *module.Call, name string) ([]byte, error) {
	path, err := c.Find("files", name)
	if err != nil {
		return nil, err
	}
	content, _, err := c.Read(path)
	return content, err
}

// items returns the items of a list, or any other value as the only one.
func items(v any) []any {
	switch v := v.(type) {
	case []any:
		return v
	case jinja.Tuple:
		return v
	}
	return []any{v}
}

// encodeForm encodes a mapping, or a list of pairs. A list as a value repeats its key.
func encodeForm(body any) (string, error) {
	pairs := items(body)
	if d, ok := body.(*jinja.Dict); ok {
		pairs = nil
		for key, v := range d.All {
			pairs = append(pairs, []any{key, v})
		}
	}
	var fields []string
	for _, item := range pairs {
		pair := items(item)
		if len(pair) != 2 {
			return "", errors.New("a form-urlencoded body must be a mapping or a list of pairs")
		}
		for _, v := range items(pair[1]) {
			text, err := jinja.String(v)
			if err != nil {
				return "", err
			}
			if v != nil {
				fields = append(fields, url.QueryEscape(fmt.Sprint(pair[0]))+"="+url.QueryEscape(text))
			}
		}
	}
	return strings.Join(fields, "&"), nil
}

// multipart encodes the body as a form with files. The boundary is a digest, so that the
// same arguments give the same task.
func multipart(c *module.Call, r *web.Request) error {
	form, ok := c.Value("body").(*jinja.Dict)
	if !ok {
		return errors.New("a form-multipart body must be a mapping")
	}
	parts := map[string][]byte{}
	for key, v := range form.All {
		name := fmt.Sprint(key)
		part, err := encodePart(c, name, v)
		if err != nil {
			return fmt.Errorf("part %s of the form-multipart body: %w", name, err)
		}
		parts[name] = part
	}
	var sorted [][]byte
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		sorted = append(sorted, parts[name])
	}
	boundary := fmt.Sprintf("%x", sha256.Sum256(bytes.Join(sorted, nil)))
	for _, part := range sorted {
		r.Body = fmt.Appendf(r.Body, "--%s\r\n%s\r\n", boundary, part)
	}
	r.Body = fmt.Appendf(r.Body, "--%s--\r\n", boundary)
	r.Headers = slices.DeleteFunc(r.Headers, func(h web.Header) bool { return strings.EqualFold(h.Name, "Content-Type") })
	r.Suggest("Content-Type", "multipart/form-data; boundary="+boundary)
	return nil
}

// encodePart encodes a text, or a mapping with the keys filename, content and mime_type.
func encodePart(c *module.Call, name string, v any) ([]byte, error) {
	quote := strings.NewReplacer(`"`, "%22", "\r", "%0D", "\n", "%0A").Replace
	disposition, kind := `form-data; name="`+quote(name)+`"`, "text/plain"
	var encoding string
	var content []byte
	switch v := v.(type) {
	case string, jinja.Text:
		content = fmt.Append(nil, v)
	case *jinja.Dict:
		field := func(key string) (text string) {
			if v, _ := v.Lookup(key); v != nil {
				text, _ = jinja.String(v)
			}
			return text
		}
		file := field("filename")
		content = []byte(field("content"))
		if file == "" && len(content) == 0 {
			return nil, errors.New("it needs filename or content")
		}
		if len(content) == 0 {
			var err error
			if content, err = readFile(c, file); err != nil {
				return nil, err
			}
			if content, encoding, err = transferEncode(content, field("multipart_encoding")); err != nil {
				return nil, err
			}
			encoding = "Content-Transfer-Encoding: " + encoding + "\r\n"
		}
		if file != "" {
			disposition += `; filename="` + quote(filepath.Base(file)) + `"`
		}
		guess, _, _ := strings.Cut(mime.TypeByExtension(filepath.Ext(file)), ";")
		kind = cmp.Or(field("mime_type"), guess, "application/octet-stream")
	default:
		return nil, errors.New("it is neither text nor a mapping")
	}
	return fmt.Appendf(nil, "Content-Disposition: %s\r\nContent-Type: %s\r\n%s\r\n%s", disposition, quote(kind), encoding, content), nil
}

// transferEncode encodes a file of a form, by default in base64. Otherwise text gets the line
// ends of MIME, and binary data stays as it is.
func transferEncode(content []byte, choice string) (encoded []byte, encoding string, err error) {
	switch {
	case choice == "" || choice == "base64":
		for line := range slices.Chunk(base64.StdEncoding.AppendEncode(nil, content), 76) {
			encoded = append(append(encoded, line...), "\r\n"...)
		}
		return encoded, "base64", nil
	case choice != "7or8bit":
		return nil, "", fmt.Errorf("multipart_encoding must be base64 or 7or8bit, not %q", choice)
	case utf8.Valid(content) && !bytes.Contains(content, []byte{0}):
		content = []byte(strings.NewReplacer("\r\n", "\r\n", "\n", "\r\n").Replace(string(content)))
	}
	return content, "8bit", nil
}
