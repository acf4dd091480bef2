package ansibleplaybook_test

import "testing"

func TestListsEvaluateHostsAndNameIncludedRolesAsAnsibleDoes(t *testing.T) {
	p := newProject(t)
	p.write("roles/outer/tasks/main.yml", "- {name: Inner, include_role: {name: r}}\n- {name: Own, debug: }\n")
	p.write("lists.yml", "- {hosts: 'web:&{{ only }}', vars: {only: a}, roles: [outer]}\n- {hosts: [a, '{{ only }}'], vars: {only: b}}\n")
	p.expect("ansible-playbook -i hosts --list-tasks --list-hosts lists.yml", 0,
		"(web:&a): web:&a\t", "pattern: ['web:&a']", "      Inner\t", "      outer : Own\t", "pattern: ['a', 'b']")
}

func TestListsDoNotCheckArguments(t *testing.T) {
	p := newProject(t)
	p.write("lists.yml", "- hosts: a\n  tasks:\n  - {name: Odd, file: {path: /x, state: directroy, colour: red}}\n")
	p.expect("ansible-playbook -i hosts --list-tasks lists.yml", 0, "      Odd\t")
	p.expect("ansible-playbook -i hosts --syntax-check lists.yml", 4)
}
