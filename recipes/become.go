package recipes

import "errors"

// Become runs all of the host's work in this stage as root, like the flag --become or a play's
// "become: true". Call it before asking for facts that only root can read. The inventory's
// settings still apply: ansible_become_user chooses another user, and ansible_become: false turns
// it off. A task that is delegated to the host in this stage runs as root, too; one that the host
// delegates does not. A playbook.Role has its own field Become instead.
func (h *Host) Become() {
	_, set := h.Vars["ansible_become"]
	_, setAsSudo := h.Vars["ansible_sudo"]
	switch {
	case h.expanding:
		h.AddError(errors.New("call Become outside After, since it applies to the whole stage"))
	case !set && !setAsSudo:
		h.Connection.Become.Enabled = true
	}
}
