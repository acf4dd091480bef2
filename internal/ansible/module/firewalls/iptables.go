package firewalls

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/tasks"
)

func runIptables(c *module.Call) (module.Result, error) {
	c.Exclusive("flush", "policy")
	c.Exclusive("set_dscp_mark", "set_dscp_mark_class")
	c.Bool("numeric", false) // names are never looked up
	version, state := c.Choice("ip_version", "ipv4", "ipv6", "both"), c.Choice("state", "present", "absent")
	table, name := c.Choice("table", "filter", "nat", "mangle", "raw", "security"), c.String("chain")
	flush, manage := c.Bool("flush", false), c.Bool("chain_management", false)
	policy := c.Choice("policy", "", "ACCEPT", "DROP", "QUEUE", "RETURN")
	if !flush {
		c.Require("chain")
	}
	var all []tasks.Task
	var words []string
	for _, program := range map[string][]string{"ipv4": {"iptables"}, "ipv6": {"ip6tables"}, "both": {"iptables", "ip6tables"}}[version] {
		in := place{Program: program, Table: table, Chain: name, Wait: c.String("wait")}
		words = ruleWords(c, program)
		switch {
		case flush:
			all = append(all, in.flush())
		case policy != "":
			all = append(all, chain{place: in, Policy: policy})
		case words == nil && manage:
			all = append(all, chain{place: in, Absent: state == "absent"})
		case words == nil:
			c.Unsupported("the task describes no rule; to create or delete a chain, set chain_management")
		default:
			r := rule{place: in, Words: words, Absent: state == "absent", Insert: c.Choice("action", "append", "insert") == "insert", Number: c.String("rule_num")}
			if manage && !r.Absent {
				all = append(all, chain{place: in})
			}
			all = append(all, r)
		}
	}
	if err := c.Err(); err != nil {
		return nil, err
	}
	_, err := c.Do(all...)
	return module.Result{
		"ip_version": version, "table": table, "chain": c.Value("chain"), "flush": flush,
		"rule": strings.Join(words, " "), "state": state, "chain_management": manage,
	}, err
}

// ruleWords returns the rule's matches and target. iptables tells rules apart by the order of
// their matches, so that is the one in Ansible's result, and its rules are recognized.
func ruleWords(c *module.Call, program string) (words []string) {
	add := func(option, value string) {
		if rest, negated := strings.CutPrefix(value, "!"); negated && option != "--comment" && option != "--log-prefix" {
			words = append(words, "!", option, strings.TrimSpace(rest))
		} else if value != "" {
			words = append(words, option, value)
		}
	}
	pass := func(pairs ...string) {
		for _, pair := range pairs {
			name, option, _ := strings.Cut(pair, " ")
			add(cmp.Or(option, "--"+strings.ReplaceAll(name, "_", "-")), c.String(name))
		}
	}
	matches := c.Strings("match")
	load := func(match string, needed bool) {
		if needed && !slices.Contains(matches, match) {
			add("-m", match)
		}
	}
	pass("protocol -p", "source -s", "destination -d")
	for _, match := range matches {
		add("-m", match)
	}
	if flags := c.Dict("tcp_flags"); flags != nil && flagList(flags, "flags") != "" {
		words = append(words, "--tcp-flags", flagList(flags, "flags"), flagList(flags, "flags_set"))
	}
	pass("jump -j", "gateway", "log_prefix", "log_level", "to_destination")
	ports := strings.Join(c.Strings("destination_ports"), ",")
	load("multiport", ports != "")
	add("--dports", ports)
	pass("to_source", "goto -g", "in_interface -i", "out_interface -o")
	switch fragment := c.String("fragment"); {
	case strings.HasPrefix(fragment, "!"):
		words = append(words, "!", "-f")
	case fragment != "":
		words = append(words, "-f")
	}
	if counters := strings.Fields(strings.ReplaceAll(c.String("set_counters"), ",", " ")); len(counters) > 0 {
		words = append(append(words, "-c"), counters...)
	}
	pass("source_port", "destination_port", "to_ports")
	if !c.Has("jump") && (c.Has("set_dscp_mark") || c.Has("set_dscp_mark_class")) {
		add("-j", "DSCP")
	}
	pass("set_dscp_mark --set-dscp", "set_dscp_mark_class --set-dscp-class")
	words = append(words, map[string][]string{"match": {"--syn"}, "negate": {"!", "--syn"}}[c.Choice("syn", "ignore", "match", "negate")]...)
	if states := strings.Join(c.Strings("ctstate"), ","); slices.Contains(matches, "state") && !slices.Contains(matches, "conntrack") {
		add("--state", states)
	} else {
		load("conntrack", states != "")
		add("--ctstate", states)
	}
	load("iprange", c.String("src_range")+c.String("dst_range") != "")
	pass("src_range", "dst_range")
	if c.String("match_set") != "" {
		c.Require("match_set_flags")
		load("set", true)
		pass("match_set")
		words = append(words, c.String("match_set_flags"))
	}
	load("limit", c.String("limit")+c.String("limit_burst") != "")
	pass("limit", "limit_burst")
	for _, owner := range []string{"uid_owner", "gid_owner"} {
		load("owner", c.String(owner) != "")
		pass(owner)
	}
	if !c.Has("jump") && c.String("reject_with") != "" {
		add("-j", "REJECT")
	}
	pass("reject_with", map[string]string{"iptables": "icmp_type", "ip6tables": "icmp_type --icmpv6-type"}[program])
	load("comment", c.String("comment") != "")
	pass("comment")
	return words
}

func flagList(flags *jinja.Dict, key string) string {
	value, given := flags.Lookup(key)
	if !given {
		return ""
	}
	list, ok := value.([]any)
	if !ok {
		return fmt.Sprint(value)
	}
	names := make([]string, len(list))
	for i, name := range list {
		names[i] = fmt.Sprint(name)
	}
	return strings.Join(names, ",")
}
