package jinja

import (
	"context"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha3"
	"crypto/sha512"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash"
	"html"
	"net/url"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/hrun-dev/hrun/internal/secret/pwhash"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/stable"
)

func encodingFilters() map[string]filterFunc {
	sum := func(algorithm string) filterFunc {
		return onPrinted(func(s string) any { return digest(s, algorithm) })
	}
	return map[string]filterFunc{
		"quote":     func(v any, _ *call) any { return shellQuote(v) },
		"b64encode": toBase64, "b64decode": fromBase64,
		"md5": sum("md5"), "sha1": sum("sha1"), "checksum": sum("sha1"),
		"hash":          func(v any, c *call) any { return digest(str(v), c.text("hashtype", "sha1")) },
		"password_hash": passwordHash, "to_uuid": toUUID, "vault": vaultFilter, "unvault": unvaultFilter,
		"urlencode": urlEncode, "urldecode": onText(urlDecode), "urlsplit": urlSplit,
		"escape": onPrinted(html.EscapeString), "e": onPrinted(html.EscapeString), "forceescape": onPrinted(html.EscapeString),
		"safe": onPrinted(func(s string) any { return s }), "striptags": onPrinted(stripTags), "xmlattr": xmlAttributes,
	}
}

var (
	shellWord  = lazyregexp.New(`^[\w@%+=:,./-]+$`)
	notBase64  = lazyregexp.New(`[^A-Za-z\d+/=]`)
	urlEscape  = lazyregexp.New(`%[[:xdigit:]]{2}`)
	urlSyntax  = lazyregexp.New(`(?s)^(?:([a-zA-Z][a-zA-Z\d+.-]*):)?(?://([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$`)
	authority  = lazyregexp.New(`(?s)^(?:([^:]*)(:.*)?(@))?(?:\[([^\]]*)\][^:]*|([^:]*))(?::(.*))?$`)
	markupTags = lazyregexp.New(`(?s)<!--.*?-->|<.*?>`)
)

func shellQuote(v any) string {
	if v == nil {
		return "''"
	}
	s := str(v)
	if shellWord().MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'"'"'`) + "'"
}

// isUTF16 consumes the argument that names an encoding. PowerShell wants UTF-16.
func (c *call) isUTF16() bool {
	name := strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(c.text("encoding", "utf8")))
	if !slices.Contains([]string{"utf8", "ascii", "utf16le"}, name) {
		check(EncodingError(name, "only the encodings utf-8, ascii and utf-16-le are supported"))
	}
	return name == "utf16le"
}

func toBase64(v any, c *call) any {
	data := []byte(str(v))
	if c.isUTF16() {
		data = must(binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune(string(data)))))
	}
	if c.flag("urlsafe") {
		return base64.URLEncoding.EncodeToString(data)
	}
	return base64.StdEncoding.EncodeToString(data)
}

func fromBase64(v any, c *call) any {
	text, wide := str(v), c.isUTF16()
	if c.flag("urlsafe") {
		text = strings.NewReplacer("-", "+", "_", "/").Replace(text)
	}
	data, err := base64.StdEncoding.DecodeString(notBase64().ReplaceAllString(text, ""))
	if err != nil || !wide && !c.inPlaybook() && !utf8.Valid(data) {
		panic(failf("expected text in base64"))
	}
	if wide {
		units := make([]uint16, len(data)/2)
		must(binary.Decode(data, binary.LittleEndian, units))
		return string(utf16.Decode(units))
	}
	return string(data)
}

var hashes = map[string]func() hash.Hash{
	"md5": md5.New, "sha1": sha1.New, "sha224": sha256.New224, "sha256": sha256.New, "sha384": sha512.New384, "sha512": sha512.New,
	"sha3_224": func() hash.Hash { return sha3.New224() }, "sha3_256": func() hash.Hash { return sha3.New256() },
	"sha3_384": func() hash.Hash { return sha3.New384() }, "sha3_512": func() hash.Hash { return sha3.New512() },
}

// pythonHash matches the names that Python's hashlib may have, in any of OpenSSL's spellings.
var pythonHash = lazyregexp.New(`(?i)blake2|keccak|md[-_c]?\d|ripemd|sha|sm3|whirlpool`)

func digest(s, algorithm string) string {
	create := hashes[strings.ToLower(algorithm)]
	if create == nil {
		const problem = "unsupported hash type; use md5, sha1, sha224 to sha512, or sha3_224 to sha3_512"
		if pythonHash().MatchString(algorithm) {
			panic(lackf(problem))
		}
		panic(failf(problem))
	}
	h := create()
	h.Write([]byte(s))
	return hex.EncodeToString(h.Sum(nil))
}

