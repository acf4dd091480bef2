package lacking

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
)

// Some runs cannot run callbacks, such as those without ansible-core. Most callbacks only report, but others
// enforce a policy. So their code decides between a warning and a refusal: none goes unmentioned.

var (
	comment = lazyregexp.New(`(?ms)^[ \t]*#[^\n]*|""".*?"""|\'\'\'.*?\'\'\'`)

	// Ansible turns an ordinary exception into a warning, so it takes one of these to end a run.
	endsRun = lazyregexp.New(`\b(?:_?exit|quit|abort|kill|killpg|raise_signal|interrupt_main|terminate|exec[lv]\w*)\s*\(|` +
		`\b(?:SystemExit|KeyboardInterrupt|BaseException|_terminated)\b|\bimport\b.*\b_?exit\b`)

	altersRun = lazyregexp.New(`\b(?:set_host_variable|set_host_facts|set_nonpersistent_facts|set_variable|add_host|subset|restrict_to_hosts|putenv)\s*\(|` +
		`(?:extra_vars|environ|CLIARGS|(?:^|[^\w.])(?:playbook|play|task|play_context)\.\w+)(?:(?:\.\w+|\[[^\]\n]*\])*\s*[+|]?=[^=]|\.(?:update|append|insert|extend|clear|pop|remove)\()`)
)

// interference returns why a callback may do more than report, or "".
func interference(name, source string) string {
	if name == "awx_display" || name == "ara_default" { // ansible-runner and ARA only record
		return ""
	}
	code := comment().ReplaceAllString(source, "")
	if found := endsRun().FindString(code); found != "" {
		return "it uses " + strings.TrimRight(found, " \t(")
	}
	if altersRun().MatchString(code) {
		return "it changes a play or its variables"
	}
	return ""
}
