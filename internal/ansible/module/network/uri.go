package network

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/transfer"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/sh"
)

var (
	methodForm = lazyregexp.New(`^[A-Z]+$`)
	jsonType   = lazyregexp.New(`(?i)[/+](json|javascript) *(;|,|$)`)
	latinType  = lazyregexp.New(`(?i)charset="?(iso-8859-1|latin-?1)\b`)
)

func uri(c *module.Call) (module.Result, error) {
	e := exchange{
		Request: readRequest(c, 30), Creates: c.String("creates"), Removes: c.String("removes"), Content: c.Bool("return_content", false),
		Into: transfer.Destination{Path: c.String("dest"), Attributes: filecall.Read(c.Args)}, Statuses: []string{"200"}, Force: c.Bool("force", false),
	}
	e.ReadOnly = c.ReadOnly && e.Into.Path == ""
	c.Ran = e.ReadOnly
	e.Request.Method = strings.ToUpper(cmp.Or(c.String("method"), "GET"))
	if !methodForm().MatchString(e.Request.Method) {
		c.Invalid("method must consist of letters only, such as GET or PUT")
	}
	e.Request.Redirects = c.Choice("follow_redirects", "safe", "all", "none", "urllib2", "yes", "no")
	switch e.Request.Redirects {
	case "yes":
		e.Request.Redirects = "all"
	case "no":
		e.Request.Redirects = "none"
	}
	if c.Has("status_code") {
		e.Statuses = nil
		for _, text := range c.Strings("status_code") {
			code, err := strconv.Atoi(strings.TrimSpace(text))
			if err != nil {
				c.Invalid("status_code must be a list of integers, not %q", text)
			}
			e.Statuses = append(e.Statuses, strconv.Itoa(code))
		}
	}
	if err := cmp.Or(readBody(c, &e.Request), c.Err()); err != nil {
		return nil, err
	}
	start := time.Now()
	o, err := c.Do(e)
	switch {
	case o.Planned && e.Into.Path != "":
		return nil, err
	case o.Status != 0:
		return module.Result{"changed": false, "msg": strings.TrimSpace(o.Stderr)}, err
	case err != nil || o.Planned:
		return module.Result{"changed": false}, err
	case o.Before == created:
		return module.Result{"stdout": "skipped, since '" + e.Creates + "' exists"}, nil
	case o.Before == removed:
		return module.Result{"stdout": "skipped, since '" + e.Removes + "' does not exist"}, nil
	}
	r, err := web.ParseResponse(cmp.Or(o.Stdout, o.Before))
	if err != nil {
		return module.Result{"changed": false}, err
	}
	result := e.result(r)
	for _, key := range []string{"json", "content"} {
		if v, ok := result[key]; ok && c.String("url_password") != "" {
			result[key] = withhold(v, c.String("url_password"))
		}
	}
	result["elapsed"] = int(time.Since(start) / time.Second)
	if !slices.Contains(e.Statuses, strconv.Itoa(r.Code)) {
		message := fmt.Sprintf("Status code was %d, but status_code allows only %s: %s", r.Code, strings.Join(e.Statuses, ", "), r.Message())
		result["msg"] = message
		return result, errors.New(message)
	}
	if dest, saved := r.Fields["dest"]; saved {
		result["path"] = dest
		changed, err := finish(c, e.Into, r, result)
		result["changed"] = changed || r.Code != 304 // as in Ansible, even if the content is the same
		return result, err
	}
	return result, nil
}

// withhold replaces a password that a server has echoed, so that no later task passes it on.
func withhold(v any, password string) any {
	switch v := v.(type) {
	case string:
		return strings.ReplaceAll(v, password, "********")
	case []any:
		for i := range v {
			v[i] = withhold(v[i], password)
		}
	case *jinja.Dict:
		d := &jinja.Dict{}
		for key, item := range v.All {
			d.Set(withhold(key, password), withhold(item, password))
		}
		return d
	}
	return v
}

