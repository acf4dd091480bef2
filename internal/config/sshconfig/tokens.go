package sshconfig

import (
	"cmp"
	"crypto/sha1"
	"errors"
	"fmt"
	"os"
	"os/user"
	"strconv"
	"strings"
	"unicode"
)

// ProxyCommand returns the shell command that connects to the host, or "".
func (s *Settings) ProxyCommand() (string, error) { return s.proxy("proxycommand") }

// ProxyJump returns the comma-separated bastions of the host, or "".
func (s *Settings) ProxyJump() (string, error) { return s.proxy("proxyjump") }

func (s *Settings) proxy(key string) (string, error) {
	o := s.Get(key)
	if !o.Given() {
		return "", nil
	}
	text, err := s.command(o.Value())
	if err != nil {
		return "", o.Errorf("%w", err)
	}
	return text, nil
}

// KnownHostsCommand returns the program that prints the keys of a name in known_hosts,
// with its arguments, or nil.
func (s *Settings) KnownHostsCommand(name string) ([]string, error) {
	o := s.Get("knownhostscommand")
	if !o.Given() {
		return nil, nil
	}
	args, err := arguments(o.Value())
	if err == nil && !plainWord(strings.NewReplacer("[", "", "]:", ":").Replace(name)) {
		err = notPlain('H', name)
	}
	own := strings.NewReplacer("%%", "%%", "%H", strings.ReplaceAll(name, "%", "%%"), "%I", "HOSTNAME")
	for i := 1; i < len(args) && err == nil; i++ {
		args[i], err = s.expand(own.Replace(args[i]), true, plainWord)
	}
	if err != nil {
		return nil, o.Errorf("%w", err)
	}
	return args, nil
}

// command expands the tokens of a shell command. Quoting cannot make a value safe, because
// the token may be inside quotes already, or be passed on to another shell.
func (s *Settings) command(text string) (string, error) { return s.expand(text, false, plainWord) }

// plainWord reports whether a value is neither shell syntax nor an option.
func plainWord(value string) bool {
	return !strings.HasPrefix(value, "-") && !strings.ContainsFunc(value, func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-:@+/%", r)
	})
}

// plainName reports whether a value also stays in its directory.
func plainName(value string) bool {
	return plainWord(value) && !strings.Contains(value, "/") && value != ".."
}

func notPlain(token byte, value string) error {
	return fmt.Errorf("cannot use %q for %%%c: it contains special characters", value, token)
}

// expandIfValid is for options that were literal before OpenSSH 10.0.
func (s *Settings) expandIfValid(text string) string {
	if expanded, err := s.expand(text, true, nil); err == nil {
		return expanded
	}
	return text
}

// expand replaces tokens, and ${NAME} if environment is set. Values that an inventory can
// choose must pass safe, unless that is nil. Replacements are not expanded again.
func (s *Settings) expand(text string, environment bool, safe func(string) bool) (string, error) {
	var out strings.Builder
	for text != "" {
		switch {
		case environment && strings.HasPrefix(text, "${"):
			name, rest, closed := strings.Cut(text[2:], "}")
			value, set := os.LookupEnv(name)
			if !closed || !set {
				return "", fmt.Errorf("${%s} is not set in the environment", name)
			}
			out.WriteString(value)
			text = rest
		case text == "%":
			return "", errors.New("a literal % must be written as %%")
		case text[0] == '%':
			value, err := s.token(text[1])
			if err != nil {
				return "", err
			}
			if safe != nil && strings.Contains("hjknr", text[1:2]) && !safe(value) {
				return "", notPlain(text[1], value)
			}
			out.WriteString(value)
			text = text[2:]
		default:
			out.WriteByte(text[0])
			text = text[1:]
		}
	}
	return out.String(), nil
}

func (s *Settings) token(letter byte) (string, error) {
	switch letter {
	case '%':
		return "%", nil
	case 'C':
		text, err := s.expand("%l%h%p%r%j", false, nil)
		return fmt.Sprintf("%x", sha1.Sum([]byte(text))), err
	case 'd':
		return os.UserHomeDir()
	case 'h':
		return s.HostName(), nil
	case 'i':
		return strconv.Itoa(os.Getuid()), nil
	case 'j':
		return s.lastBastion(), nil
	case 'k':
		if !s.complete && !s.Has("hostkeyalias") { // ssh has another default in Match and Include
			return s.HostName(), nil
		}
		return cmp.Or(strings.ToLower(s.Get("hostkeyalias").Value()), s.alias), nil
	case 'L':
		name, err := os.Hostname()
		name, _, _ = strings.Cut(name, ".")
		return name, err
	case 'l':
		return os.Hostname()
	case 'n':
		return s.alias, nil
	case 'p':
		return strconv.Itoa(s.Port()), nil
	case 'r':
		return s.User(), nil
	case 'u':
		return localUser(), nil
	}
	return "", fmt.Errorf("the token %%%c is not supported", letter)
}

// lastBastion returns the last host of ProxyJump, without its user and port.
func (s *Settings) lastBastion() string {
	o := s.Get("proxyjump")
	if !o.Given() {
		return ""
	}
	host, end := o.Value()[strings.LastIndexAny(o.Value(), ",@/[")+1:], ":"
	if strings.Contains(host, "]") {
		end = "]"
	}
	host, _, _ = strings.Cut(host, end)
	return host
}

// localUser returns the name of this user, or "" if it has none, as in some containers.
func localUser() string {
	if me, err := user.Current(); err == nil {
		return me.Username
	}
	return ""
}

// expandHome replaces a leading ~ or ~USER.
func expandHome(path string) (string, error) {
	if !strings.HasPrefix(path, "~") {
		return path, nil
	}
	name, rest, _ := strings.Cut(path[1:], "/")
	if name == "" {
		home, err := os.UserHomeDir()
		return home + "/" + rest, err
	}
	u, err := user.Lookup(name)
	if err != nil {
		return "", err
	}
	return u.HomeDir + "/" + rest, nil
}
