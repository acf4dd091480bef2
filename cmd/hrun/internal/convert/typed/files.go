package typed

import (
	"path"
	"strings"

	"github.com/hrun-dev/hrun/cmd/hrun/internal/convert/gocode"
)

func fileRules() map[string]Rule {
	return map[string]Rule{
		"file": fileRule, "template": templateRule, "copy": copyRule, "get_url": getURLRule,
		"lineinfile": lineRule, "blockinfile": blockRule, "replace": replaceRule, "ini_file": iniRule,
	}
}

// fileTask returns the work of one task of package file.
func fileTask(typ string, at gocode.Expr, fields ...gocode.Field) Work {
	return Work{Tasks: []gocode.Expr{gocode.Struct("file."+typ, append([]gocode.Field{gocode.F("Path", at)}, fields...)...)}}
}

// followedBy returns the tasks of both.
func (w Work) followedBy(next Work) Work {
	next.Tasks = append(w.Tasks, next.Tasks...)
	return next
}

func fileRule(c *Call) Work {
	c.Honor("unsafe_writes")
	state, recurse := c.Choice("state", ""), c.Flag("recurse", false)
	if recurse && state != "directory" {
		return c.Refuse("it recurses without state=directory")
	}
	if state == "absent" {
		c.Honor("mode", "owner", "group", "follow", "force")
		if parts := c.Get("path", Text, gocode.Expr{}).Parts(); parts[len(parts)-1].Const == nil {
			return c.Refuse("its path may end with a slash, which matters for a file or a link")
		}
		return fileTask("Absent", pathArgument(c, "path", false), gocode.F("Recursive", gocode.Bool(true)))
	}
	if state == "link" {
		return linkRule(c)
	}
	c.Honor("force")
	switch follow := c.Flag("follow", true); {
	case !follow && state == "":
		return attributesTask(c, pathArgument(c, "path", false)) // which fails at a link
	case !follow && state != "touch":
		return c.Refuse("the tasks follow a link")
	case state == "directory":
		at := pathArgument(c, "path", true)
		w := directoryTask(at, fileMode(c, keepMode(), true), fileOwner(c))
		if recurse && !hasAttributes(c) {
			return c.Refuse("it recurses only for the attributes of module_defaults")
		} else if recurse {
			return w.followedBy(permissionsTask(c, at, true))
		}
		return w
	case state == "" && !hasAttributes(c):
		return c.Refuse("it has no attribute to set")
	case state == "":
		return permissionsTask(c, c.Get("path", Text, gocode.Expr{}), false)
	case state == "file":
		at := pathArgument(c, "path", false)
		w := expectation(gocode.Struct("condition.Command", gocode.F("Name", gocode.Concat(at, gocode.String(" is not a directory"))),
			gocode.F("Script", gocode.Call("sh.Cmd", gocode.String("test"), gocode.String("!"), gocode.String("-d"), at))))
		return w.followedBy(permissionsTask(c, at, false))
	case state == "touch":
		return touchRule(c, pathArgument(c, "path", false))
	}
	return c.Refuse("no task is equivalent to state=%s", state)
}

func touchRule(c *Call, at gocode.Expr) (w Work) {
	times := c.Choice("modification_time", "now") + " " + c.Choice("access_time", "now")
	if times == "preserve preserve" || !c.Has("mode") || c.MayOmit("mode") { // touch(1) would not have the login's umask
		w = fileTask("Content", at, gocode.F("Mode", keepMode()), gocode.F("IfAbsent", gocode.Bool(true)))
	}
	if times == "now now" {
		script := gocode.Call("sh.Cmd", gocode.String("touch"), gocode.String("--"), at)
		w.Tasks = append(w.Tasks, gocode.Struct("command.Run", gocode.F("Name", gocode.Concat(gocode.String("touch "), at)), gocode.F("Script", script)))
	} else if times != "preserve preserve" {
		return c.Refuse("no task sets the times of a file")
	}
	if times == "now now" && !hasAttributes(c) {
		return w
	}
	return w.followedBy(attributesTask(c, at))
}

func directoryTask(at, mode, owner gocode.Expr) Work {
	dir, constant := at.Text()
	return fileTask("Directory", at, gocode.F("Mode", mode), gocode.F("Owner", owner),
		gocode.F("ParentsAlike", gocode.Bool(!constant || !standardDirectory(path.Dir(dir)))))
}

func hasAttributes(c *Call) bool { return c.Has("mode") || c.Has("owner") || c.Has("group") }

func permissionsTask(c *Call, at gocode.Expr, recursive bool) Work {
	var mode gocode.Field
	if symbolic, ok := symbolicMode(c); ok {
		mode = gocode.F("Symbolic", gocode.String(string(symbolic)))
		c.Honor("mode")
	} else {
		mode = gocode.F("Mode", fileMode(c, gocode.Int(0), false))
	}
	return fileTask("Permissions", at, mode, gocode.F("Owner", fileOwner(c)), gocode.F("Recursive", gocode.Bool(recursive)))
}

func attributesTask(c *Call, at gocode.Expr) Work {
	mode, owner := fileMode(c, gocode.Int(0), false), fileOwner(c)
	if owner.IsZero() && !c.Has("mode") {
		return c.Refuse("it has no attribute to set")
	}
	if !relativeMode(c) {
		return fileTask("Attributes", at, gocode.F("Mode", mode), gocode.F("Owner", owner))
	}
	return c.Refuse("its mode differs between files and directories")
}

func linkRule(c *Call) Work {
	at, target, force := pathArgument(c, "path", false), c.Get("src", Text, gocode.Expr{}), c.Flag("force", false)
	link := fileTask("Link", at, gocode.F("Target", target), gocode.F("Force", gocode.Bool(force)))
	adjusts := hasAttributes(c)
	switch sample := samplePath(target); {
	case target.IsZero():
		return c.Refuse("it has no src")
	case expandsOnHost(sample) || anyExample(c, "src", expandsOnHost):
		return c.Refuse("the host expands src")
	case !c.Flag("follow", true) && adjusts:
		return c.Refuse("no task sets the owner of a link")
	case force && !adjusts:
		if first := target.Parts()[0]; first.Const == nil {
			c.Require(gocode.Not(gocode.Call("strings.HasPrefix", first, gocode.String("~"))), "the target of a link cannot start with ~")
		}
		return link
	case path.IsAbs(sample):
		target = pathArgument(c, "src", true)
	default:
		target = hostPath(c, "src", gocode.Concat(parentOf(at), gocode.String("/"), target))
	}
	if adjusts { // they are those of the target, which therefore has to exist
		return permissionsTask(c, target, false).followedBy(link)
	}
	return expectation(gocode.Struct("condition.Path", gocode.F("Path", target))).followedBy(link)
}

func expectation(condition gocode.Expr) Work {
	return Work{Tasks: []gocode.Expr{gocode.Struct("expect.That", gocode.F("Condition", condition))}}
}

func parentOf(p gocode.Expr) gocode.Expr {
	if text, constant := p.Text(); constant {
		return gocode.String(path.Dir(text))
	}
	return gocode.Call("path.Dir", p)
}

// standardDirectory reports whether every Linux host has the directory.
func standardDirectory(dir string) bool {
	const all = " / /etc /home /opt /root /run /srv /tmp /usr /usr/bin /usr/lib /usr/local /usr/local/bin /usr/local/lib " +
		"/usr/local/share /usr/sbin /usr/share /var /var/cache /var/lib /var/log /var/run /var/spool /var/tmp "
	return strings.Contains(all, " "+dir+" ") && !strings.Contains(dir, " ")
}
