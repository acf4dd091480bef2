package facts

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/value"
)

// foreignSubsets returns the facts of Puppet and Chef, for hosts that have their programs.
func foreignSubsets() []subset {
	return []subset{{
		names: "facter", prefix: "facter_", parse: foreign("facter"),
		script: `for p in cfacter /opt/puppetlabs/bin/cfacter facter /opt/puppetlabs/bin/facter; do
	has "$p" || continue
	section facter; out=$("$p" --puppet --json) || out=$("$p" --json) && printf %s "$out"
	break
done
`}, {
		names: "ohai", prefix: "ohai_", parse: foreign("ohai"),
		script: "if has ohai; then section ohai; out=$(ohai) && printf %s \"$out\"; fi\n",
	}}
}

func foreign(program string) func(*report, object) {
	return func(r *report, facts object) {
		if text := r.get(program); strings.HasPrefix(text, "{") {
			all, _ := value.ParseJSONObject([]byte(text), value.Place{})
			for _, e := range all.Pairs {
				facts[e.Key] = plain(e.Value)
			}
		}
	}
}
