// Package web builds the scripts with which a host sends requests and downloads files. It is
// the only downloader of the modules, and keeps credentials and headers out of the arguments
// of programs, which every user of a host can see.
package web

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Request is an HTTP request, or a download from an ftp:// or file:// URL.
type Request struct {
	URL       string // without credentials
	Method    string
	Headers   []Header
	Body      []byte // nil for none
	BodyFile  string // a path on the host, in place of Body
	Redirects string // all, none, safe or urllib2

	User, Password string // sent once the server asks for them
	GSSAPI         bool
	Netrc          bool     // an entry in ~/.netrc takes the place of the header Authorization
	Unredirected   []string // names of headers, in lower case

	Agent                                 string
	Timeout                               int // seconds without progress
	Proxy, Verify, Decompress             bool
	CA, Certificate, Key, Ciphers, Socket string

	suffix      sh.Script // a word that the host appends to URL
	contentOnly bool      // the headers of the response do not matter
}

// DefaultAgent is the User-Agent that servers know from Ansible.
const DefaultAgent = "ansible-httpget"

// Header is a field of a request or a response.
type Header struct{ Name, Value string }

var (
	token    = lazyregexp.New("^[A-Za-z0-9!#$%&'*+.^_`|~-]+$")
	unquoted = lazyregexp.New(`[^!#-\[\]-~]+`)
)

// Valid reports whether the header can be sent.
func (h Header) Valid() bool {
	return token().MatchString(h.Name) && !strings.ContainsAny(h.Value, "\r\n\x00")
}

// To returns the request for an address. Credentials in that are used unless it has its own.
func (r Request) To(address string) (Request, error) {
	u, err := url.Parse(unquoted().ReplaceAllStringFunc(strings.TrimSpace(address), url.PathEscape))
	if err != nil || !slices.Contains([]string{"http", "https", "ftp", "file"}, u.Scheme) {
		return r, errors.New("unknown url type: it must be a valid URL that begins with http://, https://, ftp:// or file://")
	}
	if password, _ := u.User.Password(); r.User == "" {
		r.User, r.Password = u.User.Username(), password
	}
	u.User = nil
	r.URL, r.Headers = u.String(), slices.Clone(r.Headers)
	if strings.ContainsAny(r.User+r.Password+r.Agent+r.Ciphers, "\r\n\x00") {
		return r, errors.New("the user, the password, the agent and the ciphers must each be one line")
	}
	return r, nil
}

// Suggest adds a header unless it is there.
func (r *Request) Suggest(name, value string) {
	if !slices.ContainsFunc(r.Headers, func(h Header) bool { return strings.EqualFold(h.Name, name) }) {
		r.Headers = append(r.Headers, Header{name, value})
	}
}

func (r Request) parsed() *url.URL {
	if u, err := url.Parse(r.URL); err == nil {
		return u
	}
	return &url.URL{}
}

// Shown returns the URL without its query, which may hold a token.
func (r Request) Shown() string {
	address, _, _ := strings.Cut(r.URL, "?")
	return address
}

// FileName returns the last element of the URL's path.
func (r Request) FileName() string {
	p := r.parsed().EscapedPath()
	return cmp.Or(p[strings.LastIndexByte(p, '/')+1:], "index.html")
}

// IsRemote reports whether a URL is that of a server, and not of a file on the host.
func IsRemote(address string) bool { return !strings.HasPrefix(strings.TrimSpace(address), "file:") }