func passwordHash(v any, c *call) any {
	o := pwhash.Options{Scheme: c.text("hashtype", "sha512")}
	if salt := c.optional("salt", nil); salt != nil {
		o.Salt = str(salt)
	}
	o.SaltSize, o.Rounds, o.Ident = int(c.number("salt_size", 0)), int(c.number("rounds", 0)), c.text("ident", "")
	ctx := c.env.Budget.Context
	if ctx == nil {
		ctx = context.Background()
	}
	password := as[string](v)
	hash := func() (string, error) { return pwhash.Hash(ctx, password, o) }
	if o.Salt != "" {
		return must(hash())
	}
	name := "password_hash"
	if c.env.RecordsInputs {
		name += " " + digest(fmt.Sprintf("%s %v", stable.Quote(password), o), "sha256")
	}
	return recorded(c, name, hash)
}

// toUUID returns a UUID of version 5.
func toUUID(v any, c *call) any {
	namespace, err := hex.DecodeString(strings.ReplaceAll(c.text("namespace", "361E6D51-FAEC-444A-9079-341386DA8E2E"), "-", ""))
	if err != nil || len(namespace) != 16 {
		panic(failf("the namespace is not a UUID"))
	}
	id := sha1.Sum(append(namespace, str(v)...))
	id[6], id[8] = id[6]&0x0f|0x50, id[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:16])
}

func urlEncode(v any, _ *call) any {
	if is[Placeholder](v) || !isCollection(v) {
		return strings.NewReplacer("+", "%20", "%2F", "/").Replace(url.QueryEscape(str(v)))
	}
	if m, ok := v.(Mapping); ok {
		v = pairsOf(m)
	}
	return strings.Join(mapped(mapped(items(v), items), func(pair []any) string {
		if len(pair) != 2 {
			panic(failf("expected pairs"))
		}
		return url.QueryEscape(str(pair[0])) + "=" + url.QueryEscape(str(pair[1]))
	}), "&")
}

// urlDecode keeps a percent sign that starts no escape.
func urlDecode(s string) string {
	return strings.ToValidUTF8(urlEscape().ReplaceAllStringFunc(strings.ReplaceAll(s, "+", " "), func(escape string) string {
		return string(must(hex.DecodeString(escape[1:])))
	}), "\ufffd")
}

type urlParts struct{ scheme, netloc, path, query, fragment string }

// splitURL decodes nothing and rejects nothing, unlike Go's parser.
func splitURL(s string) urlParts {
	m := urlSyntax().FindStringSubmatch(strings.TrimLeft(strings.NewReplacer("\t", "", "\r", "", "\n", "").Replace(s), " "))
	return urlParts{strings.ToLower(m[1]), m[2], m[3], m[4], m[5]}
}

func urlSplit(v any, c *call) any {
	u := splitURL(as[string](v))
	var username, password, hostname, port any
	m := authority().FindStringSubmatch(u.netloc)
	if m[3] != "" {
		username = m[1]
	}
	if m[2] != "" {
		password = m[2][1:]
	}
	if m[4]+m[5] != "" {
		hostname = strings.ToLower(m[4] + m[5])
	}
	if m[6] != "" {
		port = integerOrText(m[6])
		if !is[int64](port) || port.(int64) > 65535 {
			panic(failf("the port is not a number from 0 to 65535"))
		}
	}
	parts := DictOf("fragment", u.fragment, "hostname", hostname, "netloc", u.netloc, "password", password, "path", u.path,
		"port", port, "query", u.query, "scheme", u.scheme, "username", username)
	query := c.text("query", "")
	if query == "" {
		return parts
	}
	part, ok := parts.Lookup(query)
	if !ok {
		panic(failf("unknown URL component; use one of %s", strings.Join(mapped(keysOf(parts), str), ", ")))
	}
	return part
}

func stripTags(s string) string {
	return html.UnescapeString(strings.Join(strings.Fields(markupTags().ReplaceAllString(s, "")), " "))
}

func xmlAttributes(v any, c *call) any {
	m, text := as[Mapping](v), ""
	for _, key := range keysOf(m) {
		if strings.ContainsAny(str(key), " \t\n\r\f/>=") {
			panic(failf("the name of an attribute is invalid"))
		}
		if value := get(m, key); value != nil && !is[Undefined](value) {
			text += " " + html.EscapeString(str(key)) + `="` + html.EscapeString(str(value)) + `"`
		}
	}
	if !truth(c.optional("autospace", true)) {
		return strings.TrimPrefix(text, " ")
	}
	return text
}
