package sshconfig

import (
	"context"
	"net/netip"
	"strings"
)

// canonicalName returns the name to dial, after HostName and CanonicalizeHostname.
func (e *evaluation) canonicalName(ctx context.Context, exists func(context.Context, string) bool) (string, error) {
	name := e.HostName()
	if address, err := netip.ParseAddr(name); err == nil {
		return address.String(), nil
	}
	name = strings.ToLower(name)
	mode, maxDots := e.Get("canonicalizehostname"), 1
	if o := e.Get("canonicalizemaxdots"); o.Given() {
		maxDots = o.Number()
	}
	var candidates []string
	switch domains := e.Get("canonicaldomains"); {
	case !mode.Is("always") && !(mode.On() && e.Direct()):
		return name, nil
	case strings.HasSuffix(name, "."):
		candidates = []string{name}
	case strings.Count(name, ".") > maxDots:
		return name, nil
	case domains.Given():
		for _, domain := range domains.Args {
			candidates = append(candidates, name+"."+strings.ToLower(strings.TrimSuffix(domain, "."))+".")
		}
	}
	for _, full := range candidates {
		found, err := e.resolver.names.get(ctx, full, func() (bool, error) { return exists(ctx, full), context.Cause(ctx) })
		if found || err != nil {
			return strings.TrimSuffix(full, "."), err
		}
	}
	if o := e.Get("canonicalizefallbacklocal"); o.Off() {
		return "", o.Errorf("%s is in none of the CanonicalDomains", name)
	}
	return name, nil
}
