package typed

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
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
	w := fileTask("Content", dest, fields...)
	w.Differs = "a new file keeps the default ACL of its directory, and replaces a link to a directory"
	return w
}

// sourced is contentTask for a body from a file, whose name it gets if dest is a directory.
func sourced(c *Call, body gocode.Expr, template bool) Work {
	src, _ := c.Argument("src", Text, gocode.Expr{}) // without it, there is less to go by
	written := c.Get("dest", Text, gocode.Expr{})
	_, slash := cutSlash(written)
	dest := pathArgument(c, "dest", slash)
	if !slash {
		if !namesFile(c, written, src, template) {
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
	}
	return c.Refuse("it may create a directory too")
}

var (
	extension     = lazyregexp.New(`\.[A-Za-z][\w-]*$`)
	directoryName = lazyregexp.New(`(?i)(dir|directory|folder|home)$`)
)

// namesFile reports whether dest is meant as the name of the file that src has the content of.
// If it is a directory after all, the task fails.
func namesFile(c *Call, dest, src gocode.Expr, template bool) bool {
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
		return !extension().MatchString(to) && !anyExample(c, "src", func(from string) bool {
			from = path.Base(from)
			return template && (from == "x" || strings.HasSuffix(from, ".j2")) || // nobody wants a file of that name
				from != "x" && (path.Base(to) == from || path.Base(to) == extension().ReplaceAllString(from, ""))
		})
	})
}

const requestsEarly = "a URL may be requested before the earlier tasks have run, and in every run"

func getURLRule(c *Call) Work {
	needCertificates(c)
	w := fileTask("FromURL", c.Get("dest", Text, gocode.Expr{}),
		gocode.F("URL", c.Get("url", Text, gocode.Expr{})), gocode.F("Checksum", c.Text("checksum")), gocode.F("Force", c.Bool("force", false)),
		gocode.F("Mode", fileMode(c, gocode.Int(0), false)), gocode.F("Owner", fileOwner(c)), gocode.F("Timeout", timeoutOf(c)))
	w.Differs = requestsEarly
	return w
}

func timeoutOf(c *Call) gocode.Expr {
	if !c.Has("timeout") {
		return gocode.Expr{}
	}
	return atLeastASecond(c.Get("timeout", Int, gocode.Int(10)), 0)
}