// result returns the keys that follow from the response.
func (e exchange) result(r web.Response) module.Result {
	result := module.Result{}
	for _, h := range r.Headers {
		// A server must not set the keys that the interpreter acts on.
		key := strings.ReplaceAll(h.Name, "-", "_")
		if !slices.Contains([]string{"failed", "skipped", "unreachable", "rc", "json", "content"}, key) && !strings.HasPrefix(strings.TrimLeft(key, "_"), "ansible_") {
			result[key] = r.Header(h.Name)
		}
	}
	if base, err := url.Parse(r.URL); err == nil && result["location"] != nil {
		location := r.Header("location")
		if !strings.Contains(location, "://") { // "https:page" is relative too
			location = strings.TrimPrefix(location, base.Scheme+":")
		}
		if next, err := base.Parse(location); err == nil {
			result["location"] = next.String()
		}
	}
	maps.Copy(result, module.Result{"changed": false, "status": r.Code, "url": r.URL, "redirected": r.URL != e.Request.URL, "msg": r.Message()})
	if r.Code != -1 {
		cookies := jinja.DictOf()
		for _, cookie := range r.Cookies {
			cookies.Set(cookie.Name, cookie.Value)
		}
		var pairs []string
		for name, value := range cookies.All {
			pairs = append(pairs, fmt.Sprintf("%s=%s", name, value))
		}
		result["cookies"], result["cookies_string"] = cookies, strings.Join(pairs, "; ")
	}
	text, kind := r.Body, r.Header("content-type")
	if latinType().MatchString(kind) {
		runes := make([]rune, len(text))
		for i := range runes {
			runes[i] = rune(text[i])
		}
		text = string(runes)
	}
	if jsonType().MatchString(kind) {
		if v, err := jinja.FromJSON(text); err == nil {
			result["json"] = v
		}
	}
	if e.Content {
		result["content"] = text
	}
	return result
}

// exchange is the task that sends a request. Any response is a success; the module judges it.
type exchange struct {
	Request          web.Request
	Creates, Removes string
	Statuses         []string             // with these, the response is saved
	Into             transfer.Destination // optional
	Force            bool                 // fetch it although the file may be up to date
	Content          bool                 // report the content, even if it is not JSON
	ReadOnly         bool                 // the probe sends the request
}

// What the probe prints if the request is not to be sent.
const (
	created = "created\n"
	removed = "removed\n"
)

func (e exchange) String() string { return e.Request.Method + " " + e.Request.Shown() }

func (e exchange) Outbound() bool { return e.ReadOnly }

// Overlaps implements [module.Overlapping]. What a server does may satisfy creates or removes.
func (e exchange) Overlaps() ([]effect.Claim, bool) {
	return nil, e.Into.Path+e.Creates+e.Removes == ""
}

func (e exchange) Probe() sh.Script {
	s := module.If(e.Creates != "", "if [ -e "+login.Word(e.Creates)+" ]; then echo created; exit; fi\n") +
		module.If(e.Removes != "", "if [ ! -e "+login.Word(e.Removes)+" ]; then echo removed; exit; fi\n") +
		module.If(e.ReadOnly, e.script())
	return module.If(s != "", login.Directory+s)
}

func (e exchange) Sample() (before, after string) {
	if e.ReadOnly {
		return "code 200\n", "code 200\n"
	}
	return "", ""
}

func (e exchange) Plan(got string) (tasks.Change, error) {
	switch {
	case got == created:
		return tasks.Change{}, nil
	case got == removed || e.ReadOnly:
		return tasks.Change{Tentative: "a planned change may alter the outcome"}, nil
	}
	return transfer.Unverified(tasks.Step{
		Op: tasks.Run, Field: "request", Was: "due", Want: "sent", Do: login.Directory + e.script(),
		Summary: tasks.Summary{Planned: "would send", Done: "sent", Complete: true},
	}), nil
}

func (e exchange) script() sh.Script {
	saves := e.Into.Path != ""
	s := web.Helpers + web.Scratch("") + "since=\n" +
		module.If(saves, e.Into.Locate(e.Request)+module.If(!e.Force, `if [ -z "$into" ] && [ -f "$dest" ]; then modified "$dest"; fi`+"\n")) +
		e.Request.Fetch() + "report\n" +
		`if ` + module.If(e.Content, "true || ") + `header content-type | grep -Eqi '[/+](json|javascript)'; then
	ln "$t/body" "$t/shown" || cp "$t/body" "$t/shown" || exit; fi` + "\n"
	if saves {
		s += `case ` + sh.Word(" "+strings.Join(e.Statuses, " ")+" ") + ` in *" $code "*)
	case $code in -1) ;; 304) printf 'dest %s\n' "$dest" ;; *) rename
` + e.Into.Save() + `	esac
esac
`
	}
	return s + `if [ -f "$t/shown" ]; then echo "body $(wc -c <"$t/shown")"; cat "$t/shown"; fi`
}
