package inventory

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/sshconfig"
)

// sshArguments applies variables that contain ssh(1) arguments. As in ssh, the first
// value of a repeated option wins.
func (r *variableReader) sshArguments(c *sshConnection, variables ...string) {
	c.alias = c.Address
	for _, variable := range slices.Backward(variables) {
		v, ok := r.find(variable)
		if !ok {
			continue
		}
		type setting struct{ option, value string }
		var settings []setting
		var line string
		err := decodeNode(v.node, &line)
		if err == nil {
			var args []string
			if args, err = words(line, false); err == nil {
				err = parseSSHArguments(args, func(option, value string) error {
					settings = append(settings, setting{option, value})
					return nil
				})
			}
		}
		r.check(v, err)
		for _, s := range settings {
			if sshconfig.Key(s.option) == "ignoreunknown" {
				c.ignoreUnknown += "," + strings.ToLower(unquote(s.value))
			}
		}
		for _, s := range slices.Backward(settings) {
			r.check(v, c.apply(v, s.option, s.value))
		}
	}
}

// Single-letter ssh options. Of those without a value, only -4, -6, -A and -a matter here.
const (
	flagsWithoutValue = "46ACGKMNTXYafgknqtvxy"
	flagsWithValue    = "BDEFIJLOPRSWbceilmopw"
)

// parseSSHArguments calls apply with each option of ssh as ssh_config names
// it. An argument that is not an option is "destination".
func parseSSHArguments(args []string, apply func(option, value string) error) error {
	for len(args) > 0 {
		arg := args[0]
		args = args[1:]
		if len(arg) < 2 || arg[0] != '-' {
			if err := apply("destination", arg); err != nil {
				return err
			}
			continue
		}
		for letters := arg[1:]; letters != ""; {
			letter := letters[:1]
			letters = letters[1:]
			value := ""
			switch {
			case strings.Contains(flagsWithoutValue, letter):
			case !strings.Contains(flagsWithValue, letter):
				return unsupported{fmt.Errorf("ssh option -%s is not supported", letter)}
			case letters != "":
				value, letters = letters, ""
			case len(args) == 0:
				return fmt.Errorf("ssh option -%s needs a value", letter)
			default:
				value, args = args[0], args[1:]
			}
			option, value := longSSHOption(letter, value)
			if err := apply(option, value); err != nil {
				return err
			}
		}
	}
	return nil
}

// longSSHOption returns the option of ssh_config that a letter stands for, or
// the letter with its dash.
func longSSHOption(letter, value string) (option, of string) {
	switch letter {
	case "o":
		return sshconfig.Split(value)
	case "4":
		return "AddressFamily", "inet"
	case "6":
		return "AddressFamily", "inet6"
	case "A":
		return "ForwardAgent", "yes"
	case "a":
		return "ForwardAgent", "no"
	}
	long := map[string]string{
		"J": "ProxyJump", "i": "IdentityFile", "p": "Port", "l": "User", "c": "Ciphers", "m": "MACs", "S": "ControlPath", "P": "Tag", "e": "EscapeChar",
		"b": "BindAddress", "B": "BindInterface", "L": "LocalForward", "R": "RemoteForward", "D": "DynamicForward", "I": "PKCS11Provider", "w": "Tunnel",
	}
	if option = long[letter]; option == "" {
		option = "-" + letter
	}
	return option, value
}
