package main

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// pool is a set of slow tests, of which a run of "test" tries only some. "soak" runs them all, and
// so does "go test".
type pool struct {
	n       int
	pattern string // for PACKAGE.TEST
}

func pools() []pool {
	return []pool{
		{8, `recipes/vm/virtualbox\..*`},
		{3, `tasks/packages\.Test(Dnf(Life|Conforms|Refusals|ListsThatAreMissing|Upgraded|ShowsWhatComesAndGoes)|RealZypper|UpgradedConforms)`},
		{1, `runner/transport/sshx\.TestConformance(OfOpenSSH|ThroughBastion.*)`},
		{1, `tasks/git\.TestSubmodules.*`},

		{1, `recipes/hapx\.TestLab(ChangedCorosync.*|KilledBetween.*|NewKey.*|Upgrade)`},
		{1, `recipes/trials/cluster\.TestLabCluster|recipes/trials\.TestLabTasks`},
		// Each of these boots machines of its own.
		{2, `recipes/vm\.TestLab(GivenUserData|NeverBoots|RemoteHypervisor|HalfGone)|recipes/vm/qemu\.TestLabQemu(NeverBoots|Changed)`},
		{2, `(recipes/(busybox|recipestest/containertest|trials/logins)|runner/(checktest|internal/wire))\.TestLab[A-Z].*`},
	}
}

func (p pool) of(tests []declaration) []declaration {
	pattern := regexp.MustCompile("^(" + p.pattern + ")$")
	return slices.DeleteFunc(slices.Clone(tests), func(d declaration) bool { return !pattern.MatchString(d.String()) })
}

// sample returns the tests that a run tries, and a pattern for the others.
func sample(tests []declaration, pools []pool, random *rand.Rand) (chosen []declaration, skip string) {
	namesakes := map[string]int{}
	for _, d := range tests {
		namesakes[d.name]++
	}
	var omitted []string
	for _, p := range pools {
		members := p.of(tests)
		for _, i := range random.Perm(len(members))[min(p.n, len(members)):] {
			if name := members[i].name; namesakes[name] == 1 { // the pattern applies to all packages
				omitted = append(omitted, name)
			}
		}
	}
	return without(tests, omitted)
}

// without returns the tests that have none of the names, and a pattern for those that have.
func without(tests []declaration, names []string) (rest []declaration, skip string) {
	if len(names) == 0 {
		return tests, ""
	}
	rest = slices.DeleteFunc(slices.Clone(tests), func(d declaration) bool { return slices.Contains(names, d.name) })
	return rest, "^(" + strings.Join(names, "|") + ")$"
}
