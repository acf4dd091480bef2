package sshconfig

import (
	"cmp"
	"os"
	"slices"
	"strings"
)

// Settings are the options in effect for one host.
type Settings struct {
	Options  []Option // in the order in which they were set, without irrelevant ones
	Warnings []string // about options that hrun cannot honor

	alias    string // the name that was asked for
	hostName string // set after the first pass
	complete bool   // all files have been read
}

// set applies an option. The first value wins, except for options that add to a list.
func (s *Settings) set(o Option) error {
	support := SupportOf(o.Key)
	if support == Irrelevant || s.decided(o) {
		return nil
	}
	switch {
	case o.Key == "refuseconnection":
		return o.Errorf("%s", o.Value())
	case support == Honored:
		if err := o.validate(); err != nil {
			return err
		}
	case support == Unsupported && !o.Off():
		s.Warnings = append(s.Warnings, o.Errorf("hrun does not support this option, and ignores it; %s", UseSystem).Error())
	case support == Unknown && !MatchList(strings.ToLower(s.Get("ignoreunknown").Value()), o.Key):
		s.Warnings = append(s.Warnings, o.Errorf("hrun does not know this option, and ignores it").Error())
	}
	s.Options = append(s.Options, o)
	return nil
}

// decided reports whether an earlier option overrides or repeats o.
func (s *Settings) decided(o Option) bool {
	switch o.Key {
	case "sendenv":
		return false
	case "identityfile", "certificatefile":
		return slices.ContainsFunc(s.Options, func(set Option) bool { return set.Key == o.Key && set.Value() == o.Value() })
	case "proxyjump", "proxycommand":
		return s.Has("proxyjump") || s.Has("proxycommand")
	case "hostname":
		return s.hostName != "" || s.Has(o.Key)
	}
	return s.Has(o.Key)
}

// Get returns the option with that key, or the zero Option.
func (s *Settings) Get(key string) Option {
	for _, o := range s.Options {
		if o.Key == key {
			return o
		}
	}
	return Option{}
}

// Has reports whether the option is set.
func (s *Settings) Has(key string) bool { return s.Get(key).Key != "" }

// Direct reports whether the host has neither a bastion nor a ProxyCommand.
func (s *Settings) Direct() bool {
	return !s.Get("proxyjump").Given() && !s.Get("proxycommand").Given()
}

// HostName returns the name or address to dial.
func (s *Settings) HostName() string {
	o := s.Get("hostname")
	if s.hostName != "" || o.Source == "" {
		return cmp.Or(s.hostName, o.Value(), s.alias)
	}
	return strings.NewReplacer("%%", "%", "%h", s.alias).Replace(o.Value())
}

// Port returns the port to dial.
func (s *Settings) Port() int { return cmp.Or(parsePort(s.Get("port").Value()), 22) }

// User returns the login name.
func (s *Settings) User() string {
	o := s.Get("user")
	if o.Source == "" || strings.Contains(o.Value(), "%r") || strings.Contains(o.Value(), "%C") { // both depend on the user
		return cmp.Or(o.Value(), localUser())
	}
	return s.expandIfValid(o.Value())
}

// Paths returns the files that all options with the key name, except "none".
func (s *Settings) Paths(key string) (all []string, err error) {
	err = s.EachPath(key, func(_ Option, path string) { all = append(all, path) })
	return all, err
}

// EachPath calls f with each of the [Settings.Paths] and the option that names it.
func (s *Settings) EachPath(key string, f func(o Option, path string)) error {
	for _, o := range s.Options {
		if o.Key != key || !o.Given() {
			continue
		}
		for _, path := range o.Args {
			path, err := expandHome(path)
			if err == nil {
				path, err = s.expand(path, true, nil)
			}
			if err != nil {
				return o.Errorf("%w", err)
			}
			f(o, path)
		}
	}
	return nil
}

// Environment returns the variables of SendEnv and SetEnv, as NAME=VALUE.
func (s *Settings) Environment() []string {
	var patterns, all []string
	for _, o := range s.Options {
		if o.Key != "sendenv" {
			continue
		}
		for _, arg := range o.Args {
			if removed, ok := strings.CutPrefix(arg, "-"); ok {
				patterns = slices.DeleteFunc(patterns, func(p string) bool { return match(removed, p) })
			} else {
				patterns = append(patterns, arg)
			}
		}
	}
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); matchAny(patterns, name) {
			all = append(all, variable)
		}
	}
	for _, variable := range s.Get("setenv").Args {
		all = append(all, s.expandIfValid(variable))
	}
	return all
}
