package files

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/shellwords"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// rsyncCommand is the command line of synchronize.
type rsyncCommand struct {
	program   string
	options   []string // from the arguments that have a meaning of their own
	extra     []string // from rsync_opts
	linkDest  []string
	partial   bool
	shell     string // for --rsh
	server    string // for --rsync-path
	src, dest string

	paired    bool   // it runs on the control node, over hrun's connection
	directory string // that it then runs in
}

// changeMark precedes each item in the output. Playbooks see it in the result's cmd.
const changeMark = "<<CHANGED>>"

func rsyncCommandOf(c *module.Call) (r rsyncCommand) {
	r.server, r.partial, r.linkDest = c.String("rsync_path"), c.Bool("partial", false), c.Strings("link_dest")
	r.extra = rsyncWords(c)
	add := func(on bool, options ...string) {
		if on {
			r.options = append(r.options, options...)
		}
	}
	timeout, archive := c.Int("rsync_timeout", 0), c.Bool("archive", true)
	add(c.Bool("delay_updates", true), "--delay-updates", "-F")
	add(c.Bool("compress", true), "--compress")
	add(timeout != 0, "--timeout="+strconv.Itoa(timeout))
	add(c.Bool("delete", false), "--delete-after")
	add(c.Bool("existing_only", false), "--existing")
	add(c.Bool("checksum", false), "--checksum")
	add(c.Bool("copy_links", false), "--copy-links")
	add(archive, "--archive")
	for _, name := range []string{"recursive", "links", "perms", "times", "owner", "group"} {
		on := c.Bool(name, archive)
		add(archive && !on, "--no-"+name)
		add(!archive && on, "--"+name)
	}
	add(c.Bool("dirs", false), "--dirs")
	return r
}

// rsyncWords returns rsync_opts as rsync gets them: Ansible joins them, and splits them like a shell.
func rsyncWords(c *module.Call) []string {
	words, err := shellwords.Split(strings.Join(c.Strings("rsync_opts"), " "), false)
	if err != nil {
		c.Invalid("rsync_opts: %w", err)
	}
	return words
}

var (
	rshOption = lazyregexp.New(`^(--rsh|-[a-dg-zA-Z]*e)`)

	// With these, a dry run either hides what would change, or changes something itself.
	opaqueOption = lazyregexp.New(
		`^(-[a-dg-zA-Z]*[qM]|--(quiet|info|msgs2stderr|stderr|log-file|remove-s|remote-option|daemon|(only-write|write|read)-batch|` +
			`(link|copy|compare)-dest))`)

	plainServer = lazyregexp.New(`^\s*((\S*/)?(sudo|doas|nice|ionice)(\s+(-[ucn]\s+\w[\w.@-]*|-[\w=-]+))*\s+)*[\w./-]*rsync\s*$`)
)

// ownShell reports whether rsync_opts say how to reach the other end.
func (r rsyncCommand) ownShell() bool { return slices.ContainsFunc(r.extra, rshOption().MatchString) }

// serverCommand returns what starts rsync at the other end, or "" for the default.
func (r rsyncCommand) serverCommand() string {
	server := r.server
	for i, word := range r.extra {
		if value, ok := strings.CutPrefix(word, "--rsync-path="); ok {
			server = value
		} else if word == "--rsync-path" && i+1 < len(r.extra) {
			server = r.extra[i+1]
		}
	}
	return server
}

// predictable reports whether a dry run changes nothing, and shows all that a real one would do.
func (r rsyncCommand) predictable() bool {
	return len(r.linkDest) == 0 && !slices.ContainsFunc(r.extra, opaqueOption().MatchString) &&
		plainServer().MatchString(cmp.Or(r.serverCommand(), "rsync"))
}

// words returns the command with a format for its items, and any further options.
func (r rsyncCommand) words(format string, last ...string) []string {
	words := append([]string{r.program}, r.options...)
	if r.shell != "" {
		words = append(words, "--rsh="+r.shell)
	}
	if r.server != "" {
		words = append(words, "--rsync-path="+r.server)
	}
	words = append(words, r.extra...)
	if r.partial {
		words = append(words, "--partial")
	}
	if len(r.linkDest) > 0 {
		words = append(words, "-H", "-vv")
	}
	for _, dir := range r.linkDest {
		words = append(words, "--link-dest="+path.Clean(dir))
	}
	return slices.Concat(words, last, []string{"--out-format=" + format + changeMark + "%i %n%L", r.src, r.dest})
}

// String returns the result's cmd.
func (r rsyncCommand) String() string {
	words := r.words("")
	for i, word := range words {
		if name, value, ok := strings.Cut(word, "="); ok && strings.HasPrefix(name, "-") {
			words[i] = name + "=" + sh.Quote(value)
		} else {
			words[i] = sh.Quote(word)
		}
	}
	return strings.Join(words, " ")
}

// script runs the command. As for any command of Ansible, ~ and variables are expanded in each word.
func (r rsyncCommand) script(format string, last ...string) sh.Script {
	var s, command sh.Script
	if r.paired {
		s = "export hrun_rsh=" + sh.Word("shift; "+string(program.RemoteShell)) + "\nhrun_login=" + sh.Word(r.directory) + "\n"
		command = " --blocking-io " + sh.Word(`--rsh=sh -c 'eval "$hrun_rsh"' sh`)
	}
	words := r.words(format, last...)
	for _, word := range words[1:] {
		command += " " + login.Word(word)
	}
	return s + login.Directory + login.StoredWithoutTools + "exec " + login.Word(words[0]) + command
}
