package main

import (
	_ "embed"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// pool is a set of slow tests, of which a run of "test" tries only some. "soak" runs them all, and
// so does "go test".
type pool struct {
	n int

	// Patterns for PACKAGE.TEST. With one, each test is a member; with several, each pattern is.
	patterns []string
}

func pools() []pool {
	of := func(n int, patterns ...string) pool { return pool{n, patterns} }
	return append(listedPools(),
		of(4, `recipes/vm/virtualbox\..*`),
		of(2, `tasks/packages\.Test(Dnf(Life|Conforms|Refusals|ListsThatAreMissing|Upgraded|ShowsWhatComesAndGoes)|RealZypper|UpgradedConforms)`),
		of(1, `runner/transport/sshx\.TestConformance(OfOpenSSH|ThroughBastion.*)`),
		of(1, `runner/transport/sshx\.Test(SameVerdictAsSSH.*|LoginsWithConfig)`),
		of(1, `tasks/git\.TestSubmodules.*`),
		of(3, `recipes/playbook\.Test(.*Bridge.*|.*OfPlugins|PluginsOfEveryKind|AnyModuleRunsInTheBackground)`), // each starts ansible-core

		of(1, `recipes/hapx\.TestLab(ChangedCorosync.*|KilledBetween.*|NewKey.*|Upgrade|UndoOf.*|Alerts|StopAfterACrash)`),
		of(2, `recipes/hapx\.TestLab(Stats.*|ForeignObjects.*|SecretsStayPrivate|RecipeFromAnotherModule|UnfitNodes.*)`),
		of(2, `recipes/hapx\.TestLab(SettingsThatWere.*|ArbiterSettings.*|Removed.*|CorosyncSetting.*|LogInThe.*|UnopenableLog.*|MissingTool.*)`),
		of(2, `internal/e2e/shipping\.TestLab(.*DropIn.*|FirstRelease.*|RotatedSecretFile|ShopDatabase|UnfinishedHostsGoFirst|WithdrawnRelease)`),
		// Each of these boots machines of its own.
		of(1, `recipes/vm\.TestLab(GivenUserData|NeverBoots|RemoteHypervisor|HalfGone)|recipes/vm/qemu\.TestLabQemu(NeverBoots|Changed)`),
		of(1, `(recipes/(busybox|recipestest/containertest)|internal/e2e/logins|runner/(checktest|internal/session/wire))\.TestLab[A-Z].*`),
		// Each of these takes about three minutes of a processor.
		of(1, `internal/e2e/cluster\.TestLab.*`, `internal/e2e\.TestLab.*`, `internal/e2e/shipping\.TestLabShop`, nested+`/.*`),
	)
}

//go:embed sampled.txt
var sampledTable string

// listedPools returns one for each package in sampled.txt.
func listedPools() (all []pool) {
	lists := listsIn(sampledTable)
	for _, pkg := range slices.Sorted(maps.Keys(lists)) {
		tests := lists[pkg]
		all = append(all, pool{(len(tests) + 2) / 3, []string{pkg + `\.(` + strings.Join(tests, "|") + ")"}})
	}
	return all
}

// listsIn returns the indented lines of a table, by the line that precedes them.
func listsIn(table string) map[string][]string {
	lists, heading := map[string][]string{}, ""
	for line := range strings.Lines(table) {
		switch text := strings.TrimSpace(line); {
		case text == "" || text[0] == '#':
		case line[0] == '\t':
			lists[heading] = append(lists[heading], text)
		default:
			heading = text
		}
	}
	return lists
}

// members leaves out the tests that show a claim of SECURITY.md, so that those always run.
func (p pool) members(tests []declaration) (members [][]declaration) {
	always := slices.Concat(slices.Collect(maps.Values(securityClaims()))...)
	tests = slices.DeleteFunc(slices.Clone(tests), func(d declaration) bool { return slices.Contains(always, d.String()) })
	for _, pattern := range p.patterns {
		matches := regexp.MustCompile("^(" + pattern + ")$").MatchString
		members = append(members, slices.DeleteFunc(slices.Clone(tests), func(d declaration) bool { return !matches(d.String()) }))
	}
	if len(members) == 1 {
		return slices.Collect(slices.Chunk(members[0], 1))
	}
	return members
}

// omit returns the members of the pools that a run leaves out.
func omit(tests []declaration, pools []pool, random *rand.Rand) map[declaration]bool {
	omitted := map[declaration]bool{}
	for _, p := range pools {
		members := p.members(tests)
		for _, i := range random.Perm(len(members))[min(p.n, len(members)):] {
			for _, d := range members[i] {
				omitted[d] = true
			}
		}
	}
	return omitted
}

// choose returns the wanted tests, and a pattern for the others in their packages. The pattern
// applies to all packages, so a test is also chosen if it has the name of a wanted one.
func choose(tests []declaration, wanted func(declaration) bool) (chosen []declaration, skip string) {
	running, names := map[declaration]bool{}, map[string]bool{}
	group := func(d declaration) declaration { return declaration{pkg: d.pkg, kind: d.kind} }
	for _, d := range tests {
		if wanted(d) {
			running[group(d)], names[d.name] = true, true
		}
	}
	var others []string
	for _, d := range tests {
		switch {
		case !running[group(d)]:
		case names[d.name]:
			chosen = append(chosen, d)
		default:
			others = append(others, d.name)
		}
	}
	if len(others) == 0 {
		return chosen, ""
	}
	return chosen, "^(" + strings.Join(others, "|") + ")$"
}
