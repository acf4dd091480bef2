package interp_test

import (
	"strings"
	"testing"
)

func TestNoBranchIsLostToAWordFromSetFact(t *testing.T) {
	const branches = "{name: without, debug: , when: not x}, {name: with, debug: , when: x}"
	forEach(t, "a", map[string]example{
		"pair":            {"{set_fact: x=false}, " + branches, "set_fact=ok without=ok"},
		"pair with No":    {"{set_fact: y=1 x=No}, " + branches, "set_fact=ok without=ok"},
		"pair with yes":   {"{set_fact: x=yes}, {assert: {that: x is true}}", "set_fact=ok assert=ok"},
		"quoted":          {"{set_fact: {x: 'false'}}, " + branches, "set_fact=ok with=failed"},
		"template":        {`{set_fact: "x={{ 'no' }}"}, ` + branches, "set_fact=ok with=failed"},
		"deciding":        {"{set_fact: {x: 'no'}}, {debug: , when: (x) and 1 == 1}", "set_fact=ok debug=ok"},
		"other order":     {"{set_fact: {x: 'no'}}, {debug: , when: x}, {name: without, debug: , when: not x}", "set_fact=ok without=failed"},
		"not empty":       {"{set_fact: {x: 'NO'}}, {fail: , when: not x}, {debug: , when: x and x == 'NO'}", "set_fact=ok debug=ok"},
		"not deciding":    {"{set_fact: {x: 'no'}}, {debug: , when: x and 1 == 2}", "set_fact=ok"},
		"whole condition": {"{set_fact: {x: 'no', y: 'no'}}, {debug: , when: x}, {debug: , when: x or y}", "set_fact=ok"},
		"used as text":    {`{set_fact: {x: 'no'}}, {assert: {that: [x == 'no', not x | bool, x not in 'yes']}}`, "set_fact=ok assert=ok"},
	}, func(l *lab, tasks string) string {
		_, _ = l.try(applies, l.tasks(tasks)) // the results have the failure
		return l.results()
	})
}

func TestAWordFromSetFactThatCountsAsTrueIsWarnedOf(t *testing.T) {
	forEach(t, "a", map[string]example{
		"negated":   {"not x", "warning"},
		"converted": {"not x | bool", "none"},
	}, func(l *lab, condition string) string {
		_, err := l.try(applies, l.tasks("{set_fact: {x: 'no'}}, {debug: , when: "+condition+"}"))
		switch {
		case err != nil:
			return err.Error()
		case strings.Contains(strings.Join(l.Warnings, " "), "write x | bool"):
			return "warning"
		}
		return "none"
	})
}
