package files

import (
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// The options of tar(1) that hrun knows. Those that only select, rename or decompress members
// are safe in a probe. Any other might write a file or run a program.
var (
	selectingSwitch = lazyregexp.New(`^(--(no-)?(wildcards|wildcards-match-slash|anchored|ignore-case|recursion)|--exclude-(vcs|backups)|--show-(transformed|stored)-names|--ignore-zeros|--(gzip|gunzip|bzip2|xz|zstd|lzma|lzip|lzop|uncompress)|-[izjJZ])$`)
	selectingOption = lazyregexp.New(`^(--strip(-[a-z]*)?|--transform|--xform|--exclude|--exclude-from|--add-file|-X)$`)
	writingSwitch   = lazyregexp.New(`^(--(no-)?(same-owner|same-permissions|xattrs|acls|selinux)|` +
		`--(preserve-permissions|numeric-owner|touch|overwrite|overwrite-dir|no-overwrite-dir|unlink-first|` +
		`skip-old-files|keep-old-files|keep-newer-files|keep-directory-symlink|dereference|verbose)|-[hpomkUv])$`)
)

// listingOptions returns the options that a probe passes to tar(1), which include the names
// of members. A word after an unknown option is taken for its value.
func listingOptions(options []string) (safe []string) {
	for i := 0; i < len(options); i++ {
		word := options[i]
		name, _, joined := strings.Cut(word, "=")
		switch last := i == len(options)-1; {
		case !strings.HasPrefix(word, "-"), selectingSwitch().MatchString(word), selectingOption().MatchString(name) && joined && name != "-X":
			safe = append(safe, word)
		case selectingOption().MatchString(word) && !last:
			i++
			safe = append(safe, word, options[i])
		case !joined && !writingSwitch().MatchString(word) && !last && !strings.HasPrefix(options[i+1], "-"):
			i++
		}
	}
	return safe
}

var stripOption = lazyregexp.New(`--strip[-a-z]*[= ](\d+)`)

// stripped returns how many leading parts of each name the options remove.
func stripped(options []string) (depth int) {
	for _, found := range stripOption().FindAllStringSubmatch(strings.Join(options, " "), -1) {
		depth, _ = strconv.Atoi(found[1])
	}
	return depth
}

// splitMembers separates the names of members from the other [listingOptions].
func splitMembers(words []string) (options, members []string) {
	for i, word := range words {
		isValue := i > 0 && selectingOption().MatchString(words[i-1])
		if isValue || strings.HasPrefix(word, "-") {
			options = append(options, word)
		} else {
			members = append(members, word)
		}
	}
	return options, members
}

// topLevel returns a member's name as the option --one-top-level makes it.
func topLevel(options []string, name string) string {
	for _, word := range options {
		dir, ok := strings.CutPrefix(word, "--one-top-level=")
		dir = strings.TrimRight(dir, "/") + "/"
		if ok && !strings.HasPrefix(strings.TrimPrefix(name, "./")+"/", dir) {
			return dir + name
		}
	}
	return name
}
