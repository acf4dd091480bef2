package typed

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/file"
)

func templateRule(c *Call) Work {
	c.Honor("src", "decrypt")
	return sourced(c, c.Check(c.Template("src")), true)
}

func copyRule(c *Call) Work {
	switch {
	case c.Flag("remote_src", false):
		return c.Refuse("no task copies a file on the host")
	case c.Has("content"):
		dest := hostPath(c, "dest", c.Get("dest", Text, gocode.Expr{}))
		return contentTask(c, dest, c.Get("content", Text, gocode.Expr{}))
	}
	c.Honor("src")
	return sourced(c, c.Check(c.File("src")), false)
}

func contentTask(c *Call, dest, body gocode.Expr) Work {
	if c.Flag("follow", false) {
		return c.Refuse("file.Content replaces a link")
	}
	fields := append(writeFields(c, keepMode()), gocode.F("IfAbsent", gocode.Not(c.Bool("force", true))), gocode.F("Body", body))
	return fileTask("Content", dest, fields...)
}

// sourced is contentTask for a body from a file, whose name it gets if dest is a directory.
func sourced(c *Call, body gocode.Expr, template bool) Work {
	src, _ := c.Argument("src", Text, gocode.Expr{}) // without it, there is less to go by
	dest, slash := cutSlash(c.Get("dest", Text, gocode.Expr{}))
	dest = hostPath(c, "dest", dest)
	if !slash {
		if !namesFile(dest, src, template) {
			return c.Refuse("dest may be a directory")
		}
		return contentTask(c, dest, body)
	}
	name := gocode.Call("path.Base", src)
	if text, constant := src.Text(); constant {
		name = gocode.String(path.Base(text))
	}
	w := contentTask(c, gocode.Concat(dest, gocode.String("/"), name), body)
	switch dir, _ := dest.Text(); {
	case src.IsZero():
		return c.Refuse("the name of its file is not known")
	case standardDirectory(dir):
		return w
	case c.Has("owner") || c.Has("group"):
		return c.Refuse("it gives the directory an owner only if that is new")
	}
	return directoryTask(dest, keepMode(), gocode.Expr{}).followedBy(w)
}

var extension = lazyregexp.New(`\.[A-Za-z][\w-]*$`)

// namesFile reports whether dest is meant as the file's own name. If it is a directory after all,
// the task fails.
func namesFile(dest, src gocode.Expr, template bool) bool {
	last := func(e gocode.Expr) gocode.Expr { return e.Parts()[len(e.Parts())-1] }
	to, written := last(dest).Text()
	from, known := last(src).Text()
	stem := func(name string) string { return extension().ReplaceAllString(path.Base(name), "") }
	switch {
	case strings.HasSuffix(to, ".d") || standardDirectory(to):
		return false
	case extension().MatchString(to), template && (!known || strings.HasSuffix(from, ".j2")):
		return true
	case written && known:
		return path.Base(to) == path.Base(from) || path.Base(to) == stem(from)
	}
	return !written && !known && !src.IsZero() && strings.Contains(last(dest).Code, last(src).Code)
}

func getURLRule(c *Call) Work {
	url, sum := c.Get("url", Text, gocode.Expr{}), c.Get("checksum", Text, gocode.Expr{}).Parts()
	dest := hostPath(c, "dest", c.Get("dest", Text, gocode.Expr{}))
	head, _ := sum[0].Text()
	digits, ok := strings.CutPrefix(head, "sha256:")
	digest := gocode.String(digits)
	if len(sum) > 1 {
		digest, ok = sum[1], ok && digits == "" && len(sum) == 2 && !strings.Contains(strings.ToLower(sum[1].Code), "url")
	} else {
		ok = ok && (file.Download{Path: "/x", URL: "http://x", SHA256: digits}).Validate() == nil
	}
	switch address, constant := url.Text(); {
	case !ok:
		return c.Refuse("file.Download needs a SHA-256 digest")
	case constant && file.CheckURL(address) != nil:
		return c.Refuse("file.Download does not take its URL")
	case !namesFile(dest, url, false):
		return c.Refuse("dest may be a directory")
	case !c.Flag("validate_certs", true):
		return c.Refuse("file.Download checks certificates")
	}
	c.Honor("force", "timeout") // a file with the digest is kept either way; the task has its own limits
	return fileTask("Download", dest, gocode.F("URL", url), gocode.F("SHA256", digest),
		gocode.F("Mode", fileMode(c, keepMode(), false)), gocode.F("Owner", fileOwner(c)))
}
