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
		return contentTask(c, pathArgument(c, "dest", false), c.Get("content", Text, gocode.Expr{}))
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
	_, slash := cutSlash(c.Get("dest", Text, gocode.Expr{}))
	dest := pathArgument(c, "dest", slash)
	if !slash {
		if !namesFile(c, dest, src, "src", template) {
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

var (
	extension     = lazyregexp.New(`\.[A-Za-z][\w-]*$`)
	directoryName = lazyregexp.New(`(?i)(dir|directory|folder|home)$`)
)

// namesFile reports whether dest is meant as the name of the file that an argument has the source of.
// If it is a directory after all, the task fails.
func namesFile(c *Call, dest, src gocode.Expr, source string, template bool) bool {
	last := func(e gocode.Expr) gocode.Expr { return e.Parts()[len(e.Parts())-1] }
	if directoryName().MatchString(last(dest).Code) {
		return false
	}
	if last(src).Const == nil && !src.IsZero() && strings.Contains(last(dest).Code, last(src).Code) {
		return true
	}
	return !anyExample(c, "dest", func(to string) bool {
		if strings.HasSuffix(to, ".d") || standardDirectory(to) {
			return true
		}
		return !extension().MatchString(to) && !anyExample(c, source, func(from string) bool {
			from = path.Base(from)
			return template && (from == "x" || strings.HasSuffix(from, ".j2")) || // nobody wants a file of that name
				from != "x" && (path.Base(to) == from || path.Base(to) == extension().ReplaceAllString(from, ""))
		})
	})
}

func getURLRule(c *Call) Work {
	url, dest, sum := c.Get("url", Text, gocode.Expr{}), pathArgument(c, "dest", false), c.Get("checksum", Text, gocode.Expr{})
	const prefix = "sha256:"
	digest := gocode.Call("strings.TrimPrefix", sum, gocode.String(prefix))
	if head, _ := sum.Parts()[0].Text(); strings.HasPrefix(head, prefix) {
		digest = gocode.Concat(append([]gocode.Expr{gocode.String(head[len(prefix):])}, sum.Parts()[1:]...)...)
	}
	unfit := func(sum string) bool {
		digits, ok := strings.CutPrefix(sum, prefix)
		return !ok || (file.Download{Path: "/x", URL: "http://x", SHA256: digits}).Validate() != nil
	}
	switch address, constant := url.Text(); {
	case sum.IsZero() || anyExample(c, "checksum", unfit):
		return c.Refuse("file.Download needs a SHA-256 digest")
	case constant && file.CheckURL(address) != nil:
		return c.Refuse("file.Download does not take its URL")
	case !namesFile(c, dest, url, "url", false):
		return c.Refuse("dest may be a directory")
	case !c.Flag("validate_certs", true):
		return c.Refuse("file.Download checks certificates")
	}
	c.Honor("force", "timeout") // a file with the digest is kept either way; the task has its own limits

	// The module would keep a link that leads to the right content.
	noLink := gocode.Struct("condition.Command", gocode.F("Name", gocode.Concat(dest, gocode.String(" is not a link"))),
		gocode.F("Script", gocode.Call("sh.Cmd", gocode.String("test"), gocode.String("!"), gocode.String("-L"), dest)))
	return expectation(noLink).followedBy(fileTask("Download", dest, gocode.F("URL", url), gocode.F("SHA256", digest),
		gocode.F("Mode", fileMode(c, keepMode(), false)), gocode.F("Owner", fileOwner(c))))
}
