package footprint

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/effect"
)

// Claims returns the files that a script visibly writes. It shares those that it only creates or
// appends to, since no update is lost if several scripts do that at once.
func Claims(dir, script string) (claims []effect.Claim) {
	f := finder{dir: dir, claiming: true}
	f.script(script, maxNesting)
	others := map[string]int{} // how often each is named, other than to add to it
	for _, r := range f.reads {
		others[r.Name]++
	}
	for _, name := range f.added {
		others[name]--
	}
	for _, r := range f.alters {
		if r.Kind != effect.Mentioned {
			claims = append(claims, effect.Claim{Resource: r, Shared: others[r.Name] <= 0 && slices.Contains(f.added, r.Name)})
		}
	}
	return claims
}

// claim takes a program that edits files although check mode cannot tell how, or that starts another
// one. It reports whether that is all there is to it. A wrong guess only makes scripts take turns.
func (f *finder) claim(program string, args, operands []string, depth int) bool {
	anyFile := []string{effect.Wildcard}
	inPlace := hasOption(args, "i") || slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--in") })
	switch program {
	case "sudo", "doas", "env", "nice", "ionice", "nohup", "timeout", "time", "command", "exec", "busybox", "xargs", "find":
		// Only the program knows which of its options have a value, so any word may start the command.
		for i, arg := range args {
			if !isWriter(path.Base(arg)) {
				continue
			}
			f.call(args[i:], depth)
			if program == "xargs" || program == "find" {
				f.write(effect.Path, anyFile)
			}
			return true
		}
	case "sh", "bash", "dash", "ksh", "zsh", "su", "runuser":
		at := slices.IndexFunc(args, func(arg string) bool { return hasOption([]string{arg}, "c") })
		if at >= 0 && at+1 < len(args) {
			f.script(args[at+1], depth-1)
			f.unknownIfPaths(args[at+2:])
			return true
		}
	case "sed", "perl", "ruby", "awk", "gawk", "yq":
		if inPlace && len(operands) > 0 { // the others may be its program
			f.write(effect.Path, operands[len(operands)-1:])
			f.write(effect.Path, slices.DeleteFunc(slices.Clone(operands), func(arg string) bool { return !path.IsAbs(arg) }))
		}
	case "ed", "ex", "sponge", "crudini", "htpasswd":
		f.write(effect.Path, operands)
	case "dd":
		for _, arg := range args {
			if name, ok := strings.CutPrefix(arg, "of="); ok {
				f.write(effect.Path, []string{name})
			}
		}
	case "ssh-keygen":
		if hasOption(args, "RH") { // its file has many spellings, and a default
			f.write(effect.Path, anyFile)
		}
	case "patch":
		f.write(effect.Tree, []string{cmp.Or(f.dir, effect.Wildcard)})
		f.write(effect.Path, operands)
	case "crontab":
		if !hasOption(args, "l") {
			f.write(effect.Tree, []string{"/var/spool/cron"})
		}
	}
	return false
}

// isWriter reports whether [finder.call] or [finder.claim] may find files that a program writes.
func isWriter(program string) bool {
	return slices.Contains(strings.Fields(`sh bash dash ksh zsh su runuser xargs sed perl ruby awk gawk yq ed ex sponge crudini htpasswd dd
		ssh-keygen patch crontab sort cp install ln mv rm rmdir unlink mkdir touch tee truncate`), program)
}
