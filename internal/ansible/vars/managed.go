package vars

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/jinja"
	"github.com/hrun-dev/hrun/internal/value"
)

// managed returns ansible_managed. As in Ansible, its setting goes through Python's format and
// strftime, with the time of the file's last change, and is then a template.
func (t templateVariables) managed() (any, error) {
	text := cmp.Or(t.outer.run.config.Playbook.Managed, "Ansible managed")
	if !strings.ContainsAny(text, "{}%") {
		return text, nil
	}
	modified, err := t.modified("ansible_managed", func(at time.Time) any { return at.Unix() })
	if err != nil {
		return nil, err
	}
	format, err := t.outer.run.parse(templateKey{
		source:     "setting.format(host='{{ template_host }}', uid='{{ template_uid }}', file='{{ template_path }}') | strftime(time)",
		expression: true,
	})
	if err != nil {
		return nil, err
	}
	got, err := jinja.Environment{Variables: jinja.DictOf("setting", text, "time", modified)}.Value(format)
	if err != nil {
		return nil, fmt.Errorf("the setting ansible_managed: %w; double each brace that is not part of {file}, {host} or {uid}", err)
	}
	text, _ = asText(got)
	n := value.Node{Place: value.Place{File: t.outer.run.configFile}, Kind: value.Text, Text: text}
	return undefinedOr(t.inner.scalar(n, naming{name: "ansible_managed"}))
}
