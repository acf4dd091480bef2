package lacking

import (
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/lazyregexp"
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

	imported = lazyregexp.New(`(?m)^[ \t]*(?:from[ \t]+([\w.]+)[ \t]+import\b|import[ \t]+([^#;\n]+))`)
)

// plainPackages are those that do not end a run unless the callback's own code asks for it.
const plainPackages = `__future__ abc ansible atexit base64 codecs collections concurrent configparser contextlib copy csv dataclasses
	datetime difflib email enum errno fcntl fnmatch functools getpass glob gzip hashlib hmac html http inspect io itertools jinja2
	json logging math multiprocessing operator os pathlib platform pprint pwd queue random re requests shlex shutil six smtplib
	socket sqlite3 ssl stat string subprocess sys syslog tempfile textwrap threading time traceback types typing urllib urllib2
	urllib3 uuid warnings xml yaml zoneinfo`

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
	if strings.Contains(name, ".") { // those of collections import the clients of many services
		return ""
	}
	for _, match := range imported().FindAllStringSubmatch(code, -1) {
		for clause := range strings.SplitSeq(match[1]+match[2], ",") {
			module, _, _ := strings.Cut(strings.TrimSpace(clause), " ")
			top, _, _ := strings.Cut(module, ".")
			if module != "" && !slices.Contains(strings.Fields(plainPackages), top) {
				return "it imports " + module
			}
		}
	}
	return ""
}
