package web

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Response is what the shell function "report" prints, and the lines that follow it.
type Response struct {
	Code    int // -1 if there was no complete response
	reason  string
	URL     string
	Headers []Header // of the last response, with names in lower case
	Cookies []Header // of all responses
	errors  []string
	Fields  map[string]string // the other lines, by their first word
	Body    string
}

// ParseResponse reads the output of a script that has reported a response.
func ParseResponse(output string) (r Response, err error) {
	r.Fields = map[string]string{}
	for output != "" {
		var line string
		line, output, _ = strings.Cut(output, "\n")
		switch word, value, _ := strings.Cut(strings.TrimSuffix(line, "\r"), " "); word {
		case "head":
			r.add(value)
		case "error":
			r.errors = append(r.errors, value)
		case "body":
			if strings.TrimSpace(value) != strconv.Itoa(len(output)) {
				return r, fmt.Errorf("the response has %s bytes, too many for a result: use dest", value)
			}
			r.Body, output = output, ""
		default:
			r.Fields[word] = value
		}
	}
	r.URL = r.Fields["url"]
	r.Code, err = strconv.Atoi(r.Fields["code"])
	if err != nil {
		return r, fmt.Errorf("the server's response has no status: %s", strings.Join(r.errors, "; "))
	}
	return r, nil
}

// add takes a line of a response's head.
func (r *Response) add(line string) {
	if strings.HasPrefix(line, "HTTP/") {
		_, status, _ := strings.Cut(line, " ")
		_, r.reason, _ = strings.Cut(status, " ")
		r.Headers = nil
		return
	}
	name, value, ok := strings.Cut(line, ":")
	if !ok || !token().MatchString(name) {
		return
	}
	h := Header{strings.ToLower(name), strings.TrimSpace(value)}
	r.Headers = append(r.Headers, h)
	if h.Name == "set-cookie" {
		pair, _, _ := strings.Cut(h.Value, ";")
		name, value, _ = strings.Cut(pair, "=")
		r.Cookies = append(r.Cookies, Header{strings.TrimSpace(name), strings.TrimSpace(value)})
	}
}

// Header returns all values of a header, with commas between them.
func (r Response) Header(name string) string {
	var values []string
	for _, h := range r.Headers {
		if h.Name == name {
			values = append(values, h.Value)
		}
	}
	return strings.Join(values, ", ")
}

// distrust matches what curl and wget say about a bad certificate.
var distrust = lazyregexp.New(`^curl: \((51|60)\)|ERROR: .*certificate|certificate's owner`)

// cutOff matches what they say about a connection that closes before the content is complete.
var cutOff = lazyregexp.New(`^curl: \(18\)|(?i:connection closed (at byte|prematurely))`)

// Message returns the result's msg.
func (r Response) Message() string {
	switch cause := strings.TrimSpace(strings.Join(r.errors, " ")); {
	case r.Code == -1 && distrust().MatchString(cause):
		return "the server's certificate is not trusted (certificate verify failed): " + cause
	case r.Code == -1 && (cutOff().MatchString(cause) || cause == "" && r.Headers != nil): // GNU wget says nothing
		return "HTTP Error while fetching the content (Incomplete read): " + cmp.Or(cause, "the connection was closed")
	case r.Code == -1:
		return "Request failed: " + cmp.Or(cause, "the server cannot be reached")
	case r.Code >= 300:
		return fmt.Sprintf("HTTP Error %d: %s", r.Code, r.reason)
	}
	return "OK (" + cmp.Or(r.Header("content-length"), "unknown") + " bytes)"
}
