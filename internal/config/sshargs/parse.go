package sshargs

import (
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/config/sshconfig"
	"github.com/hrun-dev/hrun/internal/value"
)

// Single-letter ssh options. Of those without a value, only -4, -6, -A and -a matter here.
const (
	flagsWithoutValue = "46ACGKMNTXYafgknqtvxy"
	flagsWithValue    = "BDEFIJLOPRSWbceilmopw"
)

// parse calls apply with each option of ssh as ssh_config names
// it. An argument that is not an option is "destination".
func parse(args []string, apply func(option, value string) error) error {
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
			val := ""
			switch {
			case strings.Contains(flagsWithoutValue, letter):
			case !strings.Contains(flagsWithValue, letter):
				return value.Unsupported(fmt.Errorf("ssh option -%s is not supported", letter))
			case letters != "":
				val, letters = letters, ""
			case len(args) == 0:
				return fmt.Errorf("ssh option -%s needs a value", letter)
			default:
				val, args = args[0], args[1:]
			}
			option, val := longOption(letter, val)
			if err := apply(option, val); err != nil {
				return err
			}
		}
	}
	return nil
}

// longOption returns the option of ssh_config that a letter stands for, or
// the letter with its dash.
func longOption(letter, value string) (option, of string) {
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
	option = long[letter]
	if option == "" {
		option = "-" + letter
	}
	return option, value
}
